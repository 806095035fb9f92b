package dev.koi.core.elector;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.PendingChanges;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.ServiceName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Whether and when a healthy master hands over to a node on which fewer ranking checks fail. That
 * node must be fit in every respect, so that {@link Placement} chooses it before the old master.
 *
 * @param failing the checks that fail on the master
 * @param to the better node that a grant would choose; null if there is none
 * @param due with {@code to}, when the group moves; without, when the earlier moves are forgotten
 * @param delay what decides {@code due}
 * @param timers as they are to be kept
 */
public record RankingMove(
    List<ServiceName> failing,
    @Nullable NodeId to,
    @Nullable Moment due,
    Delay delay,
    RankingTimers timers) {

  /**
   * How long a group stays on a worse node after an order, and at first after repeated moves. The
   * moves are forgotten when no node has been better than the master for as long.
   */
  public static final Duration PAUSE = Duration.ofMinutes(10);

  private static final Duration MAX_PAUSE = Duration.ofDays(1);
  private static final int MAX_DOUBLINGS = 8;

  /** Enough to try a failover in both directions. */
  private static final int MOVES_WITHOUT_PAUSE = 3;

  /** For the other node's check to run, and its report to arrive. */
  private static final Duration MARGIN = Duration.ofSeconds(1);

  /** Why the group has not moved yet. */
  public enum Delay {
    /** The other node may be about to notice the same fault. */
    CONFIRMING,
    /** An order moved the group to this master although it was worse. */
    ORDERED,
    /** The last moves did not help for long. */
    REPEATED,
  }

  /** For status: null unless checks fail on a master that nothing else moves or holds. */
  public static @Nullable RankingMove of(Situation at, GroupName name) {
    GroupState group = at.agreed().group(name);
    Peer holder = group.holder() == null ? null : at.heard().peer(group.holder().node());
    if (holder == null
        || group.recall() != null
        || group.target() != null
        || group.manual()
        || at.agreed().maintenance(name)
        || at.agreed().spec().drained().contains(holder.id())
        || !isMaster(at, name, holder)) {
      return null;
    }
    RankingMove move = of(at, new Placement(at, new PendingChanges()), name, holder);
    return move.failing.isEmpty() ? null : move;
  }

  static RankingMove of(Situation at, Placement placement, GroupName name, Peer holder) {
    RankingTimers timers = at.leadership().rankingTimers(name);
    RankingResults own = RankingResults.of(holder, name);
    if (!isMaster(at, name, holder)) {
      // A fault from before a disturbance stays confirmed, or repeated ones would prevent the move.
      return own.failing().isEmpty() || timers.betterSince().isEmpty()
          ? calm(own, timers, at.now())
          : new RankingMove(
              own.failing(),
              null,
              null,
              Delay.CONFIRMING,
              timers.watching(timers.betterSince(), null));
    }
    if (own.failing().isEmpty()) {
      // The order accepted the fault that the node had then, and no later one.
      boolean passes = own.penalty() + own.suspect() == 0;
      return calm(own, passes ? timers.withoutOrder() : timers, at.now());
    }
    SortedMap<NodeId, Moment> betterSince = new TreeMap<>();
    NodeId to = null;
    Moment due = null;
    for (Peer peer : placement.rankApartFromData(name)) {
      if (RankingResults.of(peer, name).isBetterThan(own)
          && placement.wouldReplace(name, peer, holder)) {
        Moment since = timers.betterSince().getOrDefault(peer.id(), at.now());
        betterSince.put(peer.id(), since);
        if (to == null) {
          to = peer.id();
          due = since.plus(own.interval()).plus(MARGIN);
        }
      }
    }
    if (due == null) {
      return calm(own, timers, at.now());
    }
    return new RankingMove(
            own.failing(), to, due, Delay.CONFIRMING, timers.watching(betterSince, null))
        .notBefore(endOfPause(timers), Delay.REPEATED)
        .notBefore(timers.ordered() == null ? null : timers.ordered().plus(PAUSE), Delay.ORDERED);
  }

  /** No node is better. */
  private static RankingMove calm(RankingResults own, RankingTimers timers, Moment now) {
    Moment since = timers.calmSince() == null ? now : timers.calmSince();
    Moment forgotten = since.plus(PAUSE);
    boolean remembers = (timers.moves() > 0 || timers.ordered() != null) && now.isBefore(forgotten);
    return new RankingMove(
        own.failing(),
        null,
        remembers ? forgotten : null,
        Delay.CONFIRMING,
        remembers ? timers.watching(new TreeMap<>(), since) : RankingTimers.NONE);
  }

  private static @Nullable Moment endOfPause(RankingTimers timers) {
    int doublings = timers.moves() - MOVES_WITHOUT_PAUSE;
    if (timers.moved() == null || doublings < 0) {
      return null;
    }
    Duration pause = PAUSE.multipliedBy(1L << Math.min(doublings, MAX_DOUBLINGS));
    return timers.moved().plus(pause.compareTo(MAX_PAUSE) < 0 ? pause : MAX_PAUSE);
  }

  private RankingMove notBefore(@Nullable Moment moment, Delay why) {
    return moment != null && due != null && due.isBefore(moment)
        ? new RankingMove(failing, to, moment, why, timers)
        : this;
  }

  /**
   * A promotion is not interrupted, and a silent master's checks say nothing. After a suspension
   * its checks may need longer than those of the others, as a BGP session does.
   */
  private static boolean isMaster(Situation at, GroupName name, Peer holder) {
    GroupReport report = holder.group(name);
    Held held = report == null ? null : report.held();
    return held != null
        && held.phase() == Held.Phase.PROMOTED
        && held.continuity() == Held.Continuity.STEADY
        && holder.isFresh(at.now(), at.settings().patience());
  }

  /** Whether fewer checks fail on another node whose services run, be it a candidate now or not. */
  public static boolean isOutranked(Situation at, GroupName name, NodeId node) {
    Peer peer = at.heard().peer(node);
    if (peer == null) {
      return false;
    }
    RankingResults own = RankingResults.of(peer, name);
    for (Peer other : at.heard().freshReporting(name, at.now(), at.settings().patience())) {
      GroupReport report = other.group(name);
      if (report != null
          && !report.services().isEmpty()
          && RankingResults.of(other, name).penalty() < own.failing().size()) {
        return true;
      }
    }
    return false;
  }
}
