package dev.koi.node.status;

import dev.koi.core.name.GroupName;
import dev.koi.core.reason.ReplicationWords;
import dev.koi.core.replication.Blocker;
import dev.koi.core.replication.Condition;
import dev.koi.core.replication.Risk;
import dev.koi.core.status.Assessment;
import dev.koi.wire.api.StatusView.Problem;
import java.util.ArrayList;
import java.util.List;

/** What status says about the replication of groups, with the command that helps. */
public final class ReplicaProblems {

  private ReplicaProblems() {}

  /** The risks among the causes of a verdict. */
  static List<Problem> of(List<Assessment.Cause> causes) {
    List<Problem> problems = new ArrayList<>();
    for (Assessment.Cause cause : causes) {
      if (cause instanceof Assessment.Cause.ReplicationRisk(GroupName group, Risk risk)) {
        problems.add(problem(group, risk));
      }
    }
    return problems;
  }

  /** The text and the next step of a risk. */
  public static Problem problem(GroupName group, Risk risk) {
    String restore = "bring a standby back, or wait until it has caught up";
    return switch (risk) {
      case Risk.StandbyUnusable r ->
          ProblemList.problem(
              "The replica of " + group + " " + ReplicationWords.of(r.condition()),
              r.node().text(),
              advice(group, r));
      case Risk.WritesBlocked r ->
          ProblemList.problem(
              "Writes to %s wait for standbys: %s of the %s needed are following"
                  .formatted(group, r.following(), r.needed()),
              null,
              restore);
      case Risk.Unprotected r ->
          ProblemList.problem(
              r.required() == 0
                  ? "Acknowledged writes to %s may be on the master alone, so no failover is possible"
                      .formatted(group)
                  : "Acknowledged writes to %s are on fewer standbys than sync_replicas: %s of %s"
                      .formatted(group, r.required(), r.wanted()),
              null,
              restore);
      case Risk.NoFailover r ->
          ProblemList.problem(
              "A failover of %s would wait for %s: %s of the %s replicas needed are following"
                  .formatted(group, GroupNames.list(r.missing()), r.following(), r.needed()),
              null,
              "do not stop the master until one of them is back or has left the replica set");
    };
  }

  private static String advice(GroupName group, Risk.StandbyUnusable risk) {
    String forget =
        "; if it is gone for good, run `koi replica forget " + group + " " + risk.node() + "`";
    if (risk.condition() instanceof Condition.NotHeard) {
      return "start the node" + forget;
    }
    if (risk.condition() instanceof Condition.NotReplicated) {
      return "add the service there, with `replicated true`" + forget;
    }
    return "wait; if it lasts, see `koi status " + risk.node() + "` and the service's log there";
  }

  /** What an administrator can do about a group that is not granted. */
  public static String advice(GroupName group, Blocker blocker) {
    String force = "`koi promote NODE" + GroupNames.option(group) + " --accept-data-loss`";
    String otherwise = "; to go on without the writes that are only there, run " + force;
    return switch (blocker) {
      case Blocker.Collecting _ ->
          "wait; if it lasts, see `koi status NODE` for that node" + otherwise;
      case Blocker.TooFewAnswers _ -> "bring one of these nodes back with its data" + otherwise;
      case Blocker.FirstGrant _ ->
          "start the service on these nodes, or list only the data nodes in the group's `runners`"
              + otherwise;
      case Blocker.Outdated _ -> "start every node, choose the most recent one, and run " + force;
      case Blocker.Unverified _ ->
          "bring these nodes back with their data"
              + otherwise
              + ". If etcd was not restored, the last master has every write";
      case Blocker.NoneReady _ ->
          "`koi group show " + group + "` says why it is no candidate" + otherwise;
    };
  }
}
