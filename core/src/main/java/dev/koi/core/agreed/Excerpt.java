package dev.koi.core.agreed;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the heartbeats of a store carry at level 2: the revision, the level, and the state of {@code
 * default} as a level 1 node understands it. Its size does not depend on the number of groups.
 */
public final class Excerpt {

  private Excerpt() {}

  /**
   * The excerpt of a state; at level 1 that is the state itself.
   *
   * @param leads whether the leader sends it. Level 1 runners know only maintenance of the whole
   *     cluster, so the leader tells them that of {@code default} as such. Other electors do not:
   *     from their heartbeats a new store learns whether the whole cluster was in maintenance
   */
  public static Agreed of(Agreed state, boolean leads) {
    if (state.level() < FeatureLevel.GROUPS) {
      return state;
    }
    GroupName name = GroupName.DEFAULT;
    SortedMap<GroupName, GroupState> groups = new TreeMap<>();
    if (state.groups().containsKey(name)) {
      groups.put(name, state.group(name).withReplication(null, false));
    }
    SortedSet<NodeId> wished = new TreeSet<>(state.wishes().keySet());
    wished.addAll(state.spec().wishes().getOrDefault(name, new TreeMap<>()).keySet());
    SortedMap<NodeId, Wish> wishes = new TreeMap<>();
    wished.forEach(node -> wishes.put(node, state.wish(name, node)));
    return new Agreed(
        state.revision(),
        leads ? state.maintenance(name) : state.maintenance(),
        groups,
        wishes,
        state.fenceTargets(),
        ClusterSpec.INITIAL.apply(new Change.LevelRaised(state.level())));
  }

  /** A state as a level 1 node reads it. */
  public static Agreed atLevelOne(Agreed state) {
    return new Agreed(
        state.revision(),
        state.maintenance(),
        state.groups(),
        state.wishes(),
        state.fenceTargets());
  }
}
