package dev.koi.core.replication;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.ZoneName;
import java.util.Collections;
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
 */
public record HeardReplicas(
    SortedMap<Replica, ReplicaReport> reports,
    SortedSet<Replica> others,
    SortedMap<Replica, ZoneName> zones) {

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
    return isHeard(node) ? Condition.ofStandby(report(node), epoch) : new Condition.NotHeard();
  }
}
