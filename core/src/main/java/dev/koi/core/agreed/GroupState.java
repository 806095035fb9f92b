package dev.koi.core.agreed;

import dev.koi.core.lease.Arming;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.replication.ReplicaSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What is agreed about one group.
 *
 * @param epoch the highest epoch ever granted; {@link Epoch#NONE} before the first
 * @param holder who holds {@code epoch}; null when it was released, has lapsed, or none was granted
 * @param recall why the holder shall give the group up, null while it may keep it
 * @param manual no master is elected until someone says so ({@code koi demote} ... {@code koi elect})
 * @param target who shall be the next master ({@code koi promote}), null when the policy decides
 * @param hold whether time can end the epoch (SAFETY M1 to M3). Only where the members of a store agree on
 *     it; under Bully it is the electors' promises that say so
 * @param unconfirmed whether the holder may still be promoted though its time is over: its demotion failed,
 *     or nobody knows. Then only its release or proof that it is down ends the epoch (SAFETY E4, E6)
 * @param freed the latest epochs whose holders went down, oldest first: for people, and for electors that
 *     must not wait for who will never speak again
 * @param fencing whether the holder is being fenced: its epoch is answered no more (SAFETY E7)
 * @param lostOwners of a package: the nodes that lost it without confirming their stop. They stay listed
 *     until a later holder has started it, so that a failed {@code fence} lets no other node skip its own
 * @param replicas null unless the group was last granted with a replicated service
 * @param acceptsLoss the next grant may lose acknowledged writes ({@code --accept-data-loss}). With a
 *     {@code target}, only a grant to that node may
 */
public record GroupState(
    Epoch epoch,
    @Nullable Holder holder,
    @Nullable Recall recall,
    boolean manual,
    @Nullable NodeId target,
    Arming hold,
    boolean unconfirmed,
    List<Freed> freed,
    boolean fencing,
    SortedSet<NodeId> lostOwners,
    @Nullable ReplicaSet replicas,
    boolean acceptsLoss) {

  /** Each heartbeat that carries what is agreed carries these too. */
  private static final int MOST_FREED = 3;

  public static final GroupState FRESH =
      new GroupState(Epoch.NONE, null, null, false, null, Arming.ARMED, false, List.of(), false);

  public GroupState {
    freed = List.copyOf(freed);
    lostOwners =
        lostOwners.isEmpty()
            ? Collections.emptySortedSet()
            : Collections.unmodifiableSortedSet(new TreeSet<>(lostOwners));
  }

  /** The state of a group that is not replicated. */
  public GroupState(
      Epoch epoch,
      @Nullable Holder holder,
      @Nullable Recall recall,
      boolean manual,
      @Nullable NodeId target,
      Arming hold,
      boolean unconfirmed,
      List<Freed> freed,
      boolean fencing,
      SortedSet<NodeId> lostOwners) {
    this(epoch, holder, recall, manual, target, hold, unconfirmed, freed, fencing, lostOwners, null, false);
  }

  /** A state without lost owners. */
  public GroupState(
      Epoch epoch,
      @Nullable Holder holder,
      @Nullable Recall recall,
      boolean manual,
      @Nullable NodeId target,
      Arming hold,
      boolean unconfirmed,
      List<Freed> freed,
      boolean fencing) {
    this(epoch, holder, recall, manual, target, hold, unconfirmed, freed, fencing, new TreeSet<>());
  }

  /** Whether this node must call the package's {@code fence} before {@code start}; never for itself. */
  public boolean needsFenceBy(NodeId node) {
    return lostOwners.size() > (lostOwners.contains(node) ? 1 : 0);
  }

  public boolean isHeldBy(NodeId node) {
    return holder != null && holder.node().equals(node);
  }

  /** Whether this very run holds this very epoch. */
  public boolean isHeldBy(Epoch which, Incarnation incarnation) {
    return holder != null && holder.incarnation().equals(incarnation) && epoch.equals(which);
  }

  GroupState withReplication(@Nullable ReplicaSet set, boolean lossAccepted) {
    return new GroupState(
        epoch, holder, recall, manual, target, hold, unconfirmed, freed, fencing, lostOwners, set,
        lossAccepted);
  }

  GroupState granted(Epoch next, Holder to) {
    return new GroupState(
        next, to, null, manual, target, Arming.ARMED, false, freed, false, lostOwners,
        replicas, acceptsLoss);
  }

  /** A grant that names no resources (of level 1, or adopted) is taken to cover those of this spec. */
  GroupState scoped(GroupSpec spec) {
    if (holder == null || holder.scope() != null) {
      return this;
    }
    Holder named =
        new Holder(
            holder.incarnation(), holder.timing(), holder.machine(), holder.name(), GrantScope.of(spec));
    return new GroupState(
        epoch, named, recall, manual, target, hold, unconfirmed, freed, fencing, lostOwners,
        replicas, acceptsLoss);
  }

  GroupState vacated() {
    return new GroupState(
        epoch, null, null, manual, target, Arming.ARMED, false, freed, false, lostOwners,
        replicas, acceptsLoss);
  }

  /** What a holder that is still there did in good order is no news. */
  GroupState freed(Change.Released by) {
    if (by.proof() instanceof Proof.Demoted) {
      return vacated();
    }
    List<Freed> latest = new ArrayList<>(freed);
    latest.add(new Freed(by.epoch(), by.incarnation(), by.proof(), by.atMillis()));
    int from = Math.max(0, latest.size() - MOST_FREED);
    List<Freed> kept = latest.subList(from, latest.size());
    return new GroupState(
        epoch, null, null, manual, target, Arming.ARMED, false, kept, false, lostOwners,
        replicas, acceptsLoss);
  }

  GroupState recalled(Recall why) {
    return new GroupState(
        epoch, holder, why, manual, target, hold, unconfirmed, freed, fencing, lostOwners,
        replicas, acceptsLoss);
  }

  GroupState steered(boolean nowManual, @Nullable NodeId nowTarget) {
    return new GroupState(
        epoch, holder, recall, nowManual, nowTarget, hold, unconfirmed, freed, fencing, lostOwners,
        replicas, acceptsLoss);
  }

  GroupState armed(Arming next) {
    return new GroupState(
        epoch, holder, recall, manual, target, next, unconfirmed, freed, fencing, lostOwners,
        replicas, acceptsLoss);
  }

  GroupState doubted() {
    return new GroupState(
        epoch, holder, recall, manual, target, hold, true, freed, fencing, lostOwners,
        replicas, acceptsLoss);
  }

  GroupState fenced() {
    return new GroupState(
        epoch, holder, recall, manual, target, hold, unconfirmed, freed, true, lostOwners,
        replicas, acceptsLoss);
  }

  /** Adds the holder to the lost owners. */
  GroupState holderLost() {
    SortedSet<NodeId> lost = new TreeSet<>(lostOwners);
    if (holder != null) {
      lost.add(holder.node());
    }
    return new GroupState(
        epoch, holder, recall, manual, target, hold, unconfirmed, freed, fencing, lost,
        replicas, acceptsLoss);
  }

  GroupState withoutLostOwners() {
    return new GroupState(
        epoch, holder, recall, manual, target, hold, unconfirmed, freed, fencing, new TreeSet<>(),
        replicas, acceptsLoss);
  }
}
