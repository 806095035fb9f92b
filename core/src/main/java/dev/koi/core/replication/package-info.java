/**
 * Data-aware failover: which replica may become master, and how the set of replicas changes. Start
 * at {@code ReplicaSet}.
 */
@NullMarked
package dev.koi.core.replication;

import org.jspecify.annotations.NullMarked;
