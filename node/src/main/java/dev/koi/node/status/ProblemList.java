package dev.koi.node.status;

import dev.koi.config.Configuration;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.DistantNodes;
import dev.koi.core.elector.Elector;
import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.problem.Severity;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.reason.English;
import dev.koi.core.replication.Blocker;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.status.Groups;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Clock;
import dev.koi.wire.api.StatusView.Problem;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** What a person should look at, with the next step. */
final class ProblemList {

  private final ClusterView cluster;
  private final Clock clock;

  ProblemList(ClusterView cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
  }

  List<Problem> list(List<Finding> own, SortedSet<GroupName> groups, Moment now) {
    List<Problem> problems = new ArrayList<>();
    problems.addAll(new StoreProblems(cluster).list(now));
    problems.addAll(DuplicateProblems.of(cluster, now));
    silent(problems, now);
    unconfirmed(problems, groups, now);
    new ServiceProblems(cluster).list(problems, groups, now);
    String self = cluster.self().settings().name().text();
    own.forEach(finding -> problems.add(Problem.of(self, finding)));
    strangers(problems, self);
    if (cluster.hearsElectorsOnly()) {
      problems.add(
          Problem.of(
              ProblemKind.VIEW_INCOMPLETE,
              "no leader answered, and this runner hears only electors: other runners are not shown",
              self,
              "run `koi status` on an elector"));
    }
    if (!cluster.self().configuration().cluster().hasStore()) {
      promises(problems, now);
      stores(problems, self);
    }
    new ClassProblems(cluster).list(problems, groups, now);
    problems.addAll(GroupProblems.ofNodes(cluster));
    problems.addAll(GroupProblems.of(cluster, groups, now));
    problems.addAll(DifferenceProblems.of(cluster, groups, now));
    problems.addAll(RankingProblems.of(cluster, groups, now));
    problems.addAll(MoveProblems.of(cluster, groups, now));
    return problems;
  }

  /** Only what concerns these groups. */
  List<Problem> ofGroups(SortedSet<GroupName> groups, Moment now) {
    List<Problem> problems = new ArrayList<>();
    unconfirmed(problems, groups, now);
    new ServiceProblems(cluster).list(problems, groups, now);
    GroupProblems.of(cluster, groups, now).forEach(each -> problems.add(each.with(Severity.WARNING)));
    problems.addAll(DifferenceProblems.of(cluster, groups, now));
    problems.addAll(RankingProblems.of(cluster, groups, now));
    problems.addAll(MoveProblems.of(cluster, groups, now));
    return problems;
  }

  /** The missing leader, or the groups without a master. These follow from the other problems. */
  List<Problem> masterless(SortedSet<GroupName> groups, Moment now) {
    List<Problem> problems = new ArrayList<>();
    Situation at = cluster.situation(now);
    if (at == null) {
      if (!cluster.hearsLeader(now) && cluster.foundingWait() == null) {
        problems.add(Problem.of(ProblemKind.NO_LEADER, "no leader is heard", null, leaderless(cluster, now)));
      }
      return problems;
    }
    Map<Problem, List<GroupName>> byCause = new LinkedHashMap<>();
    for (GroupName group : groups) {
      Obstacle obstacle = at.agreed().group(group).holder() == null ? Elector.obstacle(at, group) : null;
      if (obstacle != null) {
        byCause.computeIfAbsent(cause(group, obstacle, now), _ -> new ArrayList<>()).add(group);
      }
    }
    byCause.forEach(
        (cause, names) -> {
          String have = names.size() == 1 ? " has" : " have";
          String text = GroupNames.list(names) + have + " no master: " + cause.text();
          problems.add(GroupNames.about(names, cause, text));
        });
    return problems;
  }

  /** What helps when no leader is heard. */
  static String leaderless(ClusterView cluster, Moment now) {
    if (!cluster.usesEtcd()) {
      return LostQuorum.advice(cluster, now);
    }
    if (!cluster.self().isElector()) {
      return "the store is etcd: `koi status` on an elector says whether it can use it";
    }
    return cluster.storeTrouble(now) == null
        ? "wait: an elector takes the lead in etcd within store.leader_ttl; else check the network to it"
        : "an elector can lead only through etcd: see the problem with etcd";
  }

