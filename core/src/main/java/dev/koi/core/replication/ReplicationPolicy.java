package dev.koi.core.replication;

import org.jspecify.annotations.Nullable;

/**
 * The replication settings of a service on one node. Those of the master count, apart from {@code
 * mayAcknowledge}.
 *
 * @param syncReplicas how many standbys should acknowledge a write; 0 exactly with a {@code maxLag}
 * @param blocks {@code without_standbys block}: with too few standbys, writes wait
 * @param hasSyncScript whether koi can tell the master which standbys may acknowledge
 * @param mayAcknowledge whether this node may be such a standby
 * @param maxLag how much a failover may lose (SAFETY D7); null if nothing
 */
public record ReplicationPolicy(
    int syncReplicas,
    boolean blocks,
    boolean hasSyncScript,
    boolean mayAcknowledge,
    @Nullable Long maxLag) {
  public ReplicationPolicy {
    if (maxLag == null ? syncReplicas < 1 : (syncReplicas != 0 || maxLag < 0)) {
      throw new IllegalArgumentException("sync_replicas is at least 1, or 0 with a lag limit");
    }
  }

  /** Of a synchronous replica without restrictions. */
  public ReplicationPolicy(int syncReplicas, boolean blocks, boolean hasSyncScript) {
    this(syncReplicas, blocks, hasSyncScript, true, null);
  }
}
