package dev.koi.core.replica;

import dev.koi.core.name.Epoch;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.SyncAssignment;
import dev.koi.core.service.ReplicaAction;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One call of a replicated service's script. */
public sealed interface ReplicaTask {

  /** Reads the position and changes nothing. */
  record Monitor() implements ReplicaTask {}

  /** Detaches the replica from the master of an epoch that has ended, and reads its position. */
  record Final(Epoch vacancy) implements ReplicaTask {}

  /**
   * Makes the replica a standby of the master.
   *
   * @param limit up to where its data is part of the master's history; null if all of it is
   */
  record Follow(Epoch epoch, Replica master, @Nullable Position limit) implements ReplicaTask {}

  /** Tells the master which standbys acknowledge writes. */
  record Sync(SyncAssignment assignment) implements ReplicaTask {}

  default ReplicaAction action() {
    return switch (this) {
      case Monitor _, Final _ -> ReplicaAction.POSITION;
      case Follow _ -> ReplicaAction.FOLLOW;
      case Sync _ -> ReplicaAction.SYNC;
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
      case Follow f -> {
        variables.put("KOI_MASTER", f.master().name().text());
        variables.put("KOI_EPOCH", f.epoch().toString());
      }
      case Sync(SyncAssignment sync) -> {
        variables.put(
            "KOI_SYNC_STANDBYS",
            sync.names().stream().map(name -> name.text()).collect(Collectors.joining(" ")));
        variables.put("KOI_SYNC_REPLICAS", Integer.toString(sync.count()));
      }
    }
    return variables;
  }
}
