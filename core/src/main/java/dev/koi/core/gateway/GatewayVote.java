package dev.koi.core.gateway;

import dev.koi.core.name.GroupName;
import java.util.List;

/**
 * What the gateway contributes to the election and to the leader's decisions. No lease depends on
 * it.
 *
 * @param counts whether this node has a quorum without its peer
 * @param free the groups that may be granted without the peer (SAFETY P10)
 * @param displaced whether it has no quorum only because another host has its addresses
 */
public record GatewayVote(boolean counts, List<GroupName> free, boolean displaced) {
  public static final GatewayVote NONE = new GatewayVote(false, List.of(), false);

  public GatewayVote {
    free = List.copyOf(free);
  }
}
