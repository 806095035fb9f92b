package dev.koi.sim;

/** What an administrator does to a cluster with several groups, while other faults strike. */
enum GroupFault {
  MOVE("moves of a group"),
  ORDER("orders for a group"),
  DRAIN("drains"),
  GROUP_MAINTENANCE("maintenances of a group"),
  NODE_MAINTENANCE("maintenances of a node"),
  /** A group gets other settings, or is added. */
  CHANGE("changed groups"),
  REMOVAL("removed groups"),
  /** The address becomes a leftover of another group (SAFETY E10). */
  ADDRESS_MOVE("moves of the address"),
  /** A daemon restarts with another supported feature level. */
  BUILD_SWAP("upgrades and downgrades"),
  FINALIZE("finalize orders");

  private final String plural;

  GroupFault(String plural) {
    this.plural = plural;
  }

  String plural() {
    return plural;
  }
}
