/**
 * Compares the cluster definition with this node's files and writes them, and hands services back
 * to the system. It blocks, so it runs off the event loop.
 */
@NullMarked
package dev.koi.node.install;

import org.jspecify.annotations.NullMarked;
