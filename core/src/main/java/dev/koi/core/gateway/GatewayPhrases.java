package dev.koi.core.gateway;

import dev.koi.core.name.GroupName;

/** The findings of a gateway pair that the leader must recognise. Nodes report findings as text. */
public final class GatewayPhrases {

  public static final String NOT_ALONE = ", so this node cannot be master without the other";
  public static final String NO_ADDRESS = " has no IPv4 address of type vip on ";

  private GatewayPhrases() {}

  /** Whether the node that reports this could not run the group without its peer. */
  public static boolean needsPeer(GroupName group, String finding) {
    return finding.endsWith(NOT_ALONE) || finding.startsWith(group + NO_ADDRESS);
  }
}
