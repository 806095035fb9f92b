package dev.koi.node.status;

import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.RankingMove;
import dev.koi.core.elector.RankingResults;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.reason.RankingWords;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.StatusView.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/** Says why a group is still on a master whose ranking checks fail. Only the leader knows. */
final class RankingProblems {

  private RankingProblems() {}

  static List<Problem> of(ClusterView cluster, SortedSet<GroupName> groups, Moment now) {
    Situation at = cluster.situation(now);
    if (at == null) {
      return List.of();
    }
    List<Problem> problems = new ArrayList<>();
    for (GroupName group : groups) {
      Holder holder = at.agreed().group(group).holder();
      RankingMove move = RankingMove.of(at, group);
      if (holder != null && move != null) {
        problems.add(
            problem(cluster, group, cluster.nameOf(holder.node()), move, now).inGroup(group));
      }
    }
    return List.copyOf(problems);
  }

  private static Problem problem(
      ClusterView cluster, GroupName group, NodeName master, RankingMove move, Moment now) {
    String stays =
        "%s stays on %s although %s there: "
            .formatted(group, master, RankingWords.failing(move.failing()));
    if (move.to() == null || move.due() == null) {
      return Problem.of(
          ProblemKind.RANKING_MOVE_WAITING,
          stays + "no healthy candidate is better",
          null,
          "fix the cause; `koi why " + group + "` compares the nodes");
    }
    NodeName better = cluster.nameOf(move.to());
    String later =
        "it moves to %s in %d min, or at once with `koi move %s %1$s`"
            .formatted(better, Math.max(0, move.due().since(now).toMinutes()) + 1, group);
    return switch (move.delay()) {
      case CONFIRMING ->
          Problem.of(
              ProblemKind.RANKING_MOVE_WAITING,
              stays + "koi waits to see whether " + better + " has the same fault",
              null,
              "wait for one status_interval");
      case ORDERED ->
          Problem.of(
              ProblemKind.RANKING_MOVE_WAITING,
              stays + "it was moved there by an order",
              null,
              later);
      case REPEATED ->
          Problem.of(
              ProblemKind.RANKING_MOVE_WAITING,
              stays
                  + "ranking checks have moved it %d times in a row, so these moves are paused"
                      .formatted(move.timers().moves()),
              null,
              "see whether the check fails on whichever node is master; " + later);
    };
  }

  /** What its checks hold against a candidate, to follow its fitness; empty if nothing. */
  static String against(Peer peer, GroupName group) {
    RankingResults results = RankingResults.of(peer, group);
    List<String> parts = new ArrayList<>();
    if (!results.failing().isEmpty()) {
      parts.add(RankingWords.failing(results.failing()));
    }
    if (!results.pending().isEmpty()) {
      parts.add(RankingWords.pending(results.pending()));
    }
    return parts.isEmpty() ? "" : "; " + String.join(", and ", parts);
  }
}
