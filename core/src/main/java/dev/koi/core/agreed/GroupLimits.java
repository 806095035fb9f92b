package dev.koi.core.agreed;

/** How many groups a node and a cluster can have. */
public final class GroupLimits {

  /** The guards have one cell for each group. */
  public static final int PER_NODE = 255;

  /** Without a store, the state of all groups travels in every heartbeat. */
  public static final int WITHOUT_STORE = 16;

  private GroupLimits() {}
}
