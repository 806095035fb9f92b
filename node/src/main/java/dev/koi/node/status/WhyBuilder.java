package dev.koi.node.status;

import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.Candidates;
import dev.koi.core.elector.Elector;
import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.elector.RankingResults;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.reason.English;
import dev.koi.core.status.Groups;
import dev.koi.core.time.Moment;
import dev.koi.node.events.FailoverRecorder;
import dev.koi.node.port.Clock;
import dev.koi.node.quorum.StoreTrouble;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.EvidenceView;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView.Problem;
import dev.koi.wire.api.WhyView;
import dev.koi.wire.api.WhyView.Blocker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Answers {@code koi why}. */
public final class WhyBuilder {

  private final ClusterView cluster;
  private final ProblemList problems;
  private final FailoverRecorder recorder;
  private final PairProblems pair;
  private final StatusBuilder status;

  public WhyBuilder(
      ClusterView cluster,
      Clock clock,
      FailoverRecorder recorder,
      PairProblems pair,
      StatusBuilder status) {
    this.status = status;
    this.pair = pair;
    this.cluster = cluster;
    this.problems = new ProblemList(cluster, clock);
    this.recorder = recorder;
  }

  /** About one group, or all if it is null. */
  public Response response(@Nullable String group, Moment now) {
    Situation at = cluster.situation(now);
    Response unknown = at == null ? null : GroupNames.unknown(cluster, group, Command.WHY);
    if (unknown != null) {
      return unknown;
    }
    SortedSet<GroupName> names = new TreeSet<>();
    if (group != null) {
      names.add(new GroupName(group));
    } else {
      names.addAll(Groups.inUse(cluster.agreed(), cluster.heard()));
    }
    if (at == null && names.isEmpty()) {
      names.add(GroupName.DEFAULT);
    }
    Problem waiting = pair.waiting(now).orElse(null);
    List<EvidenceView> evidence = at == null ? List.of() : status.evidence(names, now);
    List<WhyView.Group> groups =
        names.stream()
            .map(name -> at == null ? withoutLeader(name, now) : explain(name, at))
            .map(each -> waiting == null ? each : blockedBy(waiting, each))
            .map(each -> each.withEvidence(ProofViews.about(each, evidence)))
            .toList();
    return Response.why(new WhyView(WhyView.VERSION, groups));
  }

  /** No other advice works while a pair can commit nothing. */
  private static WhyView.Group blockedBy(Problem cause, WhyView.Group group) {
    List<Blocker> blockers = new ArrayList<>(List.of(blocker(cause)));
    group
        .blockers()
        .forEach(other -> blockers.add(new Blocker(other.text(), null, other.code(), List.of())));
    return new WhyView.Group(
        group.group(), group.master(), group.why(), group.nodes(), blockers, null);
  }

  private WhyView.Group withoutLeader(GroupName name, Moment now) {
    String self = cluster.self().settings().name().text();
    if (cluster.leader() != null && cluster.hearsLeader(now)) {
      String leader = cluster.nameOf(cluster.leader()).text();
      Blocker blocker =
          Blocker.of(
              ProblemKind.VIEW_INCOMPLETE,
              "The leader did not answer in time",
              "ask again, or run `koi why` on " + leader);
      return new WhyView.Group(
          name.text(),
          null,
          "Only the leader, " + leader + ", can tell.",
          List.of(),
          List.of(blocker),
          null);
    }
    List<NodeName> heard =
        cluster.heard().freshElectors(now, cluster.self().patience()).stream()
            .map(peer -> peer.card().name())
            .sorted()
            .toList();
    Blocker blocker =
        Blocker.of(
            ProblemKind.NO_LEADER,
            "No leader: %s hears these electors: %s"
                .formatted(self, heard.isEmpty() ? "none" : GroupNames.list(heard)),
            LostQuorum.advice(cluster, now));
    StoreTrouble trouble = cluster.storeTrouble(now);
    if (trouble != null) {
      Finding cause =
          EtcdProblems.finding(trouble, cluster.self().configuration().cluster().etcd());
      blocker =
          new Blocker(
              "No leader: " + cause.text(), cause.next(), cause.code(), cause.advice().commands());
    } else if (cluster.usesEtcd()) {
      blocker =
          Blocker.of(ProblemKind.NO_LEADER, blocker.text(), ProblemList.leaderless(cluster, now));
    }
    String why =
        "%s hears no leader. Without one no node is promoted, and ".formatted(self)
            + (PhaseTracker.isSuspended(cluster, name, now)
                ? "the master is suspended: it resumes if its lease is renewed within about 30 s."
                : "a master demotes when its lease ends.")
            + " If only this node is cut off, the others may have a master.";
    return new WhyView.Group(name.text(), null, why, List.of(), List.of(blocker), null);
  }

