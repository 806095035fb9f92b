package dev.koi.core.replication;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.ZoneName;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What the runners that are heard say about a group's replicated service.
 *
 * @param reports of those that have the service
 * @param others the runners that do not have it
 * @param zones the last known labels, also of silent nodes
 * @param broken for each node, those to which its path is broken
 */
public record HeardReplicas(
    SortedMap<Replica, ReplicaReport> reports,
    SortedSet<Replica> others,
    SortedMap<Replica, ZoneName> zones,
    SortedMap<Replica, Set<Replica>> broken) {

  public HeardReplicas {
    reports = Collections.unmodifiableSortedMap(new TreeMap<>(reports));
    others = Collections.unmodifiableSortedSet(new TreeSet<>(others));
    zones = Collections.unmodifiableSortedMap(new TreeMap<>(zones));
  }

  public @Nullable ReplicaReport report(Replica node) {
    return reports.get(node);
  }

  public boolean isHeard(Replica node) {
    return reports.containsKey(node) || others.contains(node);
  }

  /** The node's condition as a standby of the master of this epoch. */
  public Condition standby(Replica node, Epoch epoch) {
    for (Replica other : broken.getOrDefault(node, Set.of())) {
      if (Objects.requireNonNull(report(other)).isMasterOf(epoch)) {
        return new Condition.CutOff();
      }
    }
    return isHeard(node) ? Condition.ofStandby(report(node), epoch) : new Condition.NotHeard();
  }

  /**
   * Whether writes to this node as master would wait, because it reaches too few of the heard
   * replicas.
   *
   * @param absent a replica that does not count
   */
  public boolean lacksStandbys(Replica master, ReplicationPolicy policy, @Nullable Replica absent) {
    if (!policy.waitsForLostStandbys()) {
      return false;
    }
    List<Replica> standbys =
        reports.keySet().stream()
            .filter(node ->
                !node.equals(master) && !node.equals(absent) && !SetChanges.isBarred(node, this))
            .filter(node -> !broken.getOrDefault(master, Set.of()).contains(node))
            .toList();
    ZoneName zone = zones.get(master);
    return standbys.size() < policy.syncReplicas()
        || (policy.otherZone() == OtherZone.REQUIRE
            && zone != null
            && standbys.stream().allMatch(node -> zone.equals(zones.get(node))));
  }
}
