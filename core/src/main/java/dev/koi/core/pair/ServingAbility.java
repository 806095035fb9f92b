package dev.koi.core.pair;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Holder;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import java.util.List;
import java.util.function.Predicate;

/** How well a node of a pair could serve after it has switched its peer off. */
public enum ServingAbility {
  FULL,
  /** The peer may do better, so a leader lets it fence first. */
  DOUBTFUL,
  /** It could be master of nothing, so it fences nobody. */
  NONE;

  /**
   * Judges a node by its own reports.
   *
   * @param linked whether an interface that leads to the peer has its link. A direct cable also
   *     loses it when the peer dies, so its loss alone never rules a fence out.
   * @param hasAddress whether the group has a virtual IP, which checks the link to the clients
   */
  public static ServingAbility of(
      List<GroupReport> reports,
      Agreed agreed,
      NodeId self,
      boolean linked,
      Predicate<GroupName> hasAddress) {
    List<GroupReport> groups = reports.stream().filter(r -> !r.services().isEmpty()).toList();
    List<GroupReport> usable =
        groups.stream().filter(group -> mayServe(group, agreed, self, linked)).toList();
    if (usable.isEmpty() && !groups.isEmpty()) {
      return NONE;
    }
    boolean reachable = linked || usable.stream().map(GroupReport::group).anyMatch(hasAddress);
    boolean failed = groups.stream().anyMatch(group -> group.state() == NodeState.FAILED);
    return reachable && !failed ? FULL : DOUBTFUL;
  }

  private static boolean mayServe(GroupReport group, Agreed agreed, NodeId self, boolean linked) {
    if (group.held() != null) {
      return group.state() != NodeState.FAILED;
    }
    if (agreed.spec().drained().contains(self) || agreed.wish(group.group(), self).stopped()) {
      return false;
    }
    // A standby may be unready only because its master is gone, and recover after the fence.
    Holder holder = agreed.group(group.group()).holder();
    boolean standby = holder != null && !holder.node().equals(self);
    return group.state() == NodeState.SLAVE
        || (standby && (group.replica() != null || (linked && group.state() == NodeState.LIVE)));
  }
}
