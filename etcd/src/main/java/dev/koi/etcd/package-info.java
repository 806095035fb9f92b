/**
 * The port {@link dev.koi.node.port.Etcd} on jetcd's gRPC stubs. jetcd's high-level client is not
 * used: it has no deadline per call, repeats requests and resumes watches by itself, and starts its
 * own threads.
 *
 * <p>One thread owns all state in this package, and runs all callbacks.
 */
@NullMarked
package dev.koi.etcd;

import org.jspecify.annotations.NullMarked;