  private WhyView.Group explain(GroupName name, Situation at) {
    GroupState state = at.agreed().group(name);
    Holder holder = state.holder();
    Held.Phase phase = phase(name, at);
    List<WhyView.Node> nodes = nodes(name, at, phase);
    List<Blocker> blockers = new ArrayList<>();
    if (!cluster.isQuorateLeader(at.now())) {
      blockers.add(
          Blocker.of(
              ProblemKind.LEADER_WITHOUT_QUORUM,
              "The leader has no quorum, so it renews and grants no lease",
              LostQuorum.advice(cluster, at.now())));
    }
    SortedSet<GroupName> only = new TreeSet<>(List.of(name));
    problems.masterless(only, at.now()).forEach(p -> blockers.add(blocker(p)));
    problems.ofGroups(only, at.now()).stream()
        .filter(p -> !p.notice())
        .forEach(p -> blockers.add(blocker(p)));
    if (holder == null) {
      Obstacle obstacle = Elector.obstacle(at, name);
      String why =
          obstacle == null
              ? "No master: one is being chosen."
              : "No master: " + English.of(obstacle, id -> cluster.nameOf(id).text()) + ".";

      return new WhyView.Group(name.text(), null, why, nodes, blockers, null);
    }
    String node = cluster.nameOf(holder.node()).text();
    if (at.agreed().maintenance(name) && !at.agreed().spec().groupMaintenance().containsKey(name)) {
      String scope = at.agreed().maintenance() ? "" : " --node " + node;
      blockers.add(
          Blocker.of(
              ProblemKind.GROUP_IN_MAINTENANCE,
              "In maintenance: the group does not fail over",
              "run `koi maintenance off" + scope + "`"));
    }
    pair.againstFencing(cluster.nameOf(holder.node()), at.now())
        .forEach(p -> blockers.add(blocker(p)));
    GroupReplicas replicas = GroupReplicas.of(name, at);
    if (replicas != null) {
      replicas.risks().forEach(risk -> blockers.add(blocker(ReplicaProblems.problem(name, risk))));
    }
    if (nodes.stream().noneMatch(other -> other.eligible() && !other.node().equals(node))) {
      blockers.add(
          Blocker.of(
              ProblemKind.NO_STANDBY,
              "No other node could take over if " + node + " failed",
              "make a standby eligible; the list of nodes says what each one lacks"));
    }
    boolean suspended = PhaseTracker.isSuspended(cluster, name, at.now());
    String summary =
        suspended
            ? "No master: " + node + " is suspended until its lease is renewed."
            : held(name, state, node, phase);
    String master = phase == Held.Phase.PROMOTED ? node : null;
    return new WhyView.Group(name.text(), master, summary, nodes, blockers, null);
  }

  private String held(GroupName name, GroupState state, String node, Held.@Nullable Phase phase) {
    String now =
        switch (phase) {
          case null -> "No master is known; %s was the last, and does not report a valid lease.";
          case GRANTED, PROMOTING -> "No master yet: %s is being promoted.";
          case PROMOTED -> "%s is master.";
          case DEMOTING -> "No master: %s is being demoted.";
          case UNCONFIRMED -> "No master: the demotion of %s is not confirmed.";
        };
    String grant = recorder.grantOf(name, state.epoch());
    return now.formatted(node)
        + (grant == null
            ? " Its grant is older than the events that the leader knows."
            : " The group was " + grant + ".");
  }

  /** Null if there is no holder, or it is silent or does not say that it holds the epoch. */
  private static Held.@Nullable Phase phase(GroupName name, Situation at) {
    GroupState state = at.agreed().group(name);
    Peer peer = state.holder() == null ? null : at.heard().peer(state.holder().incarnation());
    boolean heard =
        peer != null && peer.isFresh(at.now(), Heard.patience(at.settings().heartbeat()));
    GroupReport report = peer != null && heard ? peer.group(name) : null;
    Held held = report == null ? null : report.held();
    if (held == null || !held.epoch().equals(state.epoch())) {
      return null;
    }
    boolean over = state.fencing() || held.isSuspended() || Elector.isLeaseOver(at, name);
    return over && held.phase() == Held.Phase.PROMOTED ? null : held.phase();
  }

