package dev.koi.cli.keepalived;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a group should be, from the priorities and preemption of its nodes.
 *
 * @param failback null: never
 */
record Preference(List<String> prefer, @Nullable Duration failback) {

  private static final Preference NONE = new Preference(List.of(), null);

  /** koi has no failback without a delay. */
  private static final long SHORTEST_MILLIS = 1000;

  static Preference of(List<NodeGroup> nodes, Findings findings) {
    List<NodeGroup> ranked =
        nodes.stream().sorted(Comparator.comparingInt(NodeGroup::priority).reversed()).toList();
    NodeGroup best = ranked.getFirst();
    ranked.forEach(each -> explain(each, ranked, findings));
    if (best.priority() == ranked.getLast().priority()) {
      return NONE;
    }
    Duration delay = Duration.ofMillis(Math.max(SHORTEST_MILLIS, best.preemptMillis()));
    return new Preference(
        ranked.stream().map(NodeGroup::node).toList(), best.preempts() ? delay : null);
  }

  private static void explain(NodeGroup node, List<NodeGroup> ranked, Findings findings) {
    NodeGroup best = ranked.getFirst();
    boolean allEqual = best.priority() == ranked.getLast().priority();
    boolean tied = ranked.stream().filter(each -> each.priority() == node.priority()).count() > 1;
    boolean canPreempt = node.priority() > ranked.getLast().priority();
    Statement first = node.instances().getFirst().priorityStatement();
    for (Instance instance : node.instances()) {
      instance.block().all("priority").forEach(each -> findings.translated(each, "prefer"));
      for (String keyword : List.of("preempt", "nopreempt", "preempt_delay")) {
        instance.block().all(keyword).stream()
            .filter(each -> !findings.isHandled(each))
            .forEach(each -> explainPreemption(each, ranked, findings));
      }
      if (instance.priority() != node.instances().getFirst().priority()) {
        findings.different(
            instance.priorityStatement(),
            "only the first instance of a sync group orders the nodes");
      }
    }
    if (ranked.size() == 1) {
      findings.different(
          first,
          "no node is preferred and none takes the group back, because no other node's priority is"
              + " known; import the files of all nodes");
    } else if (tied) {
      findings.different(
          first,
          allEqual
              ? "the priorities are equal, so no node is preferred"
              : "among equal priorities, the node that was given first is preferred");
    }
    if (canPreempt
        && (node.preempts() != best.preempts() || node.preemptMillis() != best.preemptMillis())) {
      findings.different(
          first, "failback is one setting for all nodes, and follows " + best.node());
    }
    for (Tracking.Weighted each : node.weighted()) {
      findings.different(each.entry(), weightText(each.weight(), node, ranked));
    }
  }

  private static void explainPreemption(
      Statement statement, List<NodeGroup> ranked, Findings findings) {
    NodeGroup best = ranked.getFirst();
    if (best.priority() > ranked.getLast().priority() && best.preempts()) {
      findings.translated(statement, "failback");
    } else if (statement.keyword().equals("nopreempt")) {
      findings.translated(statement, "no failback");
    } else if (ranked.size() == 1) {
      findings.notTranslated(
          statement, "failback needs a preferred node; import the files of all nodes");
    } else {
      findings.notNeeded(statement, "no node takes the group back");
    }
  }

  private static String weightText(int weight, NodeGroup node, List<NodeGroup> ranked) {
    String text =
        "koi has no weights: the group moves to a node where fewer weighted checks fail, and stays"
            + " if they fail everywhere";
    List<NodeGroup> lower = ranked.stream().filter(n -> n.priority() < node.priority()).toList();
    if (!lower.isEmpty() && Math.abs(weight) <= node.priority() - lower.getFirst().priority()) {
      return text + ". In keepalived, this weight alone was too small to move it";
    }
    boolean stayed = ranked.stream().noneMatch(NodeGroup::preempts);
    return stayed ? text + ". In keepalived, nopreempt kept it from moving" : text;
  }
}
