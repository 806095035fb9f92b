/** The backend with an embedded Raft store. */
@NullMarked
package dev.koi.node.quorum.raft;

import org.jspecify.annotations.NullMarked;
