/** Peers and heartbeats: who is heard, and which run of each node speaks. */
@NullMarked
package dev.koi.node.membership;

import org.jspecify.annotations.NullMarked;
