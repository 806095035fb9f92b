package dev.koi.core.elector;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Recall;
import dev.koi.core.etcd.RestoreRules;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.Arming;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.Message;
import dev.koi.core.message.Message.Lease;
import dev.koi.core.message.Message.Released;
import dev.koi.core.message.Message.Renew;
import dev.koi.core.message.Message.Revoked;
import dev.koi.core.message.Message.Unconfirmed;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.time.Moment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Answers RENEW, RELEASED and UNCONFIRMED for every backend (SAFETY E3, E4, E6a). A state machine
 * without clock or I/O: each method takes an input and returns outputs, to be carried out in order.
 *
 * <p>A LEASE takes two inputs. {@link #renew} asks for a quorum round; only {@link #confirmed},
 * after a round that was sent later, answers.
 */
public final class LeaseServer {

  /** Where a quorum records what it has confirmed. */
  public enum Mode {
    /** In a replicated log: a round confirms only the leader. */
    LOG,
    /** In a promise of each elector: a round confirms the holder (SAFETY B1). */
    PROMISES,
  }

  /** What the daemon has to do. */
  public sealed interface Output {

    record Send(NodeId to, Message message) implements Output {}

    /** The holder is alive: W counts from now. */
    record Renewed(GroupName group) implements Output {}

    /** Have a quorum confirm these, in a round that is sent from now on. */
    record Confirm(List<Renewal> renewals) implements Output {}

    /** The holder is being answered. */
    record Answered(GroupName group, boolean contested) implements Output {}

    /** Commit this, unless its group has a pending change: the sender repeats its message. */
    record Propose(Change change, @Nullable ElectorReason reason) implements Output {}

    /** This elector's own promise for the epoch ends. */
    record Freed(Released word) implements Output {}
  }

  /**
   * A RENEW of the granted epoch and holder.
   *
   * @param from the holder, or the elector that passed it on
   * @param maintenance whether its group was in maintenance when it arrived
   */
  public record Renewal(NodeId from, Renew renew, Timing timing, boolean maintenance) {}

  /**
   * A quorum has confirmed a RENEW.
   *
   * @param routes the nodes through which the LEASE goes back
   * @param pinned the electors' promises do not end by time; a log records that itself
   */
  public record Confirmation(Renew renew, Collection<NodeId> routes, boolean pinned) {}

  private final Mode mode;

  /** For each group the highest epoch that this leader no longer answers. */
  private final SortedMap<GroupName, Epoch> closed = new TreeMap<>();

  /** The latest RENEW of each group whose epoch is in no state file yet. */
  private final SortedMap<GroupName, Renewal> deferred = new TreeMap<>();

  private record Kept(Renew renew, Moment until) {}

  /** The latest RENEW of each group that this node got as a follower; see {@link #elected}. */
  private final SortedMap<GroupName, Kept> kept = new TreeMap<>();

  public LeaseServer(Mode mode) {
    this.mode = mode;
  }

  /** RENEWs have arrived. Each is judged alone, so that one group can lapse while others go on. */
  public List<Output> renew(LeaseView view, NodeId from, List<Renew> batch) {
    List<Output> out = new ArrayList<>();
    List<Renewal> accepted = new ArrayList<>();
    for (Renew renew : batch) {
      judge(view, from, renew, accepted, out);
    }
    return withRound(out, accepted);
  }

  private void judge(
      LeaseView view, NodeId from, Renew renew, List<Renewal> accepted, List<Output> out) {
    GroupState state = view.agreed().group(renew.group());
    Holder holder = state.holder();
    if (view.situation() == null) {
      relay(view, from, renew.holder(), renew, out);
      if (mode == Mode.LOG
          && holder != null
          && from.equals(holder.node())
          && state.isHeldBy(renew.epoch(), renew.holder())) {
        kept.put(renew.group(), new Kept(renew, view.now().plus(holder.timing().renew())));
      }
    } else if (holder != null && state.isHeldBy(renew.epoch(), renew.holder())) {
      boolean maintenance = view.agreed().maintenance(renew.group());
      Renewal renewal = new Renewal(from, renew, holder.timing(), maintenance);
      if (isOpen(renew, state)) {
        out.add(new Output.Renewed(renew.group()));
        if (mode == Mode.PROMISES || isRecorded(view, renewal, state, out)) {
          accepted.add(renewal);
        }
      }
    } else if (!renew.epoch().isAfter(state.epoch()) && view.quorate()) {
      Revoked revoked = new Revoked(renew.group(), renew.epoch(), renew.holder(), state.epoch());
      out.add(new Output.Send(from, revoked));
    }
    // A newer epoch than is agreed gets no answer: it is adopted from its report, or it ends.
  }

  private static List<Output> withRound(List<Output> out, List<Renewal> accepted) {
    if (!accepted.isEmpty()) {
      out.add(new Output.Confirm(accepted));
    }
    return out;
  }

  /**
   * This node has begun to lead. It takes the RENEWs of the last interval as if they arrived now,
   * so that no holder has to find the new leader first (SAFETY E3a). An older one is of a holder
   * that may be lost, and would only delay the end of its epoch.
   */
  public List<Output> elected(LeaseView view) {
    List<Output> out = new ArrayList<>();
    List<Renewal> round = new ArrayList<>();
    for (Kept each : kept.values()) {
      if (view.now().isBefore(each.until())) {
        judge(view, each.renew().holder().node(), each.renew(), round, out);
      }
    }
    kept.clear();
    return withRound(out, round);
  }

  /** Rounds have completed, within the term in which they began. */
  public List<Output> confirmed(LeaseView view, List<Confirmation> confirmations) {
    List<Output> out = new ArrayList<>();
    Situation situation = view.situation();
    for (Confirmation confirmation : confirmations) {
      Renew renew = confirmation.renew();
      GroupState state = view.agreed().group(renew.group());
      Holder holder = state.holder();
      if (situation == null
          || holder == null
          || !state.isHeldBy(renew.epoch(), renew.holder())
          || !isOpen(renew, state)) {
        continue;
      }
      boolean contested = Strays.contest(situation, renew);
      boolean pinned = mode == Mode.LOG ? state.hold().pinned() : confirmation.pinned();
      Lease lease =
          new Lease(
              renew.group(),
              renew.epoch(),
              renew.holder(),
              renew.nonce(),
              holder.timing(),
              pinned,
              contested);
      out.add(new Output.Answered(renew.group(), contested));
      confirmation.routes().forEach(route -> out.add(new Output.Send(route, lease)));
    }
    return out;
  }

  /** Whether {@link #retry} has anything to look at. */
  public boolean hasDeferred() {
    return !deferred.isEmpty();
  }

  /** Handles the deferred RENEWs whose epochs have reached a state file. */
  public List<Output> retry(LeaseView view) {
    List<Output> out = new ArrayList<>();
    for (Renewal renewal : List.copyOf(deferred.values())) {
      GroupName group = renewal.renew().group();
      if (isInAStateFile(view, view.agreed().group(group))) {
        deferred.remove(group);
        out.addAll(renew(view, renewal.from(), List.of(renewal.renew())));
      }
    }
    return out;
  }

  /** A holder has given its epoch up. Group, epoch and incarnation are all compared. */
  public List<Output> released(LeaseView view, NodeId from, Released word) {
    List<Output> out = new ArrayList<>();
    boolean believed = ReleaseEvidence.isBelieved(view, word);
    if (believed) {
      out.add(new Output.Freed(word)); // a follower too: it may lead when the next holder asks
    }
    Situation situation = view.situation();
    if (situation == null) {
      // A leader with promises takes a follower's word, so only a believed one is passed on.
      if (believed || mode == Mode.LOG) {
        relay(view, from, word.holder(), word, out);
      }
    } else if (believed
        && view.agreed().group(word.group()).isHeldBy(word.epoch(), word.holder())) {
      Change.Released release = ReleaseEvidence.release(situation, word);
      NodeId node = word.holder().node();
      var reason = new ElectorReason.Released(word.group(), word.epoch(), node, release.proof());
      out.add(new Output.Propose(release, reason));
    }
    return out;
  }

  /** A holder's time is over and it may still be promoted. The same three are compared. */
  public List<Output> unconfirmed(LeaseView view, NodeId from, Unconfirmed word) {
    List<Output> out = new ArrayList<>();
    GroupState state = view.agreed().group(word.group());
    if (view.situation() == null) {
      relay(view, from, word.holder(), word, out);
    } else if (state.isHeldBy(word.epoch(), word.holder()) && !state.unconfirmed()) {
      out.add(
          new Output.Propose(
              new Change.Unconfirmed(word.group(), word.epoch(), word.holder()),
              new ElectorReason.Unconfirmed(word.group(), word.epoch(), word.holder().node())));
    }
    return out;
  }

  /** The end of an epoch is about to be proposed: no answer leaves from now on (SAFETY E4, E7). */
  public void close(GroupName group, Epoch epoch) {
    closed.merge(group, epoch, Epoch::max);
  }

  /** The group's holder has changed. */
  public void drop(GroupName group) {
    deferred.remove(group);
  }

  /** The term is over. */
  public void reset() {
    closed.clear();
    deferred.clear();
  }

  private boolean isOpen(Renew renew, GroupState state) {
    return !state.fencing()
        && renew.epoch().isAfter(closed.getOrDefault(renew.group(), Epoch.NONE));
  }

  /** Whether a later leader would know all that the answer tells the holder. */
  private boolean isRecorded(LeaseView view, Renewal renewal, GroupState state, List<Output> out) {
    Renew renew = renewal.renew();
    if (!isLatestGrant(view, renewal, state, out)) {
      return false;
    }
    Arming hold = state.hold().asked(Arming.of(renew.arming(), renewal.maintenance()));
    if (!hold.equals(state.hold())) {
      // M2, M3: the log first. The holder asks again.
      out.add(new Output.Propose(new Change.Armed(renew.group(), renew.epoch(), hold), null));
      return false;
    }
    if (!isInAStateFile(view, state)) {
      deferred.put(renew.group(), renewal);
      return false;
    }
    return true;
  }

  /** E12: whether a restore of etcd cannot have removed a later grant. */
  private static boolean isLatestGrant(
      LeaseView view, Renewal renewal, GroupState state, List<Output> out) {
    Situation at = view.situation();
    if (at == null || !(at.settings().backing() instanceof Backing.Store store)) {
      return true;
    }
    Renew renew = renewal.renew();
    RestoreRules.Renewal verdict = RestoreRules.judge(store.guard(), renew, view.heard());
    if (verdict == RestoreRules.Renewal.RECALL
        && state.recall() == null
        && !renewal.maintenance()) {
      out.add(
          new Output.Propose(new Change.Recalled(renew.group(), renew.epoch(), Recall.MOVE), null));
    }
    return verdict == RestoreRules.Renewal.ANSWER;
  }

  /**
   * E11: nobody is master under an epoch that would be forgotten with the journals. A new store
   * begins above every epoch in an elector's state file, so any elector's file will do, and a disk
   * that hangs here costs no master. If this node's file cannot be written at all, the others have
   * heard of the epoch too and are about to save it.
   */
  private static boolean isInAStateFile(LeaseView view, GroupState state) {
    HighWater needed = HighWater.of(state);
    if (view.saved() == null || needed.isWithin(view.saved())) {
      return true;
    }
    for (Peer peer : view.heard().electors()) {
      if (needed.isWithin(peer.card().highWater())) {
        return true;
      }
    }
    return false;
  }

  /**
   * E3a: a follower passes on only what the holder itself sent, so no message travels in a loop.
   */
  private static void relay(
      LeaseView view, NodeId from, Incarnation holder, Message message, List<Output> out) {
    if (view.elector() && view.leader() != null && from.equals(holder.node())) {
      out.add(new Output.Send(view.leader(), message));
    }
  }
}
