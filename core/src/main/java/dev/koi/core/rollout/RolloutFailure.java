package dev.koi.core.rollout;

import dev.koi.core.drill.DrillResult;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.time.Duration;

/** Why a roll-out stops. */
public sealed interface RolloutFailure {

  /** The node could not check or install its part. */
  record Refused(NodeName node, String why) implements RolloutFailure {}

  /** The node is heard, but does not say what it has to do, or has not returned from a restart. */
  record NoAnswer(NodeName node) implements RolloutFailure {}

  /** A service failed on a node that was changed. */
  record ServiceFailed(NodeName node, GroupName group, String why) implements RolloutFailure {}

  /** A node that was changed did not become healthy. */
  record NotHealthy(NodeName node, GroupName group, Duration within, String why)
      implements RolloutFailure {}

  /** The master would have to move, and no changed node can take the group. */
  record NoSuccessor(NodeName master, GroupName group) implements RolloutFailure {}

  /** The group was moved, and is on a node with the old revision again. */
  record MoveFailed(NodeName master, GroupName group) implements RolloutFailure {}

  /** The master would have to move, and that could not be prepared. */
  record NotPrepared(NodeName master, GroupName group, String why) implements RolloutFailure {}

  /** The group had a master before the change, and gets none now. */
  record NoMaster(GroupName group, Duration within) implements RolloutFailure {}

  /** The change needs all nodes of the group at once. */
  record NodeMissing(NodeName node, GroupName group) implements RolloutFailure {}

  /** An elector would have to restart while another one is not heard. */
  record QuorumAtRisk(NodeName node) implements RolloutFailure {}

  /** The standby that was to be copied anew has become master. */
  record BecameMaster(NodeName node, GroupName group) implements RolloutFailure {}

  /** The group got another master before its restored data was promoted. */
  record RestoreOvertaken(GroupName group) implements RolloutFailure {}

  /** The restored data was promoted, and a node then failed its check. */
  record AfterRestore(NodeName restored, RolloutFailure cause) implements RolloutFailure {}

  /** The node that was to keep a service is no longer the last master of its group. */
  record MasterChanged(GroupName group) implements RolloutFailure {}

  /** The demotion before a conversion could not be prepared. */
  record NotStopped(GroupName group, String why) implements RolloutFailure {}

  /** A conversion was to reuse the master's files, and no standby has all of its data. */
  record NoCurrentStandby(GroupName group) implements RolloutFailure {}

  /** It is certain that the old version counts, and not the converted data. */
  record UpgradeReturned(GroupName group) implements RolloutFailure {}

  /** A step of a drill has shown a fault. */
  record DrillFailed(DrillResult result) implements RolloutFailure {}

  /** A drill cannot go on, and no node is to blame; {@code returns}: it moves the group back. */
  record DrillStopped(String why, boolean returns) implements RolloutFailure {}

  /** For people. */
  default String words() {
    return switch (this) {
      case Refused r -> r.node() + ": " + r.why();
      case DrillFailed d -> d.result().words();
      case DrillStopped d -> d.why();
      case NoAnswer n -> n.node() + " does not answer";
      case ServiceFailed f -> "%s failed on %s: %s".formatted(f.group(), f.node(), f.why());
      case NotHealthy n ->
          "%s is not healthy on %s after %d s: %s"
              .formatted(n.group(), n.node(), n.within().toSeconds(), n.why());
      case NoSuccessor n ->
          "no standby can take %s over from %s; see `koi why %1$s`, or use --in-place"
              .formatted(n.group(), n.master());
      case NoMaster n ->
          "%s has no master after %d s; `koi events` says why"
              .formatted(n.group(), n.within().toSeconds());
      case NodeMissing n ->
          ("this change needs all nodes of group %s at once, and %s is not heard, is in maintenance"
               + " or runs an older koi. Bring it back, or first list the group's `runners` without"
               + " it")
              .formatted(n.group(), n.node());
      case MasterChanged m -> m.group() + " got another master meanwhile; run the command again";
      case NotPrepared n ->
          "%s stays on %s, because %s; try again when that has changed, or use --in-place"
              .formatted(n.group(), n.master(), n.why());
      case NotStopped n ->
          "%s was not stopped, because %s; try again when that has changed"
              .formatted(n.group(), n.why());
      case NoCurrentStandby n ->
          "no standby of " + n.group() + " has received the master's last writes";
      case UpgradeReturned u -> u.group() + " got a master with the old version meanwhile";
      case MoveFailed m -> "%s did not move away from %s".formatted(m.group(), m.master());
      case BecameMaster b ->
          "%s has become the master of %s, and keeps its data".formatted(b.node(), b.group());
      case RestoreOvertaken r ->
          r.group()
              + " got another master meanwhile, with the data from before the restore; run the"
              + " command again";
      case AfterRestore a ->
          "the restored data of %s counts, but %s".formatted(a.restored(), a.cause().words());
      case QuorumAtRisk q ->
          "%s has to restart its daemon's services, and another elector is not heard"
              .formatted(q.node());
    };
  }
}
