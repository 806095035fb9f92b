/** The backend that keeps the log in etcd, and elects the leader there. */
@NullMarked
package dev.koi.node.quorum.etcd;

import org.jspecify.annotations.NullMarked;
