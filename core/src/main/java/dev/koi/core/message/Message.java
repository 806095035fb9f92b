package dev.koi.core.message;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.collect.Bytes;
import dev.koi.core.lease.Arming;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.replication.Position;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What one node says to another. The sender is known: links seals it into every datagram. */
public sealed interface Message {

  /**
   * I am here. Sent every heartbeat to everyone, and at once when something in it changed.
   *
   * @param agreed an elector's copy of what is agreed; the leader's is the one that counts. Null from
   *     nodes that are no electors. Only a part of it if {@link #carriesExcerpt}
   * @param promises what this elector has confirmed
   * @param mute how long this elector will still confirm nothing, because it just started (B1)
   * @param hears which electors and holders it hears, so that a one-way cut shows
   * @param pulse a number that grows with each heartbeat of this process
   * @param echo the leader's latest pulse that reached this node, 0 if none: proof of a way there and
   *     back (SAFETY E9)
   * @param seat null from nodes that are no electors, and under Bully
   * @param interval zero in a broadcast. Otherwise this is a runner's poll of an elector, or what an elector
   *     sends to such a runner, and the next one follows within this time
   * @param pause how much later than usual the next broadcast may come; see {@link
   *     dev.koi.core.heard.HeartbeatPause}
   */
  record Heartbeat(
      Card card,
      Claim claim,
      @Nullable Agreed agreed,
      List<Promise> promises,
      Duration mute,
      List<NodeId> hears,
      long pulse,
      long echo,
      @Nullable Seat seat,
      Duration interval,
      Duration pause)
      implements Message {

    public Heartbeat {
      promises = List.copyOf(promises);
      hears = List.copyOf(hears);
    }

    /** One that is broadcast. */
    public Heartbeat(
        Card card,
        Claim claim,
        @Nullable Agreed agreed,
        List<Promise> promises,
        Duration mute,
        List<NodeId> hears,
        long pulse,
        long echo,
        @Nullable Seat seat) {
      this(card, claim, agreed, promises, mute, hears, pulse, echo, seat, Duration.ZERO, Duration.ZERO);
    }

    /** The same with another {@link #interval}. */
    public Heartbeat every(Duration next) {
      return new Heartbeat(card, claim, agreed, promises, mute, hears, pulse, echo, seat, next, pause);
    }

    /** The same, once the wait after its start is over. */
    public Heartbeat unmuted() {
      return new Heartbeat(
          card, claim, agreed, promises, Duration.ZERO, hears, pulse, echo, seat, interval, pause);
    }

    /** The silence that it announces, beyond that between two regular broadcasts. */
    public Duration silence() {
      return interval.plus(pause);
    }

    /** Whether it is a runner's poll, which the elector answers. */
    public boolean isPoll() {
      return interval.isPositive() && !card.elector();
    }

    /** Whether {@link #agreed} is only an {@link dev.koi.core.agreed.Excerpt} of the sender's state. */
    public boolean carriesExcerpt() {
      return seat != null && agreed != null && agreed.level() >= FeatureLevel.GROUPS;
    }

    /** Whether only time has passed since an earlier one: ages, uptimes and pulses grow by themselves. */
    public boolean saysTheSameAs(Heartbeat earlier) {
      return card.incarnation().equals(earlier.card.incarnation())
          && card.highWater().equals(earlier.card.highWater())
          && Objects.equals(card.zone(), earlier.card.zone())
          && claim.equals(earlier.claim)
          && Objects.equals(revision(), earlier.revision())
          && hears.equals(earlier.hears)
          && Objects.equals(seat, earlier.seat)
          && promisesTheSameAs(earlier)
          && mute.isPositive() == earlier.mute.isPositive();
    }

    /** What is left to say of this one to those who have {@code base}, which says the same. */
    public Pulse since(Heartbeat base) {
      List<Duration> ages = new ArrayList<>(promises.size());
      promises.forEach(promise -> ages.add(promise.age()));
      long start = card.incarnation().start();
      return new Pulse(start, base.pulse, pulse, echo, mute, card.uptime(), ages, interval, pause, List.of());
    }

    /** The heartbeat that a pulse stands for; null if it does not repeat this one. */
    public @Nullable Heartbeat repeatedBy(Pulse later) {
      boolean mine = later.base == pulse && later.start == card.incarnation().start();
      if (!mine || later.ages.size() != promises.size()) {
        return null;
      }
      List<Promise> aged = new ArrayList<>(promises.size());
      for (int i = 0; i < promises.size(); i++) {
        aged.add(promises.get(i).aged(later.ages.get(i)));
      }
      Card older = card.at(later.uptime);
      return new Heartbeat(
          older, claim, agreed, aged, later.mute, hears, later.pulse, later.echo, seat, later.interval,
          later.pause);
    }

    private boolean promisesTheSameAs(Heartbeat earlier) {
      boolean same = promises.size() == earlier.promises.size();
      for (int i = 0; same && i < promises.size(); i++) {
        same = promises.get(i).isTheSameAs(earlier.promises.get(i));
      }
      return same;
    }

    private @Nullable Long revision() {
      return agreed == null ? null : agreed.revision();
    }
  }

