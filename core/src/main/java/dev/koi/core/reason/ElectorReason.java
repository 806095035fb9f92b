package dev.koi.core.reason;

import dev.koi.core.agreed.Proof;
import dev.koi.core.agreed.Recall;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.ServiceName;
import dev.koi.core.replication.Blocker;
import dev.koi.core.replication.Condition;
import dev.koi.core.replication.PassedOver;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.Survey;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Why a group was given to someone, taken from someone, or left alone. */
public sealed interface ElectorReason extends Reason {

  GroupName group();

  /** It was granted. */
  record Granted(GroupName group, Epoch epoch, NodeId to, Preference because)
      implements ElectorReason {}

  /** A runner holds a lease of the leader before: it keeps it. */
  record Adopted(GroupName group, Epoch epoch, NodeId from) implements ElectorReason {}

  /** The holder is down for certain: it gave the epoch up, or there is other proof. */
  record Released(GroupName group, Epoch epoch, NodeId by, Proof proof) implements ElectorReason {}

  /** The holder's time is over and its demotion is not confirmed: it is waited for. */
  record Unconfirmed(GroupName group, Epoch epoch, NodeId by) implements ElectorReason {}

  /** The holder is to be fenced. */
  record Fencing(GroupName group, Epoch epoch, NodeId holder) implements ElectorReason {}

  /** The holder was silent for longer than W. */
  record Silent(GroupName group, Epoch epoch, NodeId holder, Duration silence, Duration bound)
      implements ElectorReason {}

  /** The runner that was granted it never asked to keep it, so it cannot have begun. */
  record NeverTaken(GroupName group, Epoch epoch, NodeId holder) implements ElectorReason {}

  /** No quorum ever confirmed this grant, so it cannot have begun. */
  record NeverConfirmed(GroupName group, Epoch epoch, NodeId holder) implements ElectorReason {}

  /** The holder is asked to give it up. */
  record Recalled(GroupName group, Epoch epoch, NodeId holder, Recall why, @Nullable NodeId target)
      implements ElectorReason {}

  /** The holder is asked to give it up, to a node whose guards keep their time. */
  record GuardsLate(GroupName group, Epoch epoch, NodeId holder) implements ElectorReason {}

  /** The holder is asked to give it up because of the group's settings, or of a drain. */
  record Relocated(GroupName group, Epoch epoch, NodeId holder, Relocation why) implements ElectorReason {}

  /** The time that {@code koi maintenance on --for} gave the group is over. */
  record MaintenanceExpired(GroupName group) implements ElectorReason {}

  /** The group is removed: manual mode or a move must not apply when it is added again. */
  record OrdersDropped(GroupName group) implements ElectorReason {}

  /** The group enters manual mode, because a distant node has founded a new store (SAFETY C4). */
  record StoreReplaced(GroupName group, NodeId by) implements ElectorReason {}

  /** The node that a person named is master now. */
  record TargetReached(GroupName group, NodeId target) implements ElectorReason {}

  /** The node that a person named cannot be master now. */
  record TargetUnfit(GroupName group, NodeId target, Fitness why) implements ElectorReason {}

  /**
   * A replicated group was granted.
   *
   * @param named whether an administrator named the node; otherwise it is the highest candidate
   * @param answers the final positions on which the choice rests
   * @param lag behind the last known position of an asynchronous master; null if no write can be lost
   */
  record ReplicaGranted(
      GroupName group, ReplicaSet set, boolean named, List<Survey.Entry> answers, @Nullable Long lag,
      @Nullable PassedOver passedOver)
      implements ElectorReason {}

  /** The grant that follows needed {@code --accept-data-loss}. */
  record LossAccepted(GroupName group, Epoch epoch, NodeId to, List<Survey.Entry> answers)
      implements ElectorReason {}

  /** The target of a move cannot take over after the demotion, so the old master is granted again. */
  record MoveUndone(GroupName group, NodeId target, Fitness why, NodeId back) implements ElectorReason {}

  /** The master stays, because a node did not get ready for the move; {@code why} continues its name. */
  record MoveGivenUp(GroupName group, NodeId master, NodeId node, String why) implements ElectorReason {}

