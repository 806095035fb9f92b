package dev.koi.node.status;

import dev.koi.wire.api.StatusView.Problem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Orders what status lists: each cause with its effects, then the consequences that no single cause
 * explains, then the notices.
 */
final class ProblemOrder {

  /**
   * Something that follows from the state of nodes, such as a failover that would not work.
   *
   * @param nodes it is an effect if each of these has a problem; if empty, it always stands alone
   */
  record Consequence(Problem problem, List<String> nodes) {

    static Consequence alone(Problem problem) {
      return new Consequence(problem, List.of());
    }
  }

  private ProblemOrder() {}

  /** A consequence that stands alone and is about a node may explain those after it. */
  static List<Problem> of(Collection<Problem> found, List<Consequence> consequences) {
    List<Consequence> all = new ArrayList<>(found.stream().map(Consequence::alone).toList());
    all.addAll(consequences);
    Map<Problem, List<Problem>> effects = new LinkedHashMap<>();
    Map<String, List<Problem>> effectsByNode = new TreeMap<>();
    List<Problem> notices = new ArrayList<>();
    for (Consequence each : all) {
      Problem problem = each.problem();
      boolean explained =
          !each.nodes().isEmpty() && effectsByNode.keySet().containsAll(each.nodes());
      List<Problem> ofCause = explained ? effectsByNode.get(each.nodes().getFirst()) : null;
      if (problem.notice()) {
        notices.add(problem);
      } else if (ofCause != null) {
        ofCause.add(problem.asEffect());
      } else {
        List<Problem> own = effects.computeIfAbsent(problem, _ -> new ArrayList<>());
        if (problem.node() != null) {
          effectsByNode.putIfAbsent(problem.node(), own);
        }
      }
    }
    List<Problem> ordered = new ArrayList<>();
    effects.forEach((cause, its) -> {
      ordered.add(cause);
      ordered.addAll(its);
    });
    ordered.addAll(notices);
    return ordered.stream().distinct().toList();
  }
}
