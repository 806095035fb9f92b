/** The history of failovers, assembled from the events of all nodes. */
@NullMarked
package dev.koi.core.failover;

import org.jspecify.annotations.NullMarked;