  /**
   * I am here, and all is as in my heartbeat {@code base}, but for what grows by itself. Nothing that
   * grows is left to the receiver to reckon: least of all the age of a promise, which begins anew when
   * the elector confirms again (SAFETY E5b).
   *
   * @param start of the incarnation that speaks
   * @param base the pulse of the heartbeat that is repeated
   * @param pulse of the heartbeat that this one stands for
   * @param ages of the promises of {@code base}, in their order
   * @param interval see {@link Heartbeat#interval}
   * @param letters that were sent at the same moment, and share its datagram; each names its receiver
   */
  record Pulse(
      long start,
      long base,
      long pulse,
      long echo,
      Duration mute,
      Duration uptime,
      List<Duration> ages,
      Duration interval,
      Duration pause,
      List<Letter> letters)
      implements Message {

    public Pulse {
      ages = List.copyOf(ages);
      letters = List.copyOf(letters);
    }

    /** The same with these {@link #letters}. */
    public Pulse carrying(List<Letter> others) {
      return new Pulse(start, base, pulse, echo, mute, uptime, ages, interval, pause, others);
    }
  }

  /** Your heartbeat of this pulse did not reach me: say the whole again. */
  record Unheard(long base) implements Message {}

  /**
   * How my services are: to every elector, when it changes and until seen.
   *
   * @param guards how those beside me are
   */
  record Report(long sequence, List<GroupReport> groups, Safeguards guards, NodeHealth health)
      implements Message {

    public Report {
      groups = IndexedReports.of(groups);
    }

    /** What it says about a group, null if nothing. */
    public @Nullable GroupReport group(GroupName name) {
      return IndexedReports.of(groups).find(name);
    }

    /** Of a node without problems of its own. */
    public Report(long sequence, List<GroupReport> groups, Safeguards guards) {
      this(sequence, groups, guards, NodeHealth.NONE);
    }

    /** Whether all that anybody decides by is as it was before; null: nothing was. */
    public boolean decidesLike(@Nullable Report before) {
      if (before == null
          || !guards.equals(before.guards)
          || !health.decidesLike(before.health)
          || groups.size() != before.groups.size()) {
        return false;
      }
      for (int i = 0; i < groups.size(); i++) {
        if (!groups.get(i).decidesLike(before.groups.get(i))) {
          return false;
        }
      }
      return true;
    }
  }

  /** What no decision about a lease depends on. */
  sealed interface Auxiliary extends Message permits ConnectionSync {}

  /** State and reports as deltas, from level 2 on. */
  sealed interface Sync extends Message permits StateSync, ReportSync {}

  /** I have your report of this number; {@link #NONE}: I hear you, and have none, or have lost it. */
  record ReportSeen(long sequence) implements Message {
    public static final ReportSeen NONE = new ReportSeen(0);
  }

  /**
   * What happened at me: to every elector, at once and until seen.
   *
   * @param start of the incarnation that speaks
   * @param first number of the first of them; the others follow without a gap
   */
  record News(long start, long first, List<Item> items) implements Message {

    public News {
      items = List.copyOf(items);
    }

    /** Something, and how long ago it happened. */
    public record Item(Duration age, Happening happening) {}
  }

  /** Of what that run of yours told I know all up to this number. */
  record NewsSeen(long start, long last) implements Message {}

  /**
   * An elector asks another for the failovers that it lacks, in the order of their ids.
   *
   * @param after the last id of the previous reply; empty at first
   * @param known the digests of the entries that it has
   */
  record HistoryRequest(String after, List<Long> known) implements Message {

    public HistoryRequest {
      known = List.copyOf(known);
    }
  }

  /** The next entries behind {@code after}; none if there are no more. */
  record HistoryReply(String after, List<Failover> entries) implements Message {

    public HistoryReply {
      entries = List.copyOf(entries);
    }
  }

  /**
   * The holder asks to keep its lease (SAFETY R2). Every one has a fresh nonce.
   *
   * @param arming the holder's {@link dev.koi.core.lease.Arming} number
   */
  record Renew(GroupName group, Epoch epoch, Incarnation holder, long nonce, int arming)
      implements Message {}

  /**
   * The answer: a quorum confirmed you in a round sent after your RENEW arrived (SAFETY E3).
   *
   * @param pinned it confirmed you for maintenance: your epoch does not end by time (SAFETY M2)
   * @param contested another node may have something of the group promoted without an epoch: promote nothing
   *     because of this answer, and leave what is promoted (SAFETY M4)
   */
  record Lease(
      GroupName group,
      Epoch epoch,
      Incarnation holder,
      long nonce,
      Timing timing,
      boolean pinned,
      boolean contested)
      implements Message {}

  /** RENEWs of several groups of one holder. Each is judged and answered by itself. */
  record RenewalBatch(List<Renew> entries) implements Message {

    public RenewalBatch {
      entries = List.copyOf(entries);
      requireOneHolder(entries.stream().map(Renew::holder).toList());
    }

    public Incarnation holder() {
      return entries.getFirst().holder();
    }
  }

