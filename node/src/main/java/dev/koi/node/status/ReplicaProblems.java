package dev.koi.node.status;

import dev.koi.config.text.LagAmounts;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.elector.Elector;
import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.reason.ReplicationWords;
import dev.koi.core.replication.Blocker;
import dev.koi.core.replication.Completeness;
import dev.koi.core.replication.Condition;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.Risk;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.StatusView.Problem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What status says about the replication of groups, with the command that helps. */
public final class ReplicaProblems {

  private ReplicaProblems() {}

  /** The text and the next step of a risk. */
  public static Problem problem(GroupName group, Risk risk) {
    return describe(group, risk).inGroup(group);
  }

  private static Problem describe(GroupName group, Risk risk) {
    String restore = "bring a standby back, or wait until it has caught up";
    return switch (risk) {
      case Risk.StandbyUnusable r ->
          Problem.of(
              ProblemKind.REPLICA_UNUSABLE,
              "The replica of " + group + " " + ReplicationWords.of(r.condition()),
              r.node().text(),
              advice(group, r));
      case Risk.WritesBlocked r ->
          Problem.of(
              ProblemKind.WRITES_BLOCKED,
              "Writes to %s wait for standbys: %s of the %s needed are following"
                  .formatted(group, r.following(), r.needed()),
              null,
              r.mayContinue()
                  ? "wait a few seconds; if this lasts, bring a standby back"
                  : "writes wait until a standby is back and has caught up; to accept them with"
                      + " fewer copies, run `koi service set SERVICE without_standbys=continue"
                      + " --cluster`");
      case Risk.NoRemoteStandby r ->
          Problem.of(
              ProblemKind.WRITES_BLOCKED,
              "Writes to %s wait for a standby outside zone %s, because of `other_zone require`"
                  .formatted(group, r.zone()),
              null,
              "writes wait until a standby in another zone is back; to accept them in one zone"
                  + " only, run `koi service set SERVICE other_zone=prefer --cluster`");
      case Risk.Unprotected r ->
          Problem.of(
              ProblemKind.WRITES_UNPROTECTED,
              r.required() == 0
                  ? "Acknowledged writes to %s may be on the master alone, so no failover is possible"
                      .formatted(group)
                  : "Acknowledged writes to %s are on fewer standbys than sync_replicas: %s of %s"
                      .formatted(group, r.required(), r.wanted()),
              null,
              restore);
      case Risk.LagExceeded r ->
          Problem.of(
              ProblemKind.REPLICA_LAG_EXCEEDED,
              "No standby of %s is known to be within max_failover_lag (%s), so no failover is possible"
                  .formatted(group, LagAmounts.format(r.max())),
              null,
              restore);
      case Risk.SlowFailover r ->
          Problem.of(
              ProblemKind.FAILOVER_SLOW,
              "A failover of %s would be slow: every successor (%s) is more than a minute behind"
                  .formatted(group, GroupNames.list(r.standbys())),
              null,
              "wait while the lag in `koi status` falls; otherwise look there for a long query, a"
                  + " slow disk, or a changed table without a primary key");
      case Risk.NoFailover r ->
          Problem.of(
              ProblemKind.REPLICAS_TOO_FEW,
              "A failover of %s would wait for %s: %s of the %s replicas needed are following"
                  .formatted(group, GroupNames.list(r.missing()), r.following(), r.needed()),
              null,
              "do not stop the master until one of them is back or has left the replica set");
    };
  }

  static String forgetting(GroupName group, NodeName node) {
    return "; if it is gone for good, run `koi replica forget " + group + " " + node + "`";
  }

  private static String advice(GroupName group, Risk.StandbyUnusable risk) {
    String forget = forgetting(group, risk.node());
    if (risk.condition() instanceof Condition.NotHeard) {
      return "start the node" + forget;
    }
    if (risk.condition() instanceof Condition.CutOff) {
      return "check the network and the firewalls between the two";
    }
    if (risk.condition() instanceof Condition.NotReplicated) {
      return "add the service there, with `replicated true`" + forget;
    }
    return "wait; if it lasts, see `koi status " + risk.node() + "` and the service's log there";
  }

  /** What an administrator can do about a group that is not granted. */
  public static String advice(GroupName group, Blocker blocker) {
    String flags = GroupNames.option(group) + " --accept-data-loss`";
    String otherwise =
        "; to go on without the writes that are only there, run `koi elect%1$s, which takes the most recent"
                .formatted(flags)
            + " replica, or `koi promote NODE"
            + flags;
    return switch (blocker) {
      case Blocker.Collecting b ->
          "wait; if it lasts, see `koi status%s` and the service's log there"
              .formatted(b.nodes().isEmpty() ? "" : " " + b.nodes().getFirst());
      case Blocker.TooFewAnswers _ -> "bring one of these nodes back with its data" + otherwise;
      case Blocker.LagExceeded _ -> "bring the last master back with its data" + otherwise;
      case Blocker.Restoring _ ->
          "wait while `koi config history` shows the restore. If its node is lost, run `koi"
              + " cancel`. Once it has stopped, run `koi replica restore` again, or give it up with"
              + " `koi promote NODE"
              + flags
              + " for a node that was not restored";
      case Blocker.FirstGrant _ ->
          "start the service on these nodes, or list only the data nodes in the group's `runners`"
              + otherwise;
      case Blocker.Outdated _ ->
          "start every node that is left, choose the most recent one, and run `koi promote NODE"
              + flags;
      case Blocker.Unverified _ ->
          "bring these nodes back with their data"
              + otherwise
              + ". If etcd was not restored, the last master has every write";
      case Blocker.NoneReady _ -> "`koi group show " + group + "` says why it is no candidate";
    };
  }