  /** The command that ends an obstacle which an administrator has made; null for any other. */
  private static @Nullable String resumption(GroupName group, Obstacle obstacle) {
    if (obstacle instanceof Obstacle.Manual) {
      return "koi elect" + GroupNames.option(group);
    }
    if (obstacle instanceof Obstacle.Maintenance) {
      return "koi maintenance off";
    }
    if (obstacle instanceof Obstacle.GroupMaintenance) {
      return "koi maintenance off --group " + group;
    }
    return obstacle instanceof Obstacle.NotRun ? "koi package run " + group : null;
  }

  private Problem cause(GroupName group, Obstacle obstacle, Moment now) {
    Situation at = obstacle instanceof Obstacle.Manual ? cluster.situation(now) : null;
    if (at != null && DistantNodes.takeover(at) != null) {
      return Problem.of(
          ProblemKind.GROUP_NO_MASTER, "the distant site has taken over", null, DistantProblems.advice(at));
    }
    String command = resumption(group, obstacle);
    if (command != null) {
      String text = English.of(obstacle, id -> cluster.nameOf(id).text());
      return Problem.of(ProblemKind.GROUP_PAUSED, text, null, null).advising(List.of(command));
    }
    if (obstacle instanceof Obstacle.NoQuorum) {
      String text = English.of(obstacle, id -> cluster.nameOf(id).text());
      return Problem.of(ProblemKind.GROUP_NO_MASTER, text, null, LostQuorum.advice(cluster, now));
    }
    if (obstacle instanceof Obstacle.DataAtRisk(Blocker blocker)
        && (blocker instanceof Blocker.Outdated || blocker instanceof Blocker.TooFewAnswers)) {
      return ReplicaProblems.needsConsent(cluster, group, blocker, now);
    }
    if (obstacle instanceof Obstacle.CollectingPositions c) {
      return ReplicaProblems.collecting(cluster, group, c.blocker());
    }
    if (obstacle instanceof Obstacle.DataAtRisk(Blocker.NoneReady blocker)) {
      return ReplicaProblems.noneReady(cluster, group, blocker);
    }
    GroupSpec spec = cluster.agreed().spec().group(group);
    if (!(obstacle instanceof Obstacle.NoCandidate) || spec == null) {
      return Problem.of(
          ProblemKind.GROUP_NO_MASTER,
          English.of(obstacle, id -> cluster.nameOf(id).text()), null, next(group, obstacle));
    }
    boolean reported =
        cluster.heard().freshReporting(group, now, cluster.self().patience()).stream()
            .anyMatch(peer -> spec.allows(peer.card().name()));
    if (reported) {
      return Problem.of(
          ProblemKind.GROUP_NO_MASTER, English.of(obstacle, id -> cluster.nameOf(id).text()), null,
          "`koi group show GROUP` says why no node is a candidate");
    }
    return spec.runners().isEmpty()
        ? Problem.of(ProblemKind.GROUP_NO_MASTER, "no runner that is heard has the group", null,
            SettingAdvice.addGroup(
                cluster, group, "add the group to koi.conf on a runner, then run `koi reconfigure` there"))
        : Problem.of(
            ProblemKind.GROUP_NO_MASTER,
            "none of its runners (" + GroupNames.list(spec.runners()) + ") is heard and has the group",
            null,
            "start koinode there, or " + SettingAdvice.correctRunners(cluster, group));
  }

  /** Null: the obstacle itself says it, or it is over by itself. */
  private static @Nullable String next(GroupName group, Obstacle obstacle) {
    return switch (obstacle) {
      case Obstacle.NoCandidate _ ->
          "see the list of candidates; 'koi start NODE' if it was stopped, 'koi recover NODE' if it failed";
      case Obstacle.NoQuorum _ -> null; // see cause
      case Obstacle.AddressInUse _ -> null;
      case Obstacle.AddressNotFree _ -> "wait a few seconds; only a node with ready services sends probes";
      case Obstacle.PromisesStand _ -> "wait a few seconds, then start the electors that are not heard";
      case Obstacle.Manual _, Obstacle.Maintenance _, Obstacle.Settling _, Obstacle.LeaseBefore _ -> null;
      case Obstacle.PromotedElsewhere _, Obstacle.HeldBefore _ -> null;
      case Obstacle.NotDeclared _, Obstacle.GroupMaintenance _, Obstacle.NotRun _ -> null;
      case Obstacle.ResourceInUse r -> "see why with 'koi group show " + r.by() + "'";
      case Obstacle.CollectingPositions c -> ReplicaProblems.advice(group, c.blocker());
      case Obstacle.DataAtRisk d -> ReplicaProblems.advice(group, d.blocker());
      case Obstacle.OtherBackend _ -> "write the same store section on every elector, or stop that one";
      case Obstacle.OtherMode _, Obstacle.OtherStore _ -> null;
    };
  }

