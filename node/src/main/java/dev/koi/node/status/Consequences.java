package dev.koi.node.status;

import dev.koi.core.message.NodeState;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.reason.English;
import dev.koi.core.replication.Risk;
import dev.koi.core.status.Assessment;
import dev.koi.core.status.Assessment.Cause;
import dev.koi.core.status.Groups;
import dev.koi.core.time.Moment;
import dev.koi.node.status.ProblemOrder.Consequence;
import dev.koi.wire.api.StatusView.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Describes what the verdict says about failovers, each with the nodes that it follows from. */
final class Consequences {

  private final Assessment assessment;
  private final ClusterView cluster;

  private Consequences(Assessment assessment, ClusterView cluster) {
    this.assessment = assessment;
    this.cluster = cluster;
  }

  static List<Consequence> of(Assessment assessment, ClusterView cluster, Moment now) {
    Consequences describer = new Consequences(assessment, cluster);
    List<Consequence> all = describer.describe(assessment.causes(), now);
    for (Consequence each : describer.describe(assessment.notices(), now)) {
      all.add(Consequence.alone(each.problem().asNotice()));
    }
    return all;
  }

  private List<Consequence> describe(List<Cause> causes, Moment now) {
    List<Consequence> all = new ArrayList<>();
    Map<Consequence, List<GroupName>> withoutStandby = new LinkedHashMap<>();
    for (Cause cause : causes) {
      if (cause instanceof Cause.ReplicationRisk(GroupName group, Risk risk)) {
        all.add(new Consequence(ReplicaProblems.problem(group, risk), nodes(group, risk)));
      } else if (cause instanceof Cause.NoStandby none) {
        withoutStandby.computeIfAbsent(reasons(none), _ -> new ArrayList<>()).add(none.group());
      }
    }
    withoutStandby.forEach((reasons, groups) -> {
      String why = GroupNames.filledIn(reasons.problem().text(), groups);
      String text = "No standby can take over " + GroupNames.list(groups) + " (" + why + ")";
      all.add(new Consequence(GroupNames.about(groups, reasons.problem(), text), reasons.nodes()));
    });
    all.addAll(ZoneProblems.of(causes));
    FailoverProblems.of(causes.stream().filter(cause -> !isRepeated(cause)).toList(), cluster, now)
        .forEach(problem -> all.add(Consequence.alone(problem)));
    return all;
  }

  /** Whether another cause says the same, and more exactly. */
  private boolean isRepeated(Cause cause) {
    List<Cause> all = assessment.causes();
    if (cause instanceof Cause.EpochPinned pinned) {
      return all.contains(new Cause.DemotionUnconfirmed(pinned.group()));
    }
    if (cause instanceof Cause.GrantBlocked(_, Obstacle.PromotedElsewhere(NodeId node))) {
      return all.contains(new Cause.NodeUnavailable(node));
    }
    if (cause instanceof Cause.GrantBlocked(GroupName group, Obstacle.DataAtRisk _)) {
      return all.stream()
          .anyMatch(c -> c instanceof Cause.ReplicationRisk r && r.group().equals(group));
    }
    return cause instanceof Cause.QuorumNeedsNode
        && all.stream()
            .anyMatch(c -> c instanceof Cause.TwoElectors || c instanceof Cause.QuorumNeedsMaster);
  }

  /** A risk of the whole group follows from the state of its standbys. */
  private List<String> nodes(GroupName group, Risk risk) {
    return switch (risk) {
      case Risk.StandbyUnusable unusable -> List.of(unusable.node().text());
      case Risk.SlowFailover slow -> slow.standbys().stream().map(name -> name.text()).toList();
      case Risk.NoFailover none -> none.missing().stream().map(name -> name.text()).toList();
      case Risk.WritesBlocked _, Risk.NoRemoteStandby _, Risk.Unprotected _, Risk.LagExceeded _ ->
          Groups.concerned(cluster.agreed(), group, cluster.heard()).stream()
              .filter(peer -> !cluster.agreed().group(group).isHeldBy(peer.id()))
              .map(peer -> peer.card().name().text())
              .toList();
    };
  }

  /** Without the group's name, so that it is equal for groups with the same reasons. */
  private Consequence reasons(Cause.NoStandby none) {
    String text =
        none.standbys().entrySet().stream()
            .map(standby -> explain(name(standby.getKey()), standby.getValue()))
            .sorted()
            .collect(Collectors.joining("; "));
    return new Consequence(
        Problem.of(
                ProblemKind.NO_STANDBY,
                text,
                null,
                advice(none) + "; do not stop the master until one is ready")
            .advising(starts(none)),
        none.standbys().keySet().stream().map(this::name).sorted().toList());
  }

  /** The commands that the reasons name for standbys on which only this group is stopped. */
  private List<String> starts(Cause.NoStandby none) {
    return none.standbys().keySet().stream()
        .filter(node -> cluster.agreed().spec().wish(none.group(), node).stopped())
        .map(node -> "koi start " + name(node) + " --group GROUP")
        .toList();
  }

  private String advice(Cause.NoStandby none) {
    for (NodeId node : none.standbys().keySet()) {
      if (cluster.agreed().wish(node).stopped()) {
        return "run `koi start " + name(node) + "`";
      }
      if (none.standbys().get(node) instanceof Fitness.Drained) {
        return "run `koi undrain " + name(node) + "`";
      }
    }
    return none.standbys().size() == 1
        ? "run `koi status " + name(none.standbys().firstKey()) + "`"
        : "run `koi status NODE` for each standby";
  }

  private static String explain(String node, Fitness fitness) {
    boolean servicesReady =
        fitness instanceof Fitness.NotReady n && n.state().equals(NodeState.SLAVE.word());
    return servicesReady
        ? node + ": its services are ready, but it is stopping or its disk or guards are not ready"
        : node + ": " + English.of(fitness, node, "GROUP");
  }

  private String name(NodeId node) {
    return cluster.nameOf(node).text();
  }
}
