package dev.koi.core.join;

import dev.koi.core.name.NodeName;

/**
 * A node that was admitted by a join token.
 *
 * @param address HOST:PORT, as in {@code cluster.transport}
 */
public record JoinedNode(NodeName name, boolean voter, String address) {}
