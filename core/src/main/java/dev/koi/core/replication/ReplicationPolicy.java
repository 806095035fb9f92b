package dev.koi.core.replication;

/**
 * The replication settings of a service on one node. Those of the master count.
 *
 * @param syncReplicas how many standbys should acknowledge a write; at least 1
 * @param blocks {@code without_standbys block}: with too few standbys, writes wait
 * @param hasSyncScript whether koi can tell the master which standbys may acknowledge
 */
public record ReplicationPolicy(int syncReplicas, boolean blocks, boolean hasSyncScript) {

  public ReplicationPolicy {
    if (syncReplicas < 1) {
      throw new IllegalArgumentException("sync_replicas is at least 1");
    }
  }
}