  private void silent(List<Problem> problems, Moment now) {
    Map<NodeName, Integer> names = new HashMap<>();
    for (Peer peer : cluster.heard().peers().values()) {
      NodeName name = peer.card().name();
      if (!peer.isFresh(now, cluster.self().patience())) {
        if (!FormerNodes.isHidden(cluster, peer, now)) {
          problems.add(unheard(peer, now));
        }
        continue;
      }
      names.merge(name, 1, Integer::sum);
      if (cluster.isDeaf(peer, now)) {
        problems.add(
            Problem.of(
                ProblemKind.NODE_CANNOT_RECEIVE,
                "it is heard, but receives nothing from " + cluster.self().settings().name(),
                name.text(),
                "check that its firewall and the network let UDP in to node.port"));
      } else if (peer.card().elector() && peer.isMute(now)) {
        problems.add(
            Problem.of(
                ProblemKind.NODE_STARTING,
                "just started: this elector does not count for a lease yet",
                name.text(),
                "wait a few seconds before you stop another elector"));
      }
    }
    names.forEach(
        (name, count) -> {
          if (count > 1) {
            problems.add(
                Problem.of(
                    ProblemKind.NODE_NAME_SHARED, count + " nodes are called " + name, null,
                    "give each its own node.name"));
          }
        });
  }

  private Problem unheard(Peer peer, Moment now) {
    Instant since = clock.wall().minus(now.since(peer.heardAt())).truncatedTo(ChronoUnit.SECONDS);
    String name = peer.card().name().text();
    if (cluster.heard().named(name).filter(other -> !other.id().equals(peer.id())).isPresent()) {
      return Problem.of(ProblemKind.NODE_REPLACED, "an earlier node of this name is not heard", name, null)
          .withSince(since);
    }
    return cluster.isGone(peer.id())
        ? Problem.of(ProblemKind.NODE_DAEMON_EXITED, "its koinode has exited, but its machine is up", name,
            "start koinode there; the log there says why it ended").withSince(since)
        : Problem.of(ProblemKind.NODE_NOT_HEARD, "not heard", name,
            "check its machine, its koinode and the network to it" + forgetting(peer)).withSince(since);
  }

  /** A replica set waits for a silent member until it is told not to. */
  private String forgetting(Peer peer) {
    for (GroupReport report : Groups.reports(peer)) {
      ReplicaSet set = cluster.agreed().group(report.group()).replicas();
      if (set != null
          && cluster.agreed().group(report.group()).holder() != null
          && !set.master().id().equals(peer.id())
          && set.members().contains(GroupReplicas.replica(peer))) {
        return ReplicaProblems.forgetting(report.group(), peer.card().name());
      }
    }
    return "";
  }

  /** What the holder reports itself, {@link ServiceProblems} tells. */
  private void unconfirmed(List<Problem> problems, SortedSet<GroupName> groups, Moment now) {
    groups.forEach(
        name -> {
          GroupState state = cluster.agreed().group(name);
          Holder holder = state.holder();
          if (state.fencing() && holder != null && !outlastsDiskFence(state, holder)) {
            problems.add(fencing(name, holder));
          } else if (state.unconfirmed() && holder != null && !reportsIt(holder, name, now)) {
            String node = cluster.nameOf(holder.node()).text();
            problems.add(
                Problem.of(
                    ProblemKind.DEMOTION_UNCONFIRMED,
                    "holder unconfirmed: " + name + " may still be promoted there, so failover is blocked",
                    node,
                    "start koinode there, or 'koi recover " + node
                        + "' if it runs: the demotion is tried again; else reboot the machine; if it will"
                        + " never come back: " + confirm(node))
                    .inGroup(name).advising(List.of(confirm(node))));
          } else if (holder != null && isWaitedForInVain(name, holder, now)) {
            String node = cluster.nameOf(holder.node()).text();
            problems.add(
                Problem.of(
                    ProblemKind.DEMOTION_UNCONFIRMED,
                    name + " was master there when maintenance started, so failover is blocked",
                    node,
                    "start koinode there; if the machine will never come back: " + confirm(node))
                    .inGroup(name).advising(List.of(confirm(node))));
          }
        });
  }

