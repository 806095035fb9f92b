package dev.koi.node.status;

import dev.koi.core.message.NodeHealth;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.Rollout;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.StatusView;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What status says about the cluster definition. Other problems can be mere consequences of these,
 * so the findings can be recognized again, also in a node's report.
 */
public final class DefinitionFindings {

  private static final String BEHIND = "the cluster definition: ";
  private static final String RESTORE_WAITS = " has no master: its restore waits for ";

  private static final String FAILED_DRILL = "in a drill of ";

  private DefinitionFindings() {}

  /** The leader reports it, whichever node has failed. */
  public static NodeHealth.Finding failedDrill(GroupName group, String what, String next) {
    return new NodeHealth.Finding(FAILED_DRILL + group + ", " + what, next, true);
  }

  /** Whether the node that reports this has a fault of its own. */
  static boolean hasOwnFault(NodeHealth health) {
    return health.findings().stream()
        .anyMatch(each -> each.endangersFailover() && !each.text().startsWith(FAILED_DRILL));
  }

  /** Of a node that does not have the current revision. */
  public static NodeHealth.Finding behind(String why, String next) {
    return new NodeHealth.Finding(BEHIND + why, next, true);
  }

  /** Whether the findings explain why their node lacks services, or has other ones. */
  static boolean isBehind(List<NodeHealth.Finding> findings) {
    return findings.stream().anyMatch(finding -> finding.text().startsWith(BEHIND));
  }

  /** Of a roll-out that is under way, and stands as {@code state} says. */
  public static NodeHealth.Finding ofRollout(
      Rollout rollout, String state, ClusterView cluster, Moment now) {
    Operation operation = rollout.operation();
    NodeName node = operation == null || operation.restore() == null ? null : operation.node();
    GroupName group = operation == null ? null : operation.group();
    if (node != null
        && group != null
        && cluster.agreed().group(group).holder() == null
        && cluster.heard().called(node).stream()
            .noneMatch(peer -> peer.isFresh(now, cluster.self().patience()))) {
      return new NodeHealth.Finding(
          group + RESTORE_WAITS + node + ", which is not heard",
          "bring "
              + node
              + " back; if it will not return, run `koi cancel`, then `koi replica restore` again",
          true);
    }
    String next =
        (operation != null && operation.drill() != null
                ? "wait"
                : "wait, the nodes differ until it ends")
            + "; `koi config history` shows its steps";
    return new NodeHealth.Finding(
        state,
        rollout.phase() == Rollout.Phase.RUNNING ? next + ", and `koi cancel` stops it" : next,
        false);
  }

  /** Without the groups of which a problem says already that they wait for a restore. */
  static SortedSet<GroupName> unexplained(
      SortedSet<GroupName> groups, List<StatusView.Problem> problems) {
    SortedSet<GroupName> left = new TreeSet<>(groups);
    for (StatusView.Problem problem : problems) {
      if (problem.text().contains(RESTORE_WAITS)) {
        left.removeIf(group -> problem.text().startsWith(group + RESTORE_WAITS));
      }
    }
    return left;
  }
}
