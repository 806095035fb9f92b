/**
 * The runner's side of replication: when {@code position}, {@code follow} and {@code sync} run on
 * this node. Start at {@code ReplicaRunner}; the leader's side is in {@code replication}.
 */
@NullMarked
package dev.koi.core.replica;

import org.jspecify.annotations.NullMarked;
