package dev.koi.node.status;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.reason.English;
import dev.koi.core.status.Assessment.Cause;
import dev.koi.core.status.ProofStanding;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.StatusView.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Describes the causes of a verdict that concern no single service, replica or elector. */
final class FailoverProblems {

  /** Stands for the groups in a text. No name can contain it. */
  private static final String GROUPS = "<groups>";

  private final ClusterView cluster;
  private final Map<Problem, List<GroupName>> found = new LinkedHashMap<>();
  private final List<Problem> ofNodes = new ArrayList<>();

  private FailoverProblems(ClusterView cluster) {
    this.cluster = cluster;
  }

  /** What is the same for several groups is one problem. */
  static List<Problem> of(List<Cause> causes, ClusterView cluster, Moment now) {
    FailoverProblems problems = new FailoverProblems(cluster);
    causes.forEach(problems::describe);
    List<Problem> all = new ArrayList<>(problems.ofNodes);
    NodeId leader = cluster.leader();
    // The gateway's own findings say why it gives no quorum.
    boolean explained =
        cluster.leads() && cluster.self().configuration().cluster().gateway() != null;
    if (causes.contains(new Cause.ViewUnconfirmed()) && leader != null && !explained) {
      all.add(problems.unconfirmedView(leader, now));
    }
    problems.neededElectors(causes).ifPresent(all::add);
    problems.found.forEach((problem, groups) -> {
      String text = problem.text().replace(GROUPS, GroupNames.list(groups));
      all.add(GroupNames.about(groups, problem, text));
    });
    return all;
  }

  private Optional<Problem> neededElectors(List<Cause> causes) {
    List<NodeName> names = new ArrayList<>();
    for (Cause cause : causes) {
      if (cause instanceof Cause.QuorumNeedsNode(NodeId node)) {
        names.add(cluster.nameOf(node));
      }
    }
    String text =
        "The quorum needs %s: without %s, every master stops"
            .formatted(
                GroupNames.list(names.stream().sorted().toList()),
                names.size() == 1 ? "it" : "any one");
    String next = "run three electors, of which a majority is needed (docs/how-to/witness.md)";
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(Problem.of(ProblemKind.QUORUM_NOT_REDUNDANT, text, null, next));
  }

  private Problem unconfirmedView(NodeId leader, Moment now) {
    String self = cluster.self().settings().name().text();
    return cluster.leads()
        ? Problem.of(
            ProblemKind.LEADER_WITHOUT_QUORUM,
            "The leader has no quorum, so it renews and grants no lease",
            self,
            LostQuorum.advice(cluster, now))
        : Problem.of(
            ProblemKind.VIEW_INCOMPLETE,
            "The leader, %s, did not answer: this view may be out of date".formatted(name(leader)),
            self,
            "ask again; if it lasts, check the load on %s and the network from here to it"
                .formatted(name(leader)));
  }

  private void describe(Cause cause) {
    if (cause instanceof Cause.NotReleased(GroupName group, NodeId holder)) {
      add(
          ProblemKind.DEMOTION_RUNNING,
          group,
          "It has not released " + GROUPS + " yet",
          name(holder),
          "wait; `koi tree` shows the scripts that run there");
    } else if (cause instanceof Cause.GrantBlocked blocked) {
      add(
          ProblemKind.FAILOVER_WOULD_WAIT,
          blocked.group(),
          "A failover of " + GROUPS + " would wait: " + English.of(blocked.obstacle(), this::name),
          null,
          blocked.obstacle() instanceof Obstacle.OtherBackend
              ? "write the same store section on every elector, or stop that one"
              : "do not stop the master; `koi why` says what each standby lacks");
    } else if (cause instanceof Cause.EpochPinned(GroupName group, NodeId master)) {
      add(
          ProblemKind.FAILOVER_WOULD_WAIT,
          group,
          "A failover of "
              + GROUPS
              + " would wait for `koi confirm-dead`: its lease does not end by time",
          name(master),
          "wait for the next renewal after a maintenance; if it lasts, see the log there");
    } else if (cause instanceof Cause.OnlyOnMaster(GroupName group, NodeId master)) {
      add(
          ProblemKind.NO_STANDBY,
          group,
          "No standby can take over " + GROUPS + ": it is configured on " + name(master) + " only",
          null,
          SettingAdvice.addGroup(
                  cluster, group, "add the group on another runner and run `koi reconfigure` there")
              + "; if it is meant to run on one node, write `runners %s` in its section"
                  .formatted(name(master)));
    } else if (cause instanceof Cause.RunnersAbsent absent) {
      absent(absent);
    } else if (cause instanceof Cause.Unproven(ProofStanding gap)) {
      Problem problem = ProofViews.problem(gap, GROUPS, name(gap.node()));
      GroupName group = gap.evidence().group();
      if (group == null) {
        ofNodes.add(problem);
      } else {
        found.computeIfAbsent(problem, _ -> new ArrayList<>()).add(group);
      }
    }
  }

  private void absent(Cause.RunnersAbsent absent) {
    List<NodeName> witnesses =
        absent.runners().stream().filter(name -> !cluster.heard().called(name).isEmpty()).toList();
    boolean unheard = witnesses.isEmpty();
    add(
        ProblemKind.NO_STANDBY,
        absent.group(),
        "No standby can take over %s (%s: %s)"
            .formatted(
                GROUPS,
                GroupNames.list(unheard ? absent.runners() : witnesses),
                unheard ? "not heard" : "not a runner"),
        null,
        (unheard ? "start koinode there" : "set node.runner to true there")
            + ", or "
            + SettingAdvice.correctRunners(cluster, absent.group()));
  }

  private void add(
      ProblemKind kind, GroupName group, String text, @Nullable String node, String next) {
    Problem problem = Problem.of(kind, text, node, next);
    found.computeIfAbsent(problem, _ -> new ArrayList<>()).add(group);
  }

  private String name(NodeId node) {
    return cluster.nameOf(node).text();
  }
}
