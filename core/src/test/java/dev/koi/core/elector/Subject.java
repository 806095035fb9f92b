package dev.koi.core.elector;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Pledge;
import dev.koi.core.bully.PromiseBook;
import dev.koi.core.bully.PromiseBook.Verdict;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.Message.ConfirmAsk;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Message.Released;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.Seat;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.message.ServiceState;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.Machine;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** One node of a {@link Court}: an elector with a book, a runner that takes and gives up. */
final class Subject {

  static final Timing FAST = Profile.FAST.lease();

  /** To which all belong who do not say otherwise. */
  static final UUID STORE = new UUID(0, 13);

  private static final ServiceReport WEB =
      new ServiceReport(new ServiceName("web"), ServiceState.STARTED, null, false, null);

  private static final Duration TO_DEMOTE = Duration.ofMillis(30);

  final String name;
  boolean elector = true;
  boolean runner = true;
  boolean heard = true;
  boolean takes = true;
  boolean ready = true;
  boolean renews = true;
  boolean demotes = true;
  boolean refuses;
  boolean stray;
  boolean idle;
  int arming;
  Incarnation run;
  List<NodeId> hears = List.of();
  List<ServiceReport> services = List.of();
  int ratePercent = 100;
  Safeguards guards = new Safeguards(true, null, false);
  String follows = "a";
  Epoch highest = Epoch.NONE;
  HighWater highWater = HighWater.NONE;
  @Nullable Moment failed;
  @Nullable Agreed copy;
  private @Nullable Seat seat;
  private Machine machine;
  private boolean clean = true;
  private boolean delayed;
  private Epoch dead = Epoch.NONE;
  PromiseBook book;

  private final Moment began;
  private @Nullable Epoch held;
  private @Nullable Moment taken;
  private @Nullable Moment answered;
  private @Nullable Moment recalled;
  private @Nullable Moment sent;
  private long pulse;

  Subject(String name, Duration uptime, Moment now) {
    this.name = name;
    this.run = Cast.run(name);
    this.machine = machine(name);
    this.began = now.minus(uptime);
    // It started more than W ago, so it is not mute.
    Moment before = now.minus(Duration.ofSeconds(10));
    this.book = PromiseBook.open(before, Duration.ZERO, new TreeMap<>());
  }

  static Machine machine(String name) {
    return new Machine(Cast.node(name).uuid(), false);
  }

  /** How it is from now on. */
  void is(String how) {
    switch (how) {
      case "runner" -> elector = false;
      case "elector" -> runner = false;
      case "silent", "heard" -> heard = how.equals("heard");
      case "ready", "unready" -> ready = how.equals("ready");
      case "deaf" -> takes = false;
      case "idle", "busy" -> idle = how.equals("idle");
      case "stray", "tame" -> stray = how.equals("stray");
      case "mum" -> renews = false;
      case "stuck" -> demotes = false;
      case "serving" -> services = List.of(WEB);
      default -> throw new IllegalArgumentException("nothing that a node does, or is: " + how);
    }
  }

  void sit(String where) {
    UUID me = Cast.node(name).uuid();
    seat =
        switch (where) {
          case "bully" -> null;
          case "here" -> new Seat(me, STORE, true);
          case "blank" -> new Seat(me, null, false);
          default -> new Seat(me, new UUID(0, 14), true);
        };
  }

  Heartbeat heartbeat(long echo, Moment now) {
    boolean leads = follows.equals(name);
    Claim claim =
        leads ? new Claim.Leading(1, true, 0) : new Claim.Following(Cast.node(follows));
    Card card =
        new Card(
            run,
            new NodeName(name),
            elector,
            runner,
            0,
            "1",
            now.since(began).multipliedBy(ratePercent).dividedBy(100),
            machine,
            highWater, FeatureLevel.INITIAL);
    return new Heartbeat(
        card,
        claim,
        copy,
        book.promises(now),
        mute(now),
        hears,
        ++pulse,
        delayed ? 0 : echo,
        seat);
  }

  List<ServiceProblem> problems = List.of();