  /** SAFETY E13: the epoch waits for what would end it without a fence. */
  private boolean outlastsDiskFence(GroupState state, Holder holder) {
    Configuration.Fence fence = cluster.self().configuration().fence();
    return (state.unconfirmed() || state.hold().pinned())
        && fence != null
        && fence.disk(cluster.nameOf(holder.node())) != null;
  }

  private Problem fencing(GroupName group, Holder holder) {
    String node = cluster.nameOf(holder.node()).text();
    String failure = cluster.fenceFailure(group);
    return Problem.of(
        failure == null ? ProblemKind.FENCE_RUNNING : ProblemKind.FENCE_FAILED,
        "it is being fenced; failover of " + group + " waits for the fence agent"
            + (failure == null ? "" : "; the agent failed: " + failure),
        node,
        failure == null
            ? "wait; the leader's log shows the progress"
            : "fix the agent (section fence), which koi retries; or power the machine off and"
                + " run "
                + confirm(node))
        .inGroup(group)
        .advising(failure == null ? List.of() : List.of(confirm(node)));
  }

  private static String confirm(String node) {
    return "koi confirm-dead " + node + " --reason '...'";
  }

  /** Its holder is silent, and silence does not end it (SAFETY M3). */
  private boolean isWaitedForInVain(GroupName name, Holder holder, Moment now) {
    Situation at = cluster.situation(now);
    Peer peer = cluster.heard().peer(holder.incarnation());
    return at != null
        && !cluster.agreed().maintenance(name)
        && (peer == null || !peer.isFresh(now, cluster.self().patience()))
        && !Elector.isEndedByTime(at, name);
  }

  private boolean reportsIt(Holder holder, GroupName name, Moment now) {
    Peer peer = cluster.heard().peer(holder.incarnation());
    GroupReport report = peer == null ? null : peer.group(name);
    return peer != null
        && peer.isFresh(now, cluster.self().patience())
        && report != null
        && report.held() != null
        && report.held().phase() == Held.Phase.UNCONFIRMED;
  }

  /** Everyone hears them, so that one line will do. */
  private void strangers(List<Problem> problems, String self) {
    for (String address : cluster.strangers()) {
      problems.add(
          Problem.of(
              ProblemKind.WRONG_KEY,
              "wrong key from " + address,
              self,
              "give it this cluster's password or key file, or another cluster.id"));
    }
  }

  private void promises(List<Problem> problems, Moment now) {
    int quorum = cluster.self().configuration().cluster().quorum();
    int electors = ElectorCount.view(cluster, now).known();
    if (2 * Math.max(1, quorum) <= electors) {
      problems.add(
          Problem.of(
              ProblemKind.QUORUM_TOO_SMALL,
              "two masters are possible during a network partition: quorum " + quorum + " of "
                  + electors + " electors",
              null,
              "set cluster.quorum to " + (electors / 2 + 1) + " everywhere"));
    }
  }

  /** One forgotten line in one file, and its node is as good as alone. */
  private void stores(List<Problem> problems, String self) {
    List<String> names = new ArrayList<>();
    for (Peer peer : cluster.heard().peers().values()) {
      if (peer.heartbeat().seat() != null) {
        names.add(peer.card().name().text());
      }
    }
    if (!names.isEmpty()) {
      problems.add(
          Problem.of(
              ProblemKind.STORE_SETTINGS_DIFFER,
              "this node keeps no store, and " + String.join(", ", names)
                  + (names.size() == 1 ? " does" : " do") + ": they elect without it",
              self,
              "write cluster.electors there as on the others, and restart it"));
    }
  }
}
