package dev.koi.core.agreed;

import dev.koi.core.collect.PersistentMap;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What administrators have declared, beyond what level 1 knows. At level 1 it is {@link #INITIAL}.
 *
 * @param level the active {@link FeatureLevel}
 * @param groups removed ones included; {@code default} needs no entry
 * @param wishes stop, start and recover of one group on one node
 * @param drained nodes that give up their groups and get none
 * @param groupMaintenance groups in maintenance, each with its end in Unix milliseconds or {@link
 *     #NO_END}
 * @param nodeMaintenance the same of nodes
 * @param maintenanceEnd when the cluster's maintenance ends by itself, or {@link #NO_END}
 */
public record ClusterSpec(
    int level,
    SortedMap<GroupName, GroupSpec> groups,
    SortedMap<GroupName, SortedMap<NodeId, Wish>> wishes,
    SortedSet<NodeId> drained,
    SortedMap<GroupName, Long> groupMaintenance,
    SortedMap<NodeId, Long> nodeMaintenance,
    long maintenanceEnd) {

  /** The maintenance lasts until it is switched off. */
  public static final long NO_END = 0;

  public static final ClusterSpec INITIAL =
      new ClusterSpec(
          FeatureLevel.INITIAL,
          new TreeMap<>(),
          new TreeMap<>(),
          new TreeSet<>(),
          new TreeMap<>(),
          new TreeMap<>(),
          NO_END);

  private static final int MANY_GROUPS = 40;

  public ClusterSpec {
    groups = PersistentMap.from(groups);
    if (!(wishes instanceof PersistentMap)) {
      SortedMap<GroupName, SortedMap<NodeId, Wish>> byGroup = new TreeMap<>(wishes);
      byGroup.replaceAll((_, byNode) -> PersistentMap.from(byNode));
      wishes = PersistentMap.from(byGroup);
    }
    drained = Collections.unmodifiableSortedSet(new TreeSet<>(drained));
    groupMaintenance = PersistentMap.from(groupMaintenance);
    nodeMaintenance = PersistentMap.from(nodeMaintenance);
  }

  /** The settings of a group; null if it has none or was removed. */
  public @Nullable GroupSpec group(GroupName name) {
    GroupSpec spec = groups.get(name);
    return spec == null || spec.removed() ? null : spec;
  }

  /** Whether the group may be granted. */
  public boolean isDeclared(GroupName name) {
    return name.equals(GroupName.DEFAULT) || group(name) != null;
  }

  /** What is wanted of this one group on a node; see {@link Agreed#wish(GroupName, NodeId)}. */
  public Wish wish(GroupName name, NodeId node) {
    SortedMap<NodeId, Wish> byNode = wishes.get(name);
    Wish wish = byNode == null ? null : byNode.get(node);
    if (wish != null) {
      return wish;
    }
    GroupSpec spec = groups.get(name);
    return spec != null && spec.origin() == GroupSpec.Origin.COMMAND
        ? new Wish(true, 0)
        : Wish.NONE;
  }

  /** The changes that lead from an empty specification of the same level to this one. */
  public List<Change> asChanges() {
    List<Change> changes = new ArrayList<>();
    groups.forEach((name, group) -> changes.add(new Change.GroupDeclared(name, group)));
    wishes.forEach((name, byNode) ->
        byNode.forEach((node, wish) -> changes.add(new Change.GroupWished(name, node, wish))));
    drained.forEach(node -> changes.add(new Change.Drained(node, true)));
    groupMaintenance.forEach(
        (name, until) -> changes.add(new Change.GroupMaintained(name, true, until)));
    nodeMaintenance.forEach(
        (node, until) -> changes.add(new Change.NodeMaintained(node, true, until)));
    if (maintenanceEnd != NO_END) {
      changes.add(new Change.MaintenanceTimed(maintenanceEnd));
    }
    return changes;
  }

  ClusterSpec apply(Change.OfSpec change) {
    int nextLevel = level;
    long nextEnd = maintenanceEnd;
    PersistentMap<GroupName, GroupSpec> nextGroups = PersistentMap.from(groups);
    PersistentMap<GroupName, SortedMap<NodeId, Wish>> nextWishes = PersistentMap.from(wishes);
    SortedSet<NodeId> nextDrained = new TreeSet<>(drained);
    PersistentMap<GroupName, Long> byGroup = PersistentMap.from(groupMaintenance);
    PersistentMap<NodeId, Long> byNode = PersistentMap.from(nodeMaintenance);
    switch (change) {
      case Change.LevelRaised c -> nextLevel = c.level();
      case Change.GroupDeclared c -> {
        nextGroups = nextGroups.with(c.group(), c.spec());
        if (c.spec().removed()) {
          nextWishes = nextWishes.without(c.group());
        }
      }
      case Change.GroupWished c -> {
        SortedMap<NodeId, Wish> ofGroup = wishes.getOrDefault(c.group(), PersistentMap.empty());
        nextWishes =
            nextWishes.with(c.group(), PersistentMap.from(ofGroup).with(c.node(), c.wish()));
      }
      case Change.Drained c -> {
        if (c.on()) {
          nextDrained.add(c.node());
        } else {
          nextDrained.remove(c.node());
        }
      }
      case Change.MaintenanceTimed c -> nextEnd = c.untilMillis();
      case Change.GroupMaintained c ->
          byGroup = c.on() ? byGroup.with(c.group(), c.untilMillis()) : byGroup.without(c.group());
      case Change.NodeMaintained c ->
          byNode = c.on() ? byNode.with(c.node(), c.untilMillis()) : byNode.without(c.node());
    }
    return new ClusterSpec(
        nextLevel, nextGroups, nextWishes, nextDrained, byGroup, byNode, nextEnd);
  }

  ClusterSpec withoutMaintenanceEnd() {
    return maintenanceEnd == NO_END ? this : apply(new Change.MaintenanceTimed(NO_END));
  }

  /** Whether there are so many groups that nodes save work at the price of a few milliseconds. */
  public boolean hasManyGroups() {
    return groups.size() > MANY_GROUPS;
  }
}
