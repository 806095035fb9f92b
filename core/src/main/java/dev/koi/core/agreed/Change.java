package dev.koi.core.agreed;

import dev.koi.core.lease.Arming;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.replication.ReplicaSet;
import org.jspecify.annotations.Nullable;

/** A change to what is agreed: proposed by a decision, committed by consensus, then replayed. */
public sealed interface Change {

  /** One that concerns one group. */
  sealed interface OfGroup extends Change {

    GroupName group();
  }

  /**
   * The holder and its epoch change in one step (SAFETY E8).
   *
   * @param replicas the replica set of the new epoch; null unless the group is replicated. Needs level 2
   */
  record Granted(GroupName group, Epoch epoch, Holder holder, @Nullable ReplicaSet replicas)
      implements OfGroup {
  }

  /**
   * The replica set changes within the epoch that is held. Needs level 2. From level 3, the set of a group
   * without a holder can change to {@link ReplicaSet#beforeRestore}.
   *
   * @param replicas null: the group is no longer replicated
   */
  record ReplicasChanged(GroupName group, Epoch epoch, @Nullable ReplicaSet replicas) implements OfGroup {}

  /** A new leader found a runner that holds a lease of the leader before: it keeps its epoch. */
  record Adopted(GroupName group, Epoch epoch, Holder holder) implements OfGroup {}

  /**
   * The holder is down for certain: no wait (SAFETY E6).
   *
   * @param atMillis as {@link Freed#atMillis}
   */
  record Released(
      GroupName group, Epoch epoch, Incarnation incarnation, Proof proof, long atMillis)
      implements OfGroup {
  }

  /** The holder's time is over and it may still be promoted: silence frees nothing any more (SAFETY E4). */
  record Unconfirmed(GroupName group, Epoch epoch, Incarnation incarnation) implements OfGroup {}

  /**
   * The holder is to be fenced (SAFETY E7): its epoch is answered no more, and ends by the agent's success or
   * by other proof.
   */
  record Fencing(GroupName group, Epoch epoch, Incarnation incarnation) implements OfGroup {}

  /**
   * The holder was silent for longer than W: the epoch is answered no more (SAFETY E4).
   *
   * @param ownerLost it may have started a package, and joins {@link GroupState#lostOwners}. Needs level 2
   */
  record Lapsed(GroupName group, Epoch epoch, boolean ownerLost) implements OfGroup {
  }

  /** The holder has started the package, so its {@link GroupState#lostOwners} need no more fencing. */
  record LostOwnersCleared(GroupName group, Epoch epoch) implements OfGroup {}

  /** The holder shall demote and release; it renews until it has. */
  record Recalled(GroupName group, Epoch epoch, Recall why) implements OfGroup {}

  /**
   * What a person wants: manual mode or not, and who is to be master next.
   *
   * @param acceptsLoss see {@link GroupState#acceptsLoss}. Needs level 2
   */
  record Steered(GroupName group, boolean manual, @Nullable NodeId target, boolean acceptsLoss)
      implements OfGroup {
    public Steered(GroupName group, boolean manual, @Nullable NodeId target) {
      this(group, manual, target, false);
    }
  }

  /**
   * Time does not end the epoch any more, or does again (SAFETY M2, M3): what the holder was answered with
   * outlives the leader that answered it.
   */
  record Armed(GroupName group, Epoch epoch, Arming hold) implements OfGroup {}

  /** Maintenance begins or ends (SAFETY M1). */
  record Maintained(boolean on) implements Change {}

  /** No fence agent can be at work on this node any more. */
  record Spared(NodeId node) implements Change {}

  /** What a person wants of one node. */
  record Wished(NodeId node, Wish wish) implements Change {}

  /** A change to the {@link ClusterSpec}. All but the first need level 2. */
  sealed interface OfSpec extends Change {}

  /** The cluster uses a higher {@link FeatureLevel} from now on. */
  record LevelRaised(int level) implements OfSpec {}

  /** A group is added, changed or removed. */
  record GroupDeclared(GroupName group, GroupSpec spec) implements OfSpec {}

  /** What a person wants of one group on one node. */
  record GroupWished(GroupName group, NodeId node, Wish wish) implements OfSpec {}

  /** A node gives up its groups and gets none, or gets them again. */
  record Drained(NodeId node, boolean on) implements OfSpec {}

  /** Maintenance of one group begins or ends; see {@link ClusterSpec#groupMaintenance}. */
  record GroupMaintained(GroupName group, boolean on, long untilMillis) implements OfSpec {}

  /** The cluster's maintenance ends by itself. It follows {@link Maintained}, and needs level 6. */
  record MaintenanceTimed(long untilMillis) implements OfSpec {}

  /** Maintenance of one node, and of the groups that it holds, begins or ends. */
  record NodeMaintained(NodeId node, boolean on, long untilMillis) implements OfSpec {}
}
