package dev.koi.core.agreed;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.replication.DataRecord;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a daemon keeps on its disk.
 *
 * @param nodeId drawn once, when there was no state
 * @param clean whether the last run ended in good order; an unclean end is cleaned up after
 * @param lastRun the last run that held {@code default}, null before the first
 * @param traces what that one may have left, of {@code default}
 * @param highWater the highest epoch that this node heard of, and the longest W
 * @param maintenance whether it was in maintenance when it last heard a leader: no script may run after
 *     a start either
 * @param pledges what it confirmed last of each group: for their W it stays mute after a start (SAFETY B1)
 * @param namedRuns the same as {@code lastRun} and {@code traces} for the other groups
 * @param maintainedGroups groups that were in maintenance on this node, whether or not the cluster was
 * @param spec what an elector of a cluster without a store last knew to be declared
 * @param replicas what is known of the data of each group's replicated service on this node
 */
public record DurableState(
    UUID nodeId,
    boolean clean,
    @Nullable Incarnation lastRun,
    Traces traces,
    HighWater highWater,
    boolean maintenance,
    SortedMap<GroupName, Marks> groups,
    SortedMap<GroupName, Pledge> pledges,
    SortedMap<GroupName, GroupRun> namedRuns,
    SortedSet<GroupName> maintainedGroups,
    ClusterSpec spec,
    SortedMap<GroupName, DataRecord> replicas) {

  public DurableState {
    pledges = Collections.unmodifiableSortedMap(new TreeMap<>(pledges));
    groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
    namedRuns = Collections.unmodifiableSortedMap(new TreeMap<>(namedRuns));
    maintainedGroups = Collections.unmodifiableSortedSet(new TreeSet<>(maintainedGroups));
    replicas = Collections.unmodifiableSortedMap(new TreeMap<>(replicas));
  }

  /** Of a node without replicated services. */
  public DurableState(
      UUID nodeId,
      boolean clean,
      @Nullable Incarnation lastRun,
      Traces traces,
      HighWater highWater,
      boolean maintenance,
      SortedMap<GroupName, Marks> groups,
      SortedMap<GroupName, Pledge> pledges,
      SortedMap<GroupName, GroupRun> namedRuns,
      SortedSet<GroupName> maintainedGroups,
      ClusterSpec spec) {
    this(
        nodeId, clean, lastRun, traces, highWater, maintenance, groups, pledges, namedRuns, maintainedGroups,
        spec, new TreeMap<>());
  }

  /** What version 1 of the state file holds. */
  public DurableState(
      UUID nodeId,
      boolean clean,
      @Nullable Incarnation lastRun,
      Traces traces,
      HighWater highWater,
      boolean maintenance,
      SortedMap<GroupName, Marks> groups,
      SortedMap<GroupName, Pledge> pledges) {
    this(
        nodeId, clean, lastRun, traces, highWater, maintenance, groups, pledges, new TreeMap<>(),
        new TreeSet<>(), ClusterSpec.INITIAL);
  }

  /** The run that worked on the group last; null if none is recorded. */
  public @Nullable GroupRun run(GroupName group) {
    if (group.equals(GroupName.DEFAULT)) {
      return lastRun == null ? null : new GroupRun(lastRun, traces);
    }
    return namedRuns.get(group);
  }

  /** Whether no script of the group may run: the cluster was in maintenance, or the group was. */
  public boolean maintenance(GroupName group) {
    return maintenance || maintainedGroups.contains(group);
  }
}