  /** LEASEs for several groups of one holder. */
  record LeaseBatch(List<Lease> entries) implements Message {

    public LeaseBatch {
      entries = List.copyOf(entries);
      requireOneHolder(entries.stream().map(Lease::holder).toList());
    }

    public Incarnation holder() {
      return entries.getFirst().holder();
    }
  }

  private static void requireOneHolder(List<Incarnation> holders) {
    if (holders.isEmpty() || !holders.stream().allMatch(holders.getFirst()::equals)) {
      throw new IllegalArgumentException("a batch has entries, all of one holder");
    }
  }

  /** The epoch of your RENEW is over; {@code current} is the highest (SAFETY E3a). */
  record Revoked(GroupName group, Epoch epoch, Incarnation holder, Epoch current)
      implements Message {}

  /**
   * What a daemon seals in advance, for its guard to say when it is gone (SAFETY G4, G5). Each is true for
   * ever once it is true: so it may come at any time, twice, and out of order.
   */
  sealed interface InAdvance extends Message {

    /** The run of the daemon that sealed it. */
    Incarnation holder();
  }

  /** What became of an epoch: all three are compared with what is agreed (SAFETY E6a). */
  sealed interface OfEpoch extends InAdvance {

    GroupName group();

    Epoch epoch();
  }

  /** The holder has demoted, confirmed, and will never take this epoch again (SAFETY R5). */
  record Released(GroupName group, Epoch epoch, Incarnation holder, By by) implements OfEpoch {

    /** Who has demoted it. For people: it frees the group all the same. */
    public enum By {
      DAEMON,
      STOPPING_DAEMON,
      GUARDS,
    }

    public Released(GroupName group, Epoch epoch, Incarnation holder) {
      this(group, epoch, holder, By.DAEMON);
    }

    public Released by(By another) {
      return new Released(group, epoch, holder, another);
    }
  }

  /**
   * The holder's time is over and its demotion is not confirmed: it may still be promoted, whatever the
   * clock says (SAFETY E4, G5). True until the same epoch is released.
   */
  record Unconfirmed(GroupName group, Epoch epoch, Incarnation holder) implements OfEpoch {}

  /**
   * The daemon of this run is gone (SAFETY G4): it leads no more, and nothing it said binds anyone to
   * wait for it. It says nothing about what the daemon held, which its guards may still be demoting.
   */
  record Gone(Incarnation holder) implements InAdvance {}

  /**
   * The leader asks an elector to confirm a holder (SAFETY B1).
   *
   * @param freed the latest epoch that the leader knows to be released, {@link Epoch#NONE} if none
   * @param freedFrom who released it, null if none
   * @param hold what the promise is to be worth
   */
  record ConfirmAsk(
      long round,
      GroupName group,
      Epoch epoch,
      Incarnation holder,
      Timing timing,
      Epoch freed,
      @Nullable Incarnation freedFrom,
      Arming hold)
      implements Message {}

  /**
   * The elector's answer: yes, or no because of a promise that stands, null if it is still mute.
   *
   * @param pinned the promise does not end by time, whatever was asked for
   */
  record ConfirmReply(
      long round,
      GroupName group,
      Epoch epoch,
      boolean confirmed,
      boolean pinned,
      @Nullable Promise standing)
      implements Message {}

  /** A request that this node cannot answer by itself, in the JSON of the local socket. */
  record Ask(long id, String request) implements Message {}

  /** Level 2: these groups are to be agreed. It is repeated until the leader answers. */
  record Declare(long id, Declarations declarations) implements Message {}

  /**
   * The leader's answer to {@link Declare}, once its changes are agreed.
   *
   * @param notes what changed
   * @param errors why groups were refused
   */
  record Declared(long id, List<String> notes, List<String> errors) implements Message {

    public Declared {
      notes = List.copyOf(notes);
      errors = List.copyOf(errors);
    }
  }

  /** A standby that has lost data asks the master of an epoch for a fresh position of its replica. */
  record PositionRequest(GroupName group, Epoch epoch, long nonce) implements Message {}

  /** The master's position, read after the request of this nonce arrived. */
  record PositionReply(GroupName group, long nonce, Position position) implements Message {}

  /**
   * Asks a node to run {@code prepare} for the end of an epoch, as its master or as a successor. The node
   * goes on for as long as this is repeated.
   *
   * @param attempt tells one move from the next, which needs a new answer
   */
  record PrepareRequest(GroupName group, Epoch epoch, long attempt) implements Message {}

  /** The latest answer of scripts that began after the first request of this attempt. */
  record PrepareReply(GroupName group, long attempt, PrepareAnswer answer) implements Message {}

  /** The answer to {@link Ask}. Repeated asks of one id are one request. */
  record Answer(long id, String response) implements Message {}

  /**
   * Of the consensus, between its members.
   *
   * @param envelope as {@code wire.raft} writes it: who is no member need not read it
   */
  record Letter(Bytes envelope) implements Message {}

  /**
   * I stop now, on purpose.
   *
   * @param successor who shall lead instead at once, null if I did not lead
   */
  record Farewell(@Nullable NodeId successor) implements Message {}
}