  /** The master was lost while a move was being prepared, so the failover ignores that order. */
  record MoveOvertaken(GroupName group, NodeId target) implements ElectorReason {}

  /** The replica set changes. */
  record ReplicasChanged(GroupName group, ReplicaSet before, ReplicaSet after) implements ElectorReason {}

  /** No node has a replicated service in the group any more, so its replica set is dropped. */
  record ReplicationEnded(GroupName group) implements ElectorReason {}

  /** Nobody is granted the group for now. */
  record Waiting(GroupName group, Obstacle obstacle) implements ElectorReason {}

  /** Why a healthy holder must give its group up. */
  sealed interface Relocation {
    /** The group was removed. */
    record Removed() implements Relocation {}

    /** Its type or resources are no longer those of the grant. */
    record ScopeChanged() implements Relocation {}

    /** It has got a replicated service since it was granted. */
    record Replicated() implements Relocation {}

    /** The holder keeps being suspended, and another node was steady. */
    record Unsteady() implements Relocation {}

    /** Writes wait for standbys to which the holder has no path. */
    record CutOff() implements Relocation {}

    /** Its service has not started yet, and the holder has got a group that it keeps apart from. */
    record Apart() implements Relocation {}

    /** The holder is no longer among its runners. */
    record NotARunner() implements Relocation {}

    /** The holder's node is drained, and another candidate exists. */
    record Drained() implements Relocation {}

    /** A node that comes earlier in {@code prefer} has been fit for the failback delay. */
    record Failback(NodeId to, Duration delay) implements Relocation {}

    /** These ranking checks fail on the holder, and fewer on that node. */
    record Outranked(List<ServiceName> failing, NodeId by) implements Relocation {}
  }

  /** Why this runner and no other. */
  enum Preference {
    /** {@code koi promote} named it. */
    NAMED,
    /** Of the runners that could be promoted it has been up the longest. */
    LONGEST_UP,
    /** Of the ready runners it comes first in {@code prefer}. */
    PREFERRED,
    /** Another ready runner holds a group that {@code apart_from} separates from this one. */
    APART,
    /** Of the ready runners it holds the fewest groups. */
    FEWEST_MASTERS,
    /** Of the ready runners it has the fewest ranking checks that fail. */
    FEWEST_FAILING_CHECKS,
    /** Another ready runner has a problem that would keep clients from using it. */
    USABLE,
    /** Another ready runner keeps losing its leader. */
    STEADY,
    /** It failed lately, but nobody else is left. */
    NOBODY_ELSE,
    /** It did not take what it was granted last, or did not begin, but nobody else is left. */
    NOBODY_TAKES,
    /** Its guards are late, and so are those of all others. */
    ALL_LATE,
    /** It was suspended repeatedly as master, but there is no better candidate. */
    ALL_UNSTEADY,
    /** It lacks a service that others have, but nobody else is left. */
    ALL_LACK,
    /** Its demote script cannot be run, but nobody else is left. */
    ALL_CANNOT_DEMOTE,
    /** One of its services differs from the usual one, but nobody else is left. */
    ALL_DIFFER,
  }

  /** Why a runner may or may not be master. */
  sealed interface Fitness {
    /** It may. */
    record Fit() implements Fitness {}

    /** It may if nobody else is left. */
    record FailedLately(Duration ago, Duration forgottenAfter) implements Fitness {}

    /** It did not take what it was granted last, or did not begin; it may if nobody else is left. */
    record NotTaken(Duration ago, Duration forgottenAfter) implements Fitness {}

    /** It may if the guards of all others are late too. */
    record GuardsLate() implements Fitness {}

    /** It kept being suspended as master a short time ago; it may if nobody else is left. */
    record Unsteady() implements Fitness {}

    /** Its service has other settings or scripts than most nodes; it may if nobody else is left. */
    record Differs(ServiceName service) implements Fitness {}

    /** Others have a service of the group that it has not; it may if nobody else is left. */
    record Lacks(ServiceName service) implements Fitness {}

    /** A script that would demote it cannot be run; it may if nobody else is left. */
    record CannotDemote() implements Fitness {}

    /** No lease is safe on it: its clock runs at another rate than the leader's. */
    record ClockApart() implements Fitness {}

