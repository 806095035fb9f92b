package dev.koi.core.agreed;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The groups whose holders a runner must know: {@code default}, and those that it may hold. In a
 * cluster with many groups the leader omits the changes of all others, and the runner then keeps a
 * <em>partial</em> copy of the agreed state. The settings and the orders for nodes stay complete.
 */
public record RunnerScope(NodeId id, NodeName name) {

  /** Whether changes are omitted in a cluster with these settings. */
  public static boolean appliesTo(ClusterSpec spec) {
    return spec.level() >= FeatureLevel.PARTIAL_STATE && spec.hasManyGroups();
  }

  public boolean includes(ClusterSpec spec, GroupName group) {
    GroupSpec settings = spec.groups().get(group);
    return settings == null || settings.allows(name) || group.equals(GroupName.DEFAULT);
  }

  /** Whether the leader may omit a change that was made under these settings. */
  public boolean mayOmit(ClusterSpec spec, Change change) {
    return change instanceof Change.OfGroup c && !includes(spec, c.group()) && !isOwnGrant(change);
  }

  /**
   * Whether a copy can do without the omitted changes. It cannot while this runner still holds a
   * group whose settings exclude it, because the leader goes by the settings alone.
   */
  public boolean acceptsOmissions(Agreed state) {
    return state.groups().entrySet().stream()
        .noneMatch(
            group -> group.getValue().isHeldBy(id) && !includes(state.spec(), group.getKey()));
  }

  /** The partial copy of a state. */
  public Agreed partial(Agreed state) {
    SortedMap<GroupName, GroupState> groups = new TreeMap<>(state.groups());
    groups.keySet().removeIf(group -> !includes(state.spec(), group));
    return state.withGroups(groups);
  }

  /**
   * The partial copy after a change; null if it needs the state of a group that it has not
   * followed, which only a snapshot can bring.
   *
   * @throws Agreed.Misfit if the change does not fit
   */
  public @Nullable Agreed replay(Agreed partial, Change change) {
    if (change instanceof Change.OfGroup c && !follows(partial, c.group())) {
      return isOwnGrant(change) ? null : partial.skipping(1);
    }
    Agreed next = partial.replay(change);
    GroupName group = PendingChanges.groupOf(change);
    if (group == null || follows(partial, group) == follows(next, group)) {
      return next;
    }
    if (follows(next, group)) {
      return null;
    }
    // A released epoch stays known, or the runner would go on announcing its release.
    return change instanceof Change.OfGroup ? next : without(next, group);
  }

  private boolean follows(Agreed state, GroupName group) {
    return includes(state.spec(), group) || state.group(group).isHeldBy(id);
  }

  private static Agreed without(Agreed state, GroupName group) {
    SortedMap<GroupName, GroupState> groups = new TreeMap<>(state.groups());
    groups.remove(group);
    return state.withGroups(groups);
  }

  private boolean isOwnGrant(Change change) {
    return (change instanceof Change.Granted granted && granted.holder().node().equals(id))
        || (change instanceof Change.Adopted adopted && adopted.holder().node().equals(id));
  }
}
