package dev.koi.core.tenure;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Marks;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.Goal;
import dev.koi.core.lease.RunnerLease;
import dev.koi.core.lease.Suspension;
import dev.koi.core.message.Message;
import dev.koi.core.message.Message.Lease;
import dev.koi.core.message.Message.Released;
import dev.koi.core.message.Message.Renew;
import dev.koi.core.message.Message.Revoked;
import dev.koi.core.message.Message.Unconfirmed;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeId;
import dev.koi.core.tenure.HolderConditions.Cover;
import dev.koi.core.tenure.HolderConditions.Disk;
import dev.koi.core.tenure.HolderConditions.Guards;
import dev.koi.core.tenure.HolderConditions.Intent;
import dev.koi.core.tenure.HolderConditions.Services;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Accepts, renews and releases the lease of one group on one node (SAFETY R1 to R5, R7, M2, M3).
 * Each input returns the next state, which is the same object if nothing changed. The caller
 * persists {@code tenure().marks()}, sends the messages, and drives the services towards {@link
 * #goal}.
 *
 * @param inherited the epoch that an earlier run held and that is not released yet; null if none
 * @param seen the latest epoch that a leader named, and when it was first named
 * @param grantor who granted the epoch that was renewed last; null before the first renewal
 * @param announced when the electors were last told how an epoch ended
 */
public record LeaseHolder(
    Tenure tenure,
    @Nullable Inherited inherited,
    Seen seen,
    @Nullable Grantor grantor,
    Announced announced) {

  /** A leader takes back its own grant after this many missing renewals (SAFETY E4). */
  private static final int MISSED_RENEWALS = 3;

  private static final Duration RELEASE_INTERVAL = Duration.ofMillis(20);

  /**
   * An epoch of an earlier run.
   *
   * @param announceFor how long its release is repeated unless the leader knows of it sooner
   */
  public record Inherited(Released release, Duration announceFor) {}

  /** An epoch and when a leader first named it. */
  public record Seen(Epoch epoch, Moment since) {}

  /**
   * Who granted an epoch.
   *
   * @param store null: electors without a store (Bully)
   */
  public record Grantor(Epoch epoch, @Nullable UUID store) {}

  /** When RELEASED and UNCONFIRMED were last sent; null: not yet. */
  public record Announced(@Nullable Moment released, @Nullable Moment unconfirmed) {}

  /** A message and its recipient. */
  public record Send(NodeId to, Message message) {}

  /** The next state, and what to send in this order. */
  public record Step(LeaseHolder next, List<Send> sends) {}

  /** Begins with what is on disk. */
  public static LeaseHolder begin(Tenure tenure, @Nullable Inherited inherited, Moment now) {
    return new LeaseHolder(
        tenure, inherited, new Seen(Epoch.NONE, now), null, new Announced(null, null));
  }

  /** The lease that is held; null if none. */
  public @Nullable RunnerLease lease() {
    return tenure.lease();
  }

  /** Whether nothing is held, offered, inherited or still being announced. */
  public boolean isFree() {
    return tenure.lease() == null
        && tenure.offer() == null
        && tenure.word() == null
        && inherited == null;
  }

  // Inputs.

  /**
   * The leader's view of the group, which is a hint only (SAFETY E9).
   *
   * @param acceptable whether this node can keep the timing and class of the grant
   */
  public LeaseHolder told(GroupState state, boolean acceptable, HolderConditions at, Moment now) {
    Services services = at.services();
    boolean free =
        at.intent().down() == null
            && services.releasable()
            && services.ready()
            && (inherited == null || !inherited.release().epoch().isAfter(tenure.marks().dead()))
            && at.guards().able()
            && acceptable
            && at.disk() != Disk.FAILED;
    if (at.intent().maintained()) {
      return with(tenure.told(state, free, now));
    }
    LeaseHolder next = with(tenure.rearm(now).told(state, free, now));
    if (!state.epoch().equals(seen.epoch())) {
      next =
          new LeaseHolder(next.tenure, inherited, new Seen(state.epoch(), now), grantor, announced);
    }
    boolean clear = inherited == null && services.releasable() && at.guards().free();
    return clear ? next.declineIfLate(state, now) : next;
  }

  /**
   * A later leader cannot tell a grant that was never taken from a silent holder. It would wait for
   * W, or fence a node that never held anything (SAFETY E7), so such a grant is released
   * explicitly.
   */
  private LeaseHolder declineIfLate(GroupState state, Moment now) {
    Holder holder = state.holder();
    if (holder == null) {
      return this;
    }
    long limit = holder.timing().renew().toNanos() * MISSED_RENEWALS;
    boolean late = state.fencing() || now.since(seen.since()).toNanos() > limit;
    return late ? with(tenure.decline(state)) : this;
  }

  /** How long this answer took; null if it answers no renewal of the epoch that is held. */
  public @Nullable Duration roundTrip(Lease lease, Moment now) {
    RunnerLease held = tenure.lease();
    return held != null && isFor(held, lease) ? held.roundTrip(lease.nonce(), now) : null;
  }

  /** A renewal was answered (SAFETY R2); for maintenance, the deadlines are lifted (M2). */
  public LeaseHolder answered(Lease lease, Moment now) {
    return answered(lease, lease.pinned(), now);
  }

  /** The same, where a suspension may put the maintenance off (SAFETY S1). */
  public LeaseHolder answered(Lease lease, boolean disarms, Moment now) {
    RunnerLease held = tenure.lease();
    if (held == null || !isFor(held, lease)) {
      return this;
    }
    Duration took = held.roundTrip(lease.nonce(), now);
    Tenure answered = tenure.withLease(held.answered(lease.nonce(), lease.contested(), now));
    return with(disarms && took != null && !held.ended() ? answered.disarm() : answered);
  }

  private boolean isFor(RunnerLease held, Lease lease) {
    return lease.holder().equals(tenure.self()) && held.epoch().equals(lease.epoch());
  }

  /** Another epoch is in force (SAFETY R4). */
  public LeaseHolder revoked(Revoked revoked) {
    return with(tenure.revoked(revoked));
  }

  /** These marks are on disk now. */
  public LeaseHolder saved(Marks marks, Moment now) {
    return marks.equals(tenure.durable()) ? this : with(tenure.onDisk(marks, now));
  }

  /**
   * This node has seen the epoch in another role, so no lower one is taken any more (SAFETY R1).
   */
  public LeaseHolder saw(Epoch epoch) {
    return epoch.isAfter(tenure.marks().highest()) ? with(tenure.saw(epoch)) : this;
  }

  /**
   * The daemon did not run for this long: above I, promotion waits for a fresh answer (SAFETY R4).
   */
  public LeaseHolder paused(Duration gap, Moment now) {
    RunnerLease lease = tenure.lease();
    boolean missed = lease != null && gap.compareTo(lease.timing().renew()) > 0;
    return lease != null && missed ? with(tenure.withLease(lease.afterGap(now))) : this;
  }

  /** This node's configuration no longer allows it to hold the group: it demotes in good order. */
  public LeaseHolder resign() {
    return with(tenure.giveUp(GiveUp.UNFIT));
  }

  /** The key {@code standby_of} no longer allows this node to hold the group. */
  public LeaseHolder followStandby() {
    return with(tenure.giveUp(GiveUp.NO_STANDBY_HERE));
  }

  /** Whether the guards have suspended the group, or are due to (SAFETY S3). */
  public boolean isSuspended(Suspension suspension, Moment now) {
    RunnerLease lease = tenure.lease();
    return lease != null
        && (suspension.isActive()
            || (suspension.isPermitted() && lease.stage(now) != RunnerLease.Stage.LIVE));
  }

  /** A suspended group shall not resume, so the guards end it (SAFETY S5). */
  public LeaseHolder abandon() {
    RunnerLease lease = tenure.lease();
    return lease == null || lease.ended()
        ? this
        : with(tenure.withLease(lease.end()).giveUp(GiveUp.LAPSED));
  }

  /** Lets the lease lapse, or gives it up if this node cannot or must not keep it. */
  public LeaseHolder tick(HolderConditions at, Moment now) {
    boolean suspended = isSuspended(at.guards().suspension(), now);
    Tenure next = suspended ? tenure : tenure.tick(now);
    RunnerLease lease = next.lease();
    Tenure.Standing standing = next.standing(now);
    if (lease == null || standing == Tenure.Standing.AT_REST) {
      return with(next);
    }
    Services services = at.services();
    Cover cover = at.guards().cover();
    if (services.unconfirmed() || cover == Cover.ENDED) {
      // The guards cut. No renewal leaves any more, so that time can free the group.
      Tenure ended = lease.ended() ? next : next.withLease(lease.end());
      return with(ended.giveUp(services.unconfirmed() ? GiveUp.UNFIT : GiveUp.LAPSED));
    }
    if (at.intent().down() != null) {
      LeaseHolder stopping = with(next.giveUp(GiveUp.STOPPING));
      return suspended && !lease.mayBegin(now) ? stopping.abandon() : stopping;
    }
    boolean unpromoted = standing == Tenure.Standing.MASTER && !services.anythingPromoted();
    boolean cannotBegin = unpromoted && (!services.ready() || cover == Cover.REFUSED);
    boolean surrendered = lease.epoch().equals(services.surrendered());
    boolean unfit = services.failed() || surrendered || cannotBegin || cover == Cover.LOST;
    return with(unfit ? next.giveUp(GiveUp.UNFIT) : next);
  }

  /**
   * Marks an epoch dead once its demotion is confirmed; it is announced when that is on disk (R5,
   * R7).
   */
  public LeaseHolder release(HolderConditions at, Moment now) {
    boolean demoted = at.services().releasable() && at.guards().free();
    if (!demoted) {
      return this;
    }
    RunnerLease lease = tenure.lease();
    if (lease == null || lease.isDisarmed() || tenure.givingUp() == null) {
      return releaseInherited(now);
    }
    // R1: a node that cannot persist releases nothing, and lets the lease run out instead.
    Tenure next = at.disk() == Disk.PROMPT ? tenure.release() : tenure.withLease(lease.end());
    return with(next.equals(tenure) ? tenure : next).releaseInherited(now);
  }

  private LeaseHolder releaseInherited(Moment now) {
    if (inherited == null) {
      return this;
    }
    Epoch epoch = inherited.release().epoch();
    if (epoch.isAfter(tenure.marks().dead())) {
      return with(tenure.buryEarlierRun());
    }
    if (epoch.isAfter(tenure.durable().dead())) {
      return this;
    }
    Tenure next = tenure.tellForEarlierRun(inherited.release(), inherited.announceFor(), now);
    return new LeaseHolder(next, null, seen, grantor, announced);
  }

  // The services.

  /** Where the services must go now. */
  public Goal goal(HolderConditions at, Moment now) {
    Intent intent = at.intent();
    Guards guards = at.guards();
    RunnerLease lease = tenure.lease();
    Tenure.Standing standing = tenure.standing(now);
    if (guards.takingDown() != null) {
      return new Goal.HandsOff(guards.takingDown());
    }
    if (lease != null && isSuspended(guards.suspension(), now)) {
      return new Goal.Master(lease.epoch(), false, true);
    }
    if (standing == Tenure.Standing.AT_REST || (lease == null && intent.maintained())) {
      return new Goal.Rest("maintenance is on");
    }
    if (intent.awaitsLeader()) {
      return new Goal.Rest("waiting for a leader, because the cluster may be in maintenance");
    }
    if (guards.killingRemains() != null) {
      return new Goal.HandsOff(guards.killingRemains());
    }
    if (lease == null) {
      return unpromoted(intent, null);
    }
    return switch (standing) {
      case CUT -> at.services().anythingPromoted() ? cut(lease, guards) : unpromoted(intent, null);
      case DEMOTE_AT_ONCE -> unpromoted(intent, lease.timing().demoteBound());
      case MASTER ->
          intent.down() == null
              ? new Goal.Master(lease.epoch(), lease.mayBegin(now) && guards.cover() == Cover.ARMED)
              : unpromoted(intent, null);
      case NONE, DEMOTE, AT_REST -> unpromoted(intent, null);
    };
  }

  private static Goal cut(RunnerLease lease, Guards guards) {
    String why = "epoch " + lease.epoch() + " is over";
    return guards.enforcing()
        ? new Goal.HandsOff("the guards take the group down: " + why)
        : new Goal.Cut(why, lease.timing().budget());
  }

  private static Goal unpromoted(Intent intent, @Nullable Duration urgent) {
    if (intent.down() != null) {
      return new Goal.Down(intent.down(), urgent);
    }
    return intent.seenLeader() ? new Goal.Up(urgent) : new Goal.Down("no leader seen yet", urgent);
  }

  // Messages.

  /**
   * When the next renewal is due; null if none is.
   *
   * @param retry the pause after a renewal that is not answered
   */
  public @Nullable Moment renewAt(Duration retry) {
    RunnerLease lease = tenure.lease();
    return lease == null || lease.ended() ? null : lease.renewAt(retry);
  }

  /** Whether the last renewal was answered, so that the next one is a regular one. */
  public boolean isAnswered() {
    RunnerLease lease = tenure.lease();
    return lease != null
        && lease.lastSent() != null
        && !lease.asked().containsValue(lease.lastSent());
  }

  /**
   * Renews now (SAFETY R2). A repetition also goes to the other electors, which pass it on.
   *
   * @param nonce fresh
   * @param leader null if none is known
   * @param electors those that are heard
   */
  public Step renew(long nonce, @Nullable NodeId leader, List<Peer> electors, Moment now) {
    RunnerLease lease = tenure.lease();
    if (lease == null || lease.ended()) {
      return new Step(this, List.of());
    }
    Peer heard = null;
    for (Peer peer : electors) {
      heard = peer.id().equals(leader) ? peer : heard;
    }
    boolean known = grantor != null && grantor.epoch().equals(lease.epoch());
    Grantor by = heard == null || known ? grantor : new Grantor(lease.epoch(), heard.home());
    Renew renew = new Renew(tenure.group(), lease.epoch(), tenure.self(), nonce, lease.arming());
    List<Send> sends = new ArrayList<>(1);
    if (leader != null && (heard == null || granted(by, heard))) {
      sends.add(new Send(leader, renew));
    }
    if (lease.lastSent() != null && !isAnswered()) {
      for (Peer peer : electors) {
        if (!peer.id().equals(leader)
            && !peer.id().equals(tenure.self().node())
            && granted(by, peer)) {
          sends.add(new Send(peer.id(), renew));
        }
      }
    }
    Tenure sent = tenure.withLease(lease.sent(nonce, now));
    return new Step(new LeaseHolder(sent, inherited, seen, by, announced), sends);
  }

  /**
   * An elector of another store knows nothing of the epoch, so either answer would be wrong (E11).
   */
  private static boolean granted(@Nullable Grantor by, Peer elector) {
    return Objects.equals(by == null ? null : by.store(), elector.home());
  }

  /**
   * Repeats RELEASED until the leader knows of it.
   *
   * @param electors all of them: one that is not heard may still hear this node
   * @param stopping whether the daemon is stopping
   */
  public Step announceRelease(List<Peer> electors, boolean stopping, Moment now) {
    Tenure.Word word = tenure.word();
    if (word == null) {
      boolean reset = announced.released() != null;
      return new Step(reset ? with(new Announced(null, announced.unconfirmed())) : this, List.of());
    }
    if (announced.released() != null && now.isBefore(announced.released().plus(RELEASE_INTERVAL))) {
      return new Step(this, List.of());
    }
    Released released =
        stopping ? word.released().by(Released.By.STOPPING_DAEMON) : word.released();
    return new Step(with(new Announced(now, announced.unconfirmed())), toAll(electors, released));
  }

  /**
   * Repeats UNCONFIRMED while something may be promoted past its lease, so that time does not free
   * it (SAFETY E4). The guards say it too, but only at Lcut, and there may be none.
   */
  public Step announceUnconfirmed(
      List<Peer> electors, HolderConditions at, Duration interval, Moment now) {
    RunnerLease lease = tenure.lease();
    Released earlier = unconfirmedInherited(at);
    Unconfirmed message = null;
    if (earlier != null) {
      message = new Unconfirmed(tenure.group(), earlier.epoch(), earlier.holder());
    } else if (at.services().unconfirmed() && lease != null && lease.isNearlyFree(now)) {
      message = new Unconfirmed(tenure.group(), lease.epoch(), tenure.self());
    }
    Moment last = announced.unconfirmed();
    if (message == null
        || electors.isEmpty()
        || (last != null && now.isBefore(last.plus(interval)))) {
      return new Step(this, List.of());
    }
    return new Step(with(new Announced(announced.released(), now)), toAll(electors, message));
  }

  /** The epoch of an earlier run, if it may still be promoted; else null. */
  public @Nullable Released unconfirmedInherited(HolderConditions at) {
    boolean doubtful = at.services().unconfirmed() || at.guards().killingRemains() != null;
    return doubtful && inherited != null ? inherited.release() : null;
  }

  /**
   * The next deadline of the lease or of an announcement; renewals are {@link #renewAt}. Null if
   * none.
   */
  public @Nullable Moment deadline(Moment now) {
    RunnerLease lease = tenure.lease();
    Moment next = lease == null ? null : lease.deadline(now);
    if (tenure.word() == null || announced.released() == null) {
      return next;
    }
    Moment repeat = announced.released().plus(RELEASE_INTERVAL);
    return next == null ? repeat : next.min(repeat);
  }

  private static List<Send> toAll(List<Peer> electors, Message message) {
    return electors.stream().map(peer -> new Send(peer.id(), message)).toList();
  }

  @SuppressWarnings("ReferenceEquality") // callers detect a change by identity
  private LeaseHolder with(Tenure next) {
    return next == tenure ? this : new LeaseHolder(next, inherited, seen, grantor, announced);
  }

  private LeaseHolder with(Announced next) {
    return new LeaseHolder(tenure, inherited, seen, grantor, next);
  }
}