  /** Why the group's data keeps it from getting a master, and what helps; null if it does not. */
  public static @Nullable String awaitedOrder(ClusterView cluster, GroupName group, Moment now) {
    Situation at = cluster.agreed().group(group).holder() == null ? cluster.situation(now) : null;
    return at != null
            && Elector.obstacle(at, group) instanceof Obstacle.DataAtRisk(Blocker blocker)
            && !(blocker instanceof Blocker.NoneReady)
        ? "%s has no master: %s. Next: %s"
            .formatted(group, ReplicationWords.of(blocker), advice(group, blocker))
        : null;
  }

  /** Says of each replica that has answered what {@code --accept-data-loss} would risk with it. */
  static Problem needsConsent(ClusterView cluster, GroupName group, Blocker blocker, Moment now) {
    StringBuilder text = new StringBuilder(ReplicationWords.of(blocker));
    Situation at = cluster.situation(now);
    GroupReplicas replicas = at == null ? null : GroupReplicas.of(group, at);
    if (replicas != null) {
      for (Replica node : replicas.heard().reports().keySet()) {
        Completeness known =
            Completeness.of(node, replicas.survey(), cluster.agreed().group(group).replicas());
        text.append(known == null ? "" : ". " + node + " " + known.words());
      }
    }
    return Problem.of(ProblemKind.GROUP_NO_MASTER, text.toString(), null, advice(group, blocker));
  }

  /** A node in maintenance runs no script, so waiting for its position does not help. */
  static Problem collecting(ClusterView cluster, GroupName group, Blocker blocker) {
    String waiting = ReplicationWords.of(blocker);
    if (blocker instanceof Blocker.Collecting(List<NodeName> nodes)) {
      for (NodeId id : cluster.agreed().spec().nodeMaintenance().keySet()) {
        NodeName node = cluster.nameOf(id);
        if (nodes.contains(node)) {
          return Problem.of(
              ProblemKind.GROUP_NO_MASTER,
              waiting + "; " + node + " is in maintenance",
              null,
              "run `koi maintenance off --node " + node + "`");
        }
      }
    }
    return Problem.of(ProblemKind.GROUP_NO_MASTER, waiting, null, advice(group, blocker));
  }

  /** Why the first of the replicas that hold all data cannot be master, and what ends that. */
  static Problem noneReady(ClusterView cluster, GroupName group, Blocker.NoneReady blocker) {
    String waiting = ReplicationWords.of(blocker);
    Peer peer =
        blocker.nodes().isEmpty()
            ? null
            : cluster.heard().named(blocker.nodes().getFirst().text()).orElse(null);
    GroupReport report = peer == null ? null : peer.group(group);
    if (peer == null || report == null) {
      return Problem.of(ProblemKind.GROUP_NO_MASTER, waiting, null, advice(group, blocker));
    }
    NodeName node = peer.card().name();
    String but = waiting + "; " + node + " has all the data, but ";
    ClusterSpec spec = cluster.agreed().spec();
    boolean wholeNode = cluster.agreed().wish(peer.id()).stopped();
    if (wholeNode || spec.wish(group, peer.id()).stopped()) {
      String command = "koi start " + node + (wholeNode ? "" : GroupNames.option(group));
      return Problem.of(
          ProblemKind.GROUP_NO_MASTER, but + "is stopped", null, "run `" + command + "`");
    }
    if (spec.drained().contains(peer.id())) {
      return Problem.of(
          ProblemKind.GROUP_NO_MASTER, but + "is drained", null, "run `koi undrain " + node + "`");
    }
    if (peer.card().distant() && report.state() == NodeState.SLAVE) {
      return Problem.of(
          ProblemKind.GROUP_NO_MASTER,
          but + "is a distant copy",
          null,
          "repair a node of the main site, or run `koi promote %s%s`"
              .formatted(node, GroupNames.option(group)));
    }
    if (report.state() == NodeState.FAILED && !report.failures().isEmpty()) {
      return Problem.of(
          ProblemKind.GROUP_NO_MASTER,
          but + "has failed: " + report.failures().getLast().what(),
          null,
          "fix that on %1$s, then run `koi recover %1$s%2$s`"
              .formatted(node, GroupNames.option(group)));
    }
    return Problem.of(
        ProblemKind.GROUP_NO_MASTER, but + "is not ready", null, advice(group, blocker));
  }
}
