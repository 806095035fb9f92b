package dev.koi.node.admin;

import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.Situation;
import dev.koi.core.impact.Impact;
import dev.koi.core.impact.ImpactQuestion.Occasion;
import dev.koi.core.impact.ImpactScope;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.status.Groups;
import dev.koi.node.status.GroupNames;
import dev.koi.wire.api.ExplainRequest;
import dev.koi.wire.api.LossView;
import dev.koi.wire.api.SimulationView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The questions that a simulation has for the services, and their answers in its words. */
final class SimulatedImpacts {

  private static final int MAX_SENTENCES = 10;

  private SimulatedImpacts() {}

  static ImpactScope ofAllLosses(Situation at) {
    ImpactScope scope = new ImpactScope();
    for (GroupName group : Groups.inUse(at.agreed(), at.heard())) {
      Holder holder = at.agreed().group(group).holder();
      if (holder != null) {
        scope.change(group, at.heard().nameOf(holder.node(), at.agreed()), Occasion.FAILOVER, null);
      }
    }
    return scope;
  }

  /** For the moves of a simulation; {@code view} is null if that is refused. */
  static ImpactScope of(@Nullable String action, @Nullable SimulationView view) {
    ImpactScope scope = new ImpactScope();
    if (view == null) {
      return scope;
    }
    Occasion how = ExplainRequest.KILL.equals(action) ? Occasion.FAILOVER : Occasion.MOVE;
    for (SimulationView.Move move : view.moves()) {
      if (!move.stays() && move.from() != null) {
        NodeName to = move.to() == null ? null : new NodeName(move.to());
        scope.change(new GroupName(move.group()), new NodeName(move.from()), how, to);
      }
    }
    return scope;
  }

  /** See {@link LossView#otherData}. */
  static String otherData(List<Impact> impacts) {
    String worst = LossView.NONE;
    for (Impact each : impacts) {
      switch (each.kind()) {
        case LOSES, ENDANGERS -> {
          return LossView.AT_RISK;
        }
        case UNANSWERED, UNKNOWN -> worst = LossView.UNKNOWN;
        case INTERRUPTS -> {}
      }
    }
    return worst;
  }

  /** What is unknown about a node takes one sentence. */
  static List<String> sentences(List<Impact> impacts) {
    List<String> all = new ArrayList<>();
    Map<NodeName, List<String>> unknown = new TreeMap<>();
    for (Impact each : impacts) {
      if (each.kind() == Impact.Kind.UNKNOWN) {
        unknown.computeIfAbsent(each.node(), _ -> new ArrayList<>()).add(each.subject());
      } else {
        all.add(each.words() + ".");
      }
    }
    unknown.forEach(
        (node, names) -> all.add(Impact.unknownLoss(GroupNames.list(names) + " on " + node) + "."));
    return all.size() <= MAX_SENTENCES
        ? all
        : Stream.concat(
                all.stream().limit(MAX_SENTENCES - 1),
                Stream.of("There are " + (all.size() - MAX_SENTENCES + 1) + " more such answers."))
            .toList();
  }
}
