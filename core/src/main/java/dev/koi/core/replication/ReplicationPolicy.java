package dev.koi.core.replication;

import org.jspecify.annotations.Nullable;

/**
 * The replication settings of a service on one node. Those of the master count, apart from {@code
 * mayAcknowledge}.
 *
 * @param syncReplicas how many standbys should acknowledge a write; 0 exactly with a {@code maxLag}
 * @param blocks whether writes wait with too few standbys, by {@code without_standbys block} or
 *     {@code other_zone require}
 * @param hasSyncScript whether koi can tell the master which standbys may acknowledge
 * @param mayAcknowledge whether this node may be such a standby
 * @param maxLag how much a failover may lose (SAFETY D7); null if nothing
 */
public record ReplicationPolicy(
    int syncReplicas,
    boolean blocks,
    boolean hasSyncScript,
    boolean mayAcknowledge,
    @Nullable Long maxLag,
    OtherZone otherZone) {
  public ReplicationPolicy {
    if (maxLag == null ? syncReplicas < 1 : (syncReplicas != 0 || maxLag < 0)) {
      throw new IllegalArgumentException("sync_replicas is at least 1, or 0 with a lag limit");
    }
  }

  /** With the default for zones. */
  public ReplicationPolicy(
      int syncReplicas,
      boolean blocks,
      boolean hasSyncScript,
      boolean mayAcknowledge,
      @Nullable Long maxLag) {
    this(syncReplicas, blocks, hasSyncScript, mayAcknowledge, maxLag, OtherZone.PREFER);
  }

  /** Whether koi cannot let the master go on with fewer standbys. */
  public boolean waitsForLostStandbys() {
    return blocks || !hasSyncScript;
  }
}
