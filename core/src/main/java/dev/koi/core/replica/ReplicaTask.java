package dev.koi.core.replica;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.SyncAssignment;
import dev.koi.core.service.ReplicaAction;
import java.util.Collection;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** One call of a replicated service's script. */
public sealed interface ReplicaTask {

  /** Reads the position and changes nothing. */
  record Monitor() implements ReplicaTask {}

  /** Detaches the replica from the master of an epoch that has ended, and reads its position. */
  record Final(Epoch vacancy) implements ReplicaTask {}

  /**
   * Makes the replica a standby of the master.
   *
   * @param keepsData whether what the master lacks may have been acknowledged
   */
  record Follow(Epoch epoch, Replica master, boolean keepsData) implements ReplicaTask {}

  /**
   * Tells the master which standbys acknowledge writes, and for which nodes to keep its log.
   *
   * @param clusterMembers empty if this node does not know them
   */
  record Sync(
      SyncAssignment assignment, SortedSet<NodeName> setMembers, SortedSet<NodeName> clusterMembers)
      implements ReplicaTask {}

  /** Takes a backup on the master. */
  record Backup() implements ReplicaTask {}

  default ReplicaAction action() {
    return switch (this) {
      case Monitor _, Final _ -> ReplicaAction.POSITION;
      case Follow _ -> ReplicaAction.FOLLOW;
      case Sync _ -> ReplicaAction.SYNC;
      case Backup _ -> ReplicaAction.BACKUP;
    };
  }

  /** Whether no other script of the service may run meanwhile. */
  default boolean isExclusive() {
    return this instanceof Final || this instanceof Follow;
  }

  /** The variables that are particular to this call. */
  default Map<String, String> variables() {
    Map<String, String> variables = new TreeMap<>();
    switch (this) {
      case Monitor _ -> variables.put("KOI_POSITION", "monitor");
      case Final _ -> variables.put("KOI_POSITION", "final");
      case Backup _ -> {}
      case Follow f -> {
        variables.put("KOI_MASTER", f.master().name().text());
        variables.put("KOI_EPOCH", f.epoch().toString());
        variables.put("KOI_KEEP_DATA", f.keepsData() ? "1" : "0");
      }
      case Sync sync -> {
        variables.put("KOI_SYNC_STANDBYS", words(sync.assignment().names()));
        variables.put("KOI_SYNC_REPLICAS", Integer.toString(sync.assignment().count()));
        variables.put("KOI_SET_MEMBERS", words(sync.setMembers()));
        variables.put("KOI_CLUSTER_MEMBERS", words(sync.clusterMembers()));
      }
    }
    return variables;
  }

  private static String words(Collection<NodeName> names) {
    return names.stream().map(NodeName::text).collect(Collectors.joining(" "));
  }
}
