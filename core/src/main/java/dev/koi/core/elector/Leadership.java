package dev.koi.core.elector;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Recall;
import dev.koi.core.collect.PersistentMap;
import dev.koi.core.message.Message;
import dev.koi.core.message.Promise;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One term of a leader: since when, and a desk for each held group.
 *
 * @param began when this daemon began
 * @param since when it began to lead; later, when it had too few followers last, if anyone asks
 * @param freed the latest release of each group that this leader committed: its asks tell electors
 * @param pulses when each of its latest heartbeats left, to date an echo
 * @param untaken for each group, nodes that did not take what they were granted last, or did not begin to
 *     promote, and when that ended: whatever they say of themselves, the next grant is better for others
 * @param fitSince see {@link #fitSince(GroupName)}
 * @param timers of the replicated groups
 * @param ranking of the groups whose ranking checks have failed
 * @param moves the planned moves that are being prepared, and the outcomes that are still needed
 */
public record Leadership(
    Moment began,
    Moment since,
    PersistentMap<GroupName, Desk> desks,
    PersistentMap<GroupName, Change.Released> freed,
    PersistentMap<Long, Moment> pulses,
    PersistentMap<GroupName, PersistentMap<NodeId, Moment>> untaken,
    PersistentMap<GroupName, SortedMap<NodeId, Moment>> fitSince,
    PersistentMap<GroupName, ReplicaTimers> timers,
    PersistentMap<GroupName, RankingTimers> ranking,
    PersistentMap<GroupName, Preparation> moves) {

  /**
   * Takes over what is agreed.
   *
   * @param daemonBegan when this daemon did
   * @param confirmed from here every held group counts (SAFETY E5): now, or the latest moment at which a
   *     leader before this one can have answered a holder (E5b)
   */
  public static Leadership begin(
      Agreed agreed, Moment daemonBegan, Moment confirmed, Moment now) {
    SortedMap<GroupName, Desk> desks = new TreeMap<>();
    SortedMap<GroupName, Preparation> moves = new TreeMap<>();
    for (var entry : agreed.groups().entrySet()) {
      Holder holder = entry.getValue().holder();
      if (holder != null) {
        desks.put(entry.getKey(), Desk.inherited(entry.getValue().epoch(), holder.node(), confirmed));
        if (entry.getValue().target() != null && entry.getValue().recall() == null) {
          moves.put(entry.getKey(), Preparation.begin(Preparation.Origin.ORDER, holder.node(), now));
        }
      }
    }
    return new Leadership(
        daemonBegan,
        now,
        PersistentMap.from(desks),
        PersistentMap.empty(),
        PersistentMap.empty(),
        PersistentMap.empty(),
        PersistentMap.empty(),
        PersistentMap.empty(),
        PersistentMap.empty(),
        PersistentMap.from(moves));
  }

  /** Follows a change that this leader committed. */
  public Leadership replay(Change change, Moment now) {
    return switch (change) {
      case Change.Granted g ->
          closed(g.group(), false, now).with(g.group(), Desk.granted(g.epoch(), g.holder().node(), now))
              .withPreparation(g.group(), null);
      case Change.Adopted a ->
          closed(a.group(), false, now).with(a.group(), Desk.inherited(a.epoch(), a.holder().node(), now))
              .withPreparation(a.group(), null);
      case Change.Released r -> {
        Desk over = desks.get(r.group());
        yield new Leadership(
                began, since, desks, freed.with(r.group(), r), pulses, untaken, fitSince, timers, ranking,
                moves)
            .closed(r.group(), over != null && over.idle(), now);
      }
      case Change.Recalled r when r.why() == Recall.IDLE -> {
        Desk desk = desks.get(r.group());
        yield desk == null ? this : with(r.group(), desk.recalledIdle());
      }
      case Change.Steered s when s.target() != null -> {
        Preparation known = moves.get(s.group());
        boolean waived = known != null && known.stage() == Preparation.Stage.WAIVED;
        yield waived ? this : withPreparation(s.group(), null);
      }
      case Change.Steered s -> {
        Desk desk = desks.get(s.group());
        yield desk == null ? this : with(s.group(), desk.afterOrder());
      }
      case Change.Drained d when d.on() -> withoutFailedMovesFrom(d.node());
      case Change.Lapsed l -> {
        Desk over = desks.get(l.group());
        yield closed(l.group(), over != null && over.isUntaken(), now);
      }
      case Change.Unconfirmed _, Change.Fencing _, Change.Recalled _, Change.Armed _ -> this;
      case Change.LostOwnersCleared _, Change.ReplicasChanged _ -> this;
      case Change.Maintained _, Change.Spared _, Change.Wished _, Change.OfSpec _ -> this;
    };
  }

  /** Without the group's desk and timers; {@code missed}: its holder did not take the grant. */
  private Leadership closed(GroupName group, boolean missed, Moment now) {
    Desk over = desks.get(group);
    var next =
        missed && over != null ? untaken.with(group, untaken(group).with(over.holder(), now)) : untaken;
    RankingTimers checks = ranking.get(group);
    return new Leadership(
        began, since, desks.without(group), freed, pulses, next, fitSince.without(group),
        timers.without(group), checks == null ? ranking : ranking.with(group, checks.closed(now)), moves);
  }

  /** The nodes that did not take their last grant of the group, and when it was withdrawn. */
  PersistentMap<NodeId, Moment> untaken(GroupName group) {
    return untaken.getOrDefault(group, PersistentMap.empty());
  }

  /**
   * Since when nodes have been candidates, where a timer depends on it: for the failback of a held
   * group, and before the first grant of a new one.
   */
  SortedMap<NodeId, Moment> fitSince(GroupName group) {
    return fitSince.getOrDefault(group, PersistentMap.empty());
  }

  ReplicaTimers replicaTimers(GroupName group) {
    return timers.getOrDefault(group, ReplicaTimers.NONE);
  }

  RankingTimers rankingTimers(GroupName group) {
    return ranking.getOrDefault(group, RankingTimers.NONE);
  }

  /** Keeps the timers that a decision started or stopped. Call it before its changes are replayed. */
  public Leadership decided(Decision decision) {
    var next = fitSince;
    for (var entry : decision.fitSince().entrySet()) {
      next = next.with(entry.getKey(), entry.getValue());
    }
    var nextTimers = timers;
    for (var entry : decision.replicaTimers().entrySet()) {
      nextTimers = nextTimers.with(entry.getKey(), entry.getValue());
    }
    var nextRanking = ranking;
    for (var entry : decision.rankingTimers().entrySet()) {
      nextRanking = nextRanking.with(entry.getKey(), entry.getValue());
    }
    Leadership all =
        new Leadership(began, since, desks, freed, pulses, untaken, next, nextTimers, nextRanking, moves);
    for (var entry : decision.preparations().entrySet()) {
      all = all.withPreparation(entry.getKey(), entry.getValue().orElse(null));
    }
    return all;
  }

  @Nullable Preparation preparation(GroupName group) {
    return moves.get(group);
  }

  /** A node has answered for its scripts {@code prepare}. */
  public Leadership prepared(NodeId node, Message.PrepareReply reply) {
    Preparation known = moves.get(reply.group());
    return known == null ? this : withPreparation(reply.group(), known.answered(node, reply));
  }

  /** The move that is about to be ordered shall recall the group's holder at once. */
  public Leadership waived(GroupName group, Moment now) {
    Desk desk = desks.get(group);
    if (desk == null) {
      return this;
    }
    Preparation empty = Preparation.begin(Preparation.Origin.ORDER, desk.holder(), now);
    return withPreparation(group, empty.in(Preparation.Stage.WAIVED, now));
  }

  /** A drain that is ordered again does not wait for the next retry. */
  private Leadership withoutFailedMovesFrom(NodeId master) {
    Leadership next = this;
    for (var move : moves.entrySet()) {
      if (move.getValue().stage() == Preparation.Stage.GIVEN_UP && move.getValue().master().equals(master)) {
        next = next.withPreparation(move.getKey(), null);
      }
    }
    return next;
  }

  private Leadership withPreparation(GroupName group, @Nullable Preparation next) {
    return new Leadership(
        began, since, desks, freed, pulses, untaken, fitSince, timers, ranking,
        next == null ? moves.without(group) : moves.with(group, next));
  }

  /** Every holder gets a moment to renew (SAFETY S6). */
  public Leadership withGrace(Predicate<GroupName> applies, Moment now) {
    Leadership next = this;
    for (var desk : desks.entrySet()) {
      if (applies.test(desk.getKey())) {
        next = next.with(desk.getKey(), desk.getValue().withGrace(now));
      }
    }
    return next;
  }

  /** Too few follow now. */
  Leadership countedFrom(Moment now) {
    return new Leadership(began, now, desks, freed, pulses, untaken, fitSince, timers, ranking, moves);
  }

  /** A RENEW of exactly the granted epoch and holder arrived. */
  public Leadership renewed(GroupName group, Moment now) {
    Desk desk = desks.get(group);
    if (desk == null) {
      return this;
    }
    var missed = untaken(group);
    var others =
        missed.containsKey(desk.holder()) ? untaken.with(group, missed.without(desk.holder())) : untaken;
    return new Leadership(
        began, since, desks.with(group, desk.heardRenew(now)), freed, pulses, others, fitSince, timers,
        ranking, moves);
  }

  /**
   * A quorum confirmed the group's holder.
   *
   * @param contested it is told to promote nothing, since something is promoted elsewhere
   */
  public Leadership confirmed(GroupName group, boolean contested, Moment now) {
    Desk desk = desks.get(group);
    boolean known = desk != null && desk.confirmed() && contested == (desk.allowed() == null);
    return desk == null || known ? this : with(group, desk.heardQuorum(contested, now));
  }

  /** A heartbeat of this number leaves now; the numbers rise. */
  public Leadership pulsed(long pulse, Moment now, Duration memory) {
    PersistentMap<Long, Moment> next = pulses;
    for (var sent : pulses.entrySet()) {
      if (now.waitedSince(sent.getValue()).compareTo(memory) <= 0) {
        break;
      }
      next = next.without(sent.getKey());
    }
    return new Leadership(
        began, since, desks, freed, next.with(pulse, now), untaken, fitSince, timers, ranking, moves);
  }

  /** Whether this promise ends as soon as its elector is asked: the ask names the release. */
  boolean frees(@Nullable Promise promise) {
    if (promise == null) {
      return false;
    }
    Change.Released word = freed.get(promise.group());
    return word != null
        && word.epoch().equals(promise.epoch())
        && word.incarnation().equals(promise.holder());
  }

  /** Whether an echo proves a way there and back within {@code within}. */
  boolean isRecent(long echo, Duration within, Moment now) {
    Moment sent = pulses.get(echo);
    return sent != null && now.since(sent).compareTo(within) <= 0;
  }

  public @Nullable Desk desk(GroupName group, GroupState state) {
    Desk desk = desks.get(group);
    return desk != null && desk.epoch().equals(state.epoch()) ? desk : null;
  }

  private Leadership with(GroupName group, Desk desk) {
    return new Leadership(
        began, since, desks.with(group, desk), freed, pulses, untaken, fitSince, timers, ranking, moves);
  }
}
