package dev.koi.node.status;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.status.Assessment;
import dev.koi.core.status.Assessment.Cause;
import dev.koi.node.status.ClusterView.StoreMember;
import dev.koi.wire.api.StatusView.Problem;
import java.util.ArrayList;
import java.util.List;

/** Reports a quorum that would not survive the loss of one machine, and how to add a vote. */
final class QuorumProblems {

  private QuorumProblems() {}

  static List<Problem> of(List<Cause> causes, Assessment.Electors electors, ClusterView cluster) {
    if (cluster.storeTiebreak() == Tiebreak.MANUAL
        && electors.hasLeader()
        && electors.heard() == 2) {
      return List.of(
          Problem.of(
              ProblemKind.TIEBREAK_MANUAL,
              "The tiebreak is manual: if the leader is lost, failover waits for `koi"
                  + " confirm-dead`",
              null,
              null));
    }
    if (cluster.self().configuration().cluster().gateway() != null) {
      return List.of(); // its own findings say why the gateway does not count
    }
    // A node of a pair is no member while it replaces its store.
    if (cluster.storeTiebreak().usesStore()
        || (cluster.storeMember() == null && wantsPair(cluster))) {
      return List.of();
    }
    if (!electors.hasLeader() || (!cluster.usesEtcd() && electors.heard() < electors.known())) {
      return List.of(); // a vote can be added only with a quorum; see LostQuorum
    }
    if (causes.contains(new Cause.TwoElectors())) {
      String who = cluster.self().configuration().cluster().hasStore() ? "voters" : "electors";
      String text =
          "Both " + who + " are needed: if either is lost, every master stops and none takes over";
      return List.of(
          Problem.of(
              ProblemKind.QUORUM_NOT_REDUNDANT,
              text,
              null,
              advice(electors, cluster) + choices(cluster)));
    }
    List<GroupName> groups = new ArrayList<>();
    for (Cause cause : causes) {
      if (cause instanceof Cause.QuorumNeedsMaster(GroupName group)) {
        groups.add(group);
      }
    }
    if (groups.isEmpty()) {
      return List.of();
    }
    String why =
        electors.known() == 1
            ? "its master is the only elector"
            : "the quorum needs all " + electors.known() + " electors, and its master is one";
    String text = "No failover of " + GroupNames.list(groups) + " is possible: " + why;
    return List.of(
        Problem.of(ProblemKind.QUORUM_NOT_REDUNDANT, text, null, advice(electors, cluster))
            .inGroups(groups));
  }

  private static boolean wantsPair(ClusterView cluster) {
    return cluster.self().configuration().cluster().tiebreak().usesStore();
  }

  private static String choices(ClusterView cluster) {
    return cluster.self().configuration().cluster().hasStore()
        ? "; or set cluster.tiebreak on both: `manual` survives the loss of the standby, `fence`"
            + " that of either node (docs/how-to/pairs.md); for addresses and stateless services"
            + " alone, a pair can be set up with `tiebreak gateway ADDRESS`"
            + " (docs/how-to/gateway.md)"
        : "; or, for addresses and stateless services, set `tiebreak gateway ADDRESS`"
            + " (docs/how-to/gateway.md)";
  }

  private static String advice(Assessment.Electors electors, ClusterView cluster) {
    if (cluster.usesEtcd()) {
      return "add a second elector: list it in cluster.electors on every node, and start it";
    }
    if (!cluster.self().configuration().cluster().hasStore()) {
      return electors.known() > 2
          ? "set cluster.quorum to " + (electors.known() / 2 + 1) + " everywhere"
          : "run three electors with cluster.quorum 2; one may be a witness, a node with"
              + " `runner false`";
    }
    StoreMember member = cluster.storeMember();
    if (member != null && !member.raft().members().learners().isEmpty()) {
      MemberId learner = member.raft().members().learners().iterator().next();
      return "%s does not vote yet: once it runs, `koi member promote %s` gives it a vote"
          .formatted(learner.name(), learner.name());
    }
    if (cluster.self().configuration().node().distant() && electors.known() == 1) {
      return "once the main site is back, run `koi rejoin` on each of its voters"
          + " (docs/how-to/disaster-recovery.md)";
    }
    if (electors.known() == 1 && wantsPair(cluster)) {
      return "add the second node of the pair";
    }
    return (electors.known() == 1 ? "add two voters, of which one may be" : "add")
        + " a witness: run `koi join-token` here, then `koi join TOKEN --witness` on another"
        + " machine";
  }
}