    /** Its own file asks for more than this leader grants. */
    record ClassTooWeak(GroupClass offered, GroupClass asked) implements Fitness {}

    /** It cannot promise what a lease of this class needs. */
    record CannotKeep(GroupClass kind) implements Fitness {}

    /** It is no runner. */
    record NoRunner() implements Fitness {}

    /** It is not heard. */
    record NotHeard() implements Fitness {}

    /** It has not said how its services are. */
    record NoReport() implements Fitness {}

    /** Its services are not in a state to be promoted. */
    record NotReady(String state) implements Fitness {}

    /** It still holds an earlier epoch. */
    record StillHolds(Epoch epoch) implements Fitness {}

    /** It may be turned off any moment: a fence agent is at work on it, though it has come back. */
    record BeingFenced() implements Fitness {}

    /** What this leader sent it has not come back within W. */
    record NoEcho() implements Fitness {}

    /** The group's {@code runners} do not list it. */
    record NotListed() implements Fitness {}

    /** The group was stopped there; of a package: it was not run there. */
    record Stopped(boolean isPackage) implements Fitness {}

    /** The data of its replicated service does not allow it. */
    record DataUnfit(Condition condition) implements Fitness {}

    /** The settings of one of its services keep the group from this node. */
    record Excluded(String why) implements Fitness {}

    /** It is a copy for disasters, and no order names it. */
    record Distant() implements Fitness {}

    /** The node is drained. */
    record Drained() implements Fitness {}

    /** The node is in maintenance. */
    record InMaintenance() implements Fitness {}
  }

  /** What stands in the way of a grant. */
  sealed interface Obstacle {
    /** A person said so. */
    record Manual(GroupName group) implements Obstacle {}

    /** Maintenance. */
    record Maintenance() implements Obstacle {}

    /** Fewer electors than the quorum follow this leader. */
    record NoQuorum(int followers, int needed) implements Obstacle {}

    /** It was told to wait after its start, or not every known node has been heard. */
    record Settling(Duration remaining) implements Obstacle {}

    /** Electors that may still be bound by an earlier promise, or by one that they forgot. */
    record PromisesStand(int free, int needed) implements Obstacle {}

    /** The peer does not follow, and probes have not shown that it is no master (SAFETY P10). */
    record AddressNotFree() implements Obstacle {}

    /** The same while another host answers the probes. */
    record AddressInUse() implements Obstacle {}

    /** A lease of the time before this store knew the group may live. */
    record LeaseBefore(Duration remaining) implements Obstacle {}

    /** A runner holds the group by a grant that is not of this store. */
    record HeldBefore(NodeId node, Epoch epoch) implements Obstacle {}

    /** Something of the group is promoted there without an epoch, or may be since maintenance. */
    record PromotedElsewhere(NodeId node) implements Obstacle {}

    /** An elector is heard that belongs to no store and promises by itself. */
    record OtherMode(NodeId node) implements Obstacle {}

    /** An elector is heard whose file names the other store backend. */
    record OtherBackend(NodeId node) implements Obstacle {}

    /** An elector is heard that belongs to another store. */
    record OtherStore(NodeId node, UUID store) implements Obstacle {}

    /** The replicas' final positions are being collected, as before each grant. */
    record CollectingPositions(Blocker.Collecting blocker) implements Obstacle {}

    /** No node that is ready is known to hold every acknowledged write. */
    record DataAtRisk(Blocker blocker) implements Obstacle {}

    static Obstacle of(Blocker blocker) {
      return blocker instanceof Blocker.Collecting collecting
          ? new CollectingPositions(collecting)
          : new DataAtRisk(blocker);
    }

    /** No runner is fit. */
    record NoCandidate() implements Obstacle {}

    /** The group has no replicated settings, or was removed. */
    record NotDeclared() implements Obstacle {}

    /** This one group is in maintenance. */
    record GroupMaintenance(GroupName group) implements Obstacle {}

    /** The package was declared by command, and runs on no node. */
    record NotRun(GroupName group) implements Obstacle {}

    /** One of its resources is in use by another group on that node (SAFETY E10). */
    record ResourceInUse(String resource, GroupName by, NodeId node) implements Obstacle {}
  }
}
