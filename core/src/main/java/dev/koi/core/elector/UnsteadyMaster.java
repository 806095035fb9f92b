package dev.koi.core.elector;

import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.Risk;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides whether a master that keeps being suspended is replaced (SAFETY L5). */
final class UnsteadyMaster {

  /** The suspensions interrupt the scripts that prepare a move, so these may never succeed. */
  private static final Duration PREPARED_FOR = Duration.ofSeconds(10);

  private UnsteadyMaster() {}

  /** What the node reports about its suspensions; null if nothing. */
  static @Nullable ServiceProblem problem(Peer peer, GroupName name) {
    GroupReport report = peer.group(name);
    for (ServiceProblem problem : report == null ? List.<ServiceProblem>of() : report.problems()) {
      if (problem.is(ProblemKind.MASTER_UNSTEADY)) {
        return problem;
      }
    }
    return null;
  }

  /** The steady nodes that could take over; none if the master stays. */
  static List<NodeId> successors(Situation at, GroupName name, Peer master) {
    ServiceProblem problem = problem(master, name);
    if (problem == null || !problem.finding().asksForMove()) {
      return List.of();
    }
    GroupReplicas replicas = GroupReplicas.of(name, at);
    ReplicaSet set = replicas == null ? null : replicas.current();
    if (replicas != null && Risk.SlowFailover.of(replicas.successors(Set.of())).isPresent()) {
      return List.of();
    }
    Candidates candidates = new Candidates(at);
    return at.heard().reporting(name).stream()
        .filter(peer -> !peer.health().unsteady() && problem(peer, name) == null)
        .filter(peer -> !ranksLower(candidates.fitnessApartFromData(peer, name)))
        .filter(peer ->
            set == null
                ? Candidates.mayServe(candidates.fitness(peer, name))
                // A standby may not have reconnected since the last suspension.
                : candidates.mayServeOnceVacant(peer, name, true)
                    && GroupReplicas.hasFollowed(peer, name, set))
        .map(Peer::id)
        .toList();
  }

  /** The group would then be granted to the same master again. */
  private static boolean ranksLower(Fitness fitness) {
    return fitness instanceof Fitness.NotTaken || fitness instanceof Fitness.GuardsLate;
  }

  /** Whether the move goes on although it is not prepared. */
  static boolean stopsPreparing(Situation at, @Nullable Preparation preparation) {
    return preparation != null
        && (preparation.stage() == Preparation.Stage.GIVEN_UP
            || at.now().since(preparation.since()).compareTo(PREPARED_FOR) >= 0);
  }
}