  private List<WhyView.Node> nodes(GroupName name, Situation at, Held.@Nullable Phase phase) {
    GroupState state = at.agreed().group(name);
    GroupSpec spec = at.agreed().spec().group(name);
    Candidates candidates = new Candidates(at);
    List<WhyView.Node> nodes = new ArrayList<>();
    for (Peer peer : at.heard().peers().values()) {
      if (FormerNodes.includes(cluster, peer, at.now())) {
        continue;
      }
      String node = peer.card().name().text();
      Fitness fitness = candidates.fitness(peer, name);
      if (state.isHeldBy(peer.id()) && phase != null) {
        boolean master = phase == Held.Phase.PROMOTED;
        String role = master ? "it is the master" : "it holds the lease";
        nodes.add(new WhyView.Node(node, master, role + RankingProblems.against(peer, name)));
      } else if (fitness instanceof Fitness.NoReport
          && !Groups.isStarting(at.agreed(), peer, at.now())) {
        nodes.add(new WhyView.Node(node, false, "it does not have this group"));
      } else {
        String more =
            state.holder() != null && Candidates.mayServe(fitness) ? standby(name, spec, peer) : "";
        String checks = Candidates.mayServe(fitness) ? RankingProblems.against(peer, name) : "";
        String reason =
            English.of(fitness, node, name.text()) + checks + more + progress(peer, name);
        nodes.add(new WhyView.Node(node, Candidates.mayServe(fitness), reason));
      }
    }
    for (NodeName listed : expected(spec)) {
      if (at.heard().named(listed.text()).isEmpty()) {
        String reason = English.of(new Fitness.NotHeard(), listed.text(), name.text());
        nodes.add(new WhyView.Node(listed.text(), false, reason));
      }
    }
    nodes.sort(Comparator.comparing(WhyView.Node::node));
    return nodes;
  }

  /** What its scripts are busy with, such as a clone, in their own words. */
  private static String progress(Peer peer, GroupName name) {
    GroupReport report = peer.group(name);
    return report == null
        ? ""
        : report.problems().stream()
            .filter(problem ->
                problem.is(ProblemKind.SCRIPT_IN_PROGRESS)
                    || problem.is(ProblemKind.BACKUP_RUNNING))
            .map(problem -> "; " + problem.text())
            .collect(Collectors.joining());
  }

  /** The nodes that are known by name even when they were stopped, and so are no peers any more. */
  private SortedSet<NodeName> expected(@Nullable GroupSpec spec) {
    SortedSet<NodeName> names = new TreeSet<>(spec == null ? List.of() : spec.runners());
    ClusterView.StoreMember member = cluster.storeMember();
    if (member == null || member.raft().members().voters().isEmpty()) {
      names.addAll(cluster.self().configuration().cluster().electors());
    } else {
      member.raft().members().voters().forEach(voter -> names.add(voter.name()));
      member.raft().members().learners().forEach(learner -> names.add(learner.name()));
    }
    return names;
  }

  /** Why an eligible node is not the master. */
  private String standby(GroupName name, @Nullable GroupSpec spec, Peer peer) {
    Holder holder = cluster.agreed().group(name).holder();
    Peer master = holder == null ? null : cluster.heard().peer(holder.node());
    int failing = master == null ? 0 : RankingResults.of(master, name).failing().size();
    int penalty = RankingResults.of(peer, name).penalty();
    if (penalty != failing) {
      return "; by the ranking checks it is %s than the master"
          .formatted(penalty < failing ? "better" : "no better");
    }
    int ofHolder =
        spec == null || holder == null
            ? GroupSpec.NOT_PREFERRED
            : spec.rank(cluster.nameOf(holder.node()), cluster.heard().zoneOf(holder.node()));
    if (spec == null || spec.rank(peer.card().name(), peer.card().zone()) >= ofHolder) {
      return "; a working master is not replaced";
    }
    return spec.failback() == null
        ? "; preferred, but failback is off (koi move %s %s moves it)"
            .formatted(name, peer.card().name())
        : "; preferred, so the group returns to it after the failback delay";
  }

  /** The command for the obstacles that status names only within its text; null for the others. */
  private static Blocker blocker(Problem problem) {
    String next =
        problem.is(ProblemKind.GROUP_PAUSED)
            ? "run `" + problem.commands().getFirst() + "`"
            : problem.next();
    return new Blocker(
        (problem.node() == null ? "" : problem.node() + ": ") + problem.text(),
        next,
        problem.code(),
        problem.commands());
  }
}
