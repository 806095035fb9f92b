package dev.koi.node.status;

import dev.koi.core.name.GroupName;
import dev.koi.core.replication.Blocker;

/** What status says about the replication of groups, with the command that helps. */
public final class ReplicaProblems {

  private ReplicaProblems() {}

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
      case Blocker.NoneReady _ ->
          "`koi group show " + group + "` says why it is no candidate" + otherwise;
    };
  }
}