  Report report(Moment now) {
    if (!clean) {
      return new Report(pulse, List.of(), guards);
    }
    Held holds =
        held == null ? null : new Held(held, FAST, idle ? Held.Phase.GRANTED : Held.Phase.PROMOTED,
            Held.Continuity.STEADY);
    NodeState state = held != null ? NodeState.MASTER : ready ? NodeState.SLAVE : NodeState.LIVE;
    Duration ago = failed == null ? null : now.since(failed);
    return new Report(
        pulse,
        List.of(
            new GroupReport(
                GroupName.DEFAULT,
                state,
                highest,
                dead,
                holds,
                ready,
                false,
                stray,
                false,
                ago,
                services,
                List.of(),
                problems)),
        guards);
  }

  /** Its daemon begins anew, and what it held is to be cleaned up; after a boot too, but nothing lives. */
  void begins(boolean booted) {
    UUID boot = booted ? new UUID(0, run.boot().getLeastSignificantBits() + 1) : run.boot();
    run = new Incarnation(run.node(), boot, run.start() + 1);
    clean = false;
    heard = true;
    giveUp();
  }

  void cleansUp() {
    clean = true;
    dead = highest;
  }

  /** Its disk is on another machine now. */
  void moves() {
    machine = new Machine(new UUID(1, 0), false);
  }

  void isContained() {
    machine = new Machine(machine.print(), true);
  }

  /** What is heard of it was said before this leader led. */
  void isDelayed(boolean now) {
    delayed = now;
  }

  @Nullable Epoch held() {
    return held;
  }

  void take(Epoch epoch, Moment now) {
    held = epoch;
    highest = highest.max(epoch);
    taken = now;
    answered = null;
    sent = null;
    arming = 0;
  }

  /** Revoked, or by its own clock: unanswered until Lsoft, or from the first on for W. */
  void giveUp() {
    held = null;
    recalled = null;
  }

  void tick(Moment now) {
    boolean lapsed =
        answered == null
            ? taken != null && now.since(taken).compareTo(FAST.electorWait()) > 0
            : now.since(answered).compareTo(FAST.soft()) >= 0;
    if (held != null && lapsed && !isDisarmed()) {
      giveUp();
    }
  }

  /** The leader's word reaches the runner: it takes what it is granted. */
  void told(GroupState state, Moment now) {
    Holder holder = state.holder();
    boolean mine = holder != null && holder.incarnation().equals(run);
    if (mine && held == null && takes && state.epoch().isAfter(highest)) {
      take(state.epoch(), now);
    }
    recalled = mine && state.recall() != null ? (recalled == null ? now : recalled) : null;
  }

  /** The release that it tells now, null if none. */
  @Nullable Released releases(Moment now) {
    boolean done =
        recalled != null
            && demotes
            && now.since(recalled).compareTo(TO_DEMOTE) >= 0;
    if (!done || held == null) {
      return null;
    }
    Released word = new Released(GroupName.DEFAULT, held, run);
    giveUp();
    return word;
  }

  /** Whether its RENEW leaves now. */
  boolean renewsNow(Moment now) {
    boolean due = sent == null || !now.isBefore(sent.plus(FAST.renew()));
    if (held == null || !renews || !due) {
      return false;
    }
    sent = now;
    return true;
  }

  boolean confirms(ConfirmAsk ask, Moment now) {
    if (refuses || !(book.ask(ask, now) instanceof Verdict.Confirmed yes)) {
      return false;
    }
    book = yes.book();
    highest = highest.max(ask.epoch());
    return true;
  }

  void answered(boolean pinned, Moment now) {
    answered = now;
    arming += pinned && !isDisarmed() ? 1 : 0;
  }

  /** Maintenance is over: the deadlines hold again, from now on. */
  void rearm(Moment now) {
    if (isDisarmed()) {
      arming++;
      answered = now;
      sent = null;
    }
  }

  private boolean isDisarmed() {
    return arming % 2 == 1;
  }

  /** What its book would have on disk. */
  SortedMap<GroupName, Pledge> pledges() {
    SortedMap<GroupName, Pledge> pledges = new TreeMap<>();
    Pledge pledge = book.pledge(GroupName.DEFAULT);
    if (pledge != null) {
      pledges.put(GroupName.DEFAULT, pledge);
    }
    return pledges;
  }

  String describe() {
    String hold = held == null ? "" : " holds " + held;
    return name + hold + (answered == null ? ", not answered" : "");
  }

  private Duration mute(Moment now) {
    Duration left = book.muteAt(now);
    return left.isNegative() ? Duration.ZERO : left;
  }
}
