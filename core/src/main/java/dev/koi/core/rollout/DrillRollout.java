package dev.koi.core.rollout;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Proof;
import dev.koi.core.drill.Drill;
import dev.koi.core.drill.DrillProgress;
import dev.koi.core.drill.DrillResult;
import dev.koi.core.drill.DrillStep;
import dev.koi.core.elector.Preparation;
import dev.koi.core.elector.PrepareRules;
import dev.koi.core.elector.PromotionReturn;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.service.DrillFault;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides the next step of a {@link Drill}. It changes the master only by the ordinary order to
 * move, never with consent to a loss, so the safety rules hold unchanged. A master that is to crash
 * or fall silent does so when it sees its recall.
 */
final class DrillRollout {

  /** After a fault, another standby may have more data. The last attempt is a planned move. */
  private static final int MAX_ATTEMPTS = 4;

  /** A master that has just failed still looks promoted for less than this. */
  private static final Duration STEADY = Duration.ofSeconds(2);

  private static final int MAX_MOVES_BACK = 2;

  /** If the move back has not begun by then, the master's probe is asked again. */
  private static final Duration ANSWER_HOLDS = Duration.ofSeconds(2);

  private final RolloutTurn turn;
  private final RolloutRecord record;
  private final HealthChecks health;
  private final Operation operation;
  private final Drill drill;
  private final GroupName group;
  private final GroupState state;
  private final DrillAdmission cluster;

  DrillRollout(RolloutTurn turn, RolloutRecord record, HealthChecks health) {
    this.turn = turn;
    this.record = record;
    this.health = health;
    this.operation = Objects.requireNonNull(turn.target.operation());
    this.drill = Objects.requireNonNull(operation.drill());
    this.group = Objects.requireNonNull(operation.group());
    this.state = turn.at.agreed().group(group);
    this.cluster = new DrillAdmission(turn.at, group);
  }

  /** Returns whether all is done. */
  boolean advance() {
    if (drill.stage() == Drill.Stage.BACK) {
      return isBack();
    }
    if (isOverruled()) {
      return false;
    }
    switch (drill.stage()) {
      case SETUP -> setUp();
      case NEXT -> {
        return next();
      }
      case INSPECT -> inspect(leg());
      case FAILOVER -> failOver(leg());
      case VERIFY -> verify(leg());
      case RECOVER -> recover(leg());
      case CONFIRM -> {
        if (part(leg().from()) != null) {
          store(drill.in(Drill.Stage.NEXT));
        }
      }
      case RESTORE -> restore(Objects.requireNonNull(drill.restorer()));
      case BACK -> {}
    }
    return false;
  }

  private Drill.Leg leg() {
    return Objects.requireNonNull(drill.leg());
  }

  /** An administrator's order or a real failover has priority, and the drill does not undo it. */
  private boolean isOverruled() {
    if (drill.home() == null || drill.stage() == Drill.Stage.RESTORE) {
      return false;
    }
    if (state.manual() || turn.at.agreed().maintenance(group)) {
      stop(group + " was put into manual mode or maintenance", false);
      return true;
    }
    if (drill.stage() == Drill.Stage.FAILOVER
        || (state.epoch().equals(drill.epoch()) && state.holder() != null)) {
      return false;
    }
    Drill.Leg leg = drill.leg();
    boolean onTrial =
        leg != null && drill.stage() != Drill.Stage.NEXT && drill.stage() != Drill.Stage.INSPECT;
    String failure = onTrial ? failureSince(leg().to(), leg().beganMillis()) : null;
    if (failure != null) {
      fail(leg().to(), DrillStep.PROMOTE, failure);
    } else if (record.hasWaited("cause", STEADY, turn.at.now())) { // its report may be on the way
      stop(group + " has changed its master meanwhile", false);
    }
    return true;
  }

  private void setUp() {
    NodeName home = drill.home();
    if (home == null || part(home) != null) {
      store(drill.in(Drill.Stage.NEXT));
    }
  }

  /** Returns whether nothing is left. */
  private boolean next() {
    NodeName home = drill.home();
    boolean away = drill.leg() != null && !leg().to().equals(home);
    Drill.Schedule schedule = drill.schedule();
    boolean more = !drill.standbys().isEmpty() || drill.restorer() != null;
    if (schedule != null && drill.masterBeforeNextLeg() != null && awaitsWork(schedule)) {
      return false;
    }
    if (more && schedule != null && turn.at.wallMillis() >= schedule.closesMillis()) {
      stop("its window has closed", true);
    } else if (!drill.standbys().isEmpty()) {
      beginLeg(drill.standbys().getFirst(), drill.fault());
    } else if (away && home != null) {
      beginLeg(home, DrillFault.MOVE);
    } else if (drill.restorer() != null) {
      store(drill.in(Drill.Stage.RESTORE));
    } else {
      return true;
    }
    return false;
  }

  /** A scheduled drill interrupts no backup, dump or old transaction, not even to move back. */
  private boolean awaitsWork(Drill.Schedule schedule) {
    NodeName master = Objects.requireNonNull(drill.masterBeforeNextLeg());
    String work =
        DrillSteps.awaitedWork(
            turn.at, turn.target, turn.nodes.stream().map(RolloutTurn.Node::progress).toList());
    if (work != null && turn.at.wallMillis() >= schedule.closesMillis()) {
      stop("its window has closed while it waited for " + work, false);
    }
    return work != null
        || part(master) == null
        || cluster.standbys().stream()
            .map(peer -> peer.card().name())
            .anyMatch(name -> drill.willPromote(name) && part(name) == null);
  }

  private void beginLeg(NodeName to, DrillFault wanted) {
    Drill.Leg last = drill.leg();
    int attempt = last != null && last.aim().equals(to) ? last.attempt() + 1 : 1;
    DrillFault fault = attempt < MAX_ATTEMPTS ? wanted : DrillFault.MOVE;
    if (!isSafe(to, fault)) {
      return;
    }
    NodeName from = Objects.requireNonNull(cluster.master()).card().name();
    NodeName observer =
        cluster.runners().stream()
            .map(peer -> peer.card().name())
            .filter(name -> !name.equals(from) && !name.equals(to))
            .findFirst()
            .orElse(fault == DrillFault.MOVE ? from : to);
    NodeId id = Objects.requireNonNull(cluster.heard(to)).id();
    int number = last == null ? 1 : last.number() + 1;
    Drill.Leg leg = new Drill.Leg(number, to, attempt, fault, from, to, id, observer, 0);
    store(drill.with(leg, state.epoch()).in(Drill.Stage.INSPECT));
  }

  /** Whether this failover would lose nothing now. If that does not come about, the drill stops. */
  private boolean isSafe(NodeName to, DrillFault fault) {
    String why = cluster.obstacle(fault);
    if (why == null && cluster.standbys().stream().noneMatch(p -> p.card().name().equals(to))) {
      why = to + " cannot take over now";
    }
    if (why != null && isLate("safe")) {
      stop(why, true);
    }
    return why == null;
  }

  private void inspect(Drill.Leg leg) {
    // What the standby says of itself is the more precise cause, so it is asked first.
    if (part(leg.to()) != null && part(leg.from()) != null && part(leg.observer()) != null) {
      store(drill.with(leg.begunAt(turn.at.wallMillis()), drill.epoch()).in(Drill.Stage.FAILOVER));
    }
  }

  private void failOver(Drill.Leg leg) {
    NodeId target = state.target();
    Peer standby = turn.at.heard().peer(leg.toId());
    GroupReport report = standby == null ? null : standby.group(group);
    Peer master = cluster.master();
    if (target != null && !target.equals(leg.toId()) && !isNamed(target, leg.from())) {
      stop(group + " was moved by an order", false);
    } else if (state.epoch().equals(drill.epoch())) {
      order(leg);
    } else if (report != null && report.dead().isAfter(drill.epoch())) {
      String failure = failureSince(leg.to(), leg.beganMillis());
      fail(leg.to(), DrillStep.PROMOTE, failure == null ? "it gave the group up again" : failure);
    } else if (master != null) {
      arrive(leg, master);
    } else if (!isPromoting() && isLate("master")) {
      fail(leg.to(), DrillStep.PROMOTE, "it did not become master; see `koi why " + group + "`");
    }
  }

  private boolean isNamed(NodeId id, NodeName name) {
    return turn.at.heard().nameOf(id, turn.at.agreed()).equals(name);
  }

  /** Its scripts have their own time-outs. */
  private boolean isPromoting() {
    Holder holder = state.holder();
    Peer peer = holder == null ? null : turn.at.heard().peer(holder.incarnation());
    return peer != null
        && peer.isFresh(turn.at.now(), turn.at.settings().patience())
        && GroupHealth.of(turn.at, group, peer).state() == GroupHealth.State.WORKING;
  }

  /** The elector drops an order whose target is not ready after all, and it is then given again. */
  private void order(Drill.Leg leg) {
    if (PrepareRules.running(turn.at, group) != null) {
      return;
    }
    Preparation.Cause cause =
        record.wasMoved(group) ? PrepareRules.failure(turn.at, group, true) : null;
    if (cause != null && cause.node().equals(leg.toId())) {
      fail(leg.to(), DrillStep.INSPECT, "it " + cause.words());
      return;
    }
    if (cause != null) {
      stop(PrepareRules.words(turn.at, cause), false);
      return;
    }
    boolean begun = state.target() != null || state.recall() != null || state.holder() == null;
    if (begun || record.wasMoved(group)) {
      if (!isPromoting() && isLate("release")) {
        NodeName blamed = state.holder() == null ? leg.to() : leg.from();
        DrillStep step = state.holder() == null ? DrillStep.PROMOTE : DrillStep.FAULT;
        fail(blamed, step, "the group did not move; see `koi why " + group + "`");
      }
    }
    if (!begun
        && part(leg.from()) != null
        && part(leg.observer()) != null
        && isSafe(leg.to(), leg.fault())) {
      record.move(turn, group, leg.toId());
    }
  }

  private void arrive(Drill.Leg leg, Peer master) {
    NodeName name = master.card().name();
    Drill next = drill.with(leg.endedOn(name, master.id()), state.epoch());
    if (leg.fault() == DrillFault.MOVE && !name.equals(leg.to())) {
      fail(leg.to(), DrillStep.PROMOTE, "the move was undone; `koi events` says why");
    } else if (leg.fault() == DrillFault.FENCE && !wasFenced()) {
      fail(leg.from(), DrillStep.FAULT, "it was not fenced; `koi events` says why");
    } else {
      store(next.in(Drill.Stage.VERIFY));
    }
  }

  private boolean wasFenced() {
    return state.freed().stream()
        .anyMatch(
            freed -> freed.epoch().equals(drill.epoch()) && freed.proof() instanceof Proof.Fenced);
  }

  private void verify(Drill.Leg leg) {
    DrillProgress seen = part(leg.observer());
    if (seen == null) {
      return;
    }
    DrillResult.Measure measure = Objects.requireNonNull(seen.measure());
    if (!measure.probed()) {
      long millis = Math.max(0, turn.at.wallMillis() - leg.beganMillis());
      measure = new DrillResult.Measure(millis, false, 0, null);
    }
    // A master that has got its group back proves no failover.
    Drill next = leg.to().equals(leg.from()) ? drill : drill.with(result(leg.to(), measure, null));
    store(next.in(Drill.Stage.RECOVER));
  }

  private void recover(Drill.Leg leg) {
    boolean passed = cluster.runners().stream().anyMatch(p -> p.card().name().equals(leg.from()));
    if (!passed && isLate("return")) {
      fail(leg.from(), DrillStep.REJOIN, "it has not come back");
    }
    for (Peer peer : cluster.runners()) {
      HealthChecks.Result result = health.check(turn, group, peer, 0);
      if (result.failure() != null) {
        DrillStep step = state.isHeldBy(peer.id()) ? DrillStep.PROMOTE : DrillStep.REJOIN;
        fail(peer.card().name(), step, GroupHealth.of(turn.at, group, peer).why());
      }
      passed &= result.passed();
    }
    if (passed) {
      store(drill.in(drill.isUnconfirmed() ? Drill.Stage.CONFIRM : Drill.Stage.NEXT));
    }
  }

  private void restore(NodeName node) {
    DrillProgress done = part(node);
    if (done != null) {
      DrillResult.Measure measure = Objects.requireNonNull(done.measure());
      Drill next =
          measure.probed() ? drill.with(result(node, measure, null)) : drill.withoutRestore();
      store(next.in(Drill.Stage.NEXT));
    }
  }

  /** Returns whether the group is on the node that worked, or cannot get there. */
  private boolean isBack() {
    NodeName home = drill.home();
    if (home == null || state.manual() || turn.at.agreed().maintenance(group) || isReturnLate()) {
      return true;
    }
    Drill.Leg last = drill.leg();
    boolean asked = last != null && state.epoch().equals(drill.epoch());
    DrillProgress answer = asked ? progress(leg().from()) : null;
    boolean outdated =
        answer != null
            && !answer.isBusy()
            && record.hasWaited("answer", ANSWER_HOLDS, turn.at.now());
    Peer peer = cluster.heard(home);
    Peer master = cluster.master();
    if (peer != null
        && state.target() == null
        && PromotionReturn.target(turn.at, group) != null
        && PromotionReturn.isPossible(turn.at, group, peer)) {
      record.move(turn, group, peer.id());
    }
    if (master == null || state.target() != null || state.recall() != null) {
      return false;
    }
    if (master.card().name().equals(home)) {
      return record.hasWaited("steady", STEADY, turn.at.now());
    }
    if (record.wasMoved(group) && PrepareRules.failure(turn.at, group, true) != null) {
      return true;
    }
    if (last != null && !asked && last.attempt() >= MAX_MOVES_BACK) {
      return true;
    }
    if (peer == null || !cluster.standbys().contains(peer)) {
      return false;
    }
    if (!asked || outdated) {
      askAboutReturn(master, peer, asked);
    } else if (answer != null && answer.state() == DrillProgress.State.REFUSED) {
      stay(master.card().name(), answer);
    } else if (answer != null && answer.state() == DrillProgress.State.DONE) {
      record.move(turn, group, peer.id());
    }
    return false;
  }

  /** Each question is a new target, which begins the waits anew; so the leg has the time. */
  private void askAboutReturn(Peer master, Peer home, boolean again) {
    Drill.Leg last = drill.leg();
    NodeName from = master.card().name();
    NodeName to = home.card().name();
    int number = last == null ? 1 : last.number() + 1;
    int attempt = last == null ? 1 : last.attempt() + (again ? 0 : 1);
    long began = last == null ? turn.at.wallMillis() : last.beganMillis();
    Drill.Leg leg =
        new Drill.Leg(number, to, attempt, DrillFault.MOVE, from, to, home.id(), from, began);
    store(drill.with(leg, state.epoch()));
  }

  private boolean isReturnLate() {
    Drill.Leg leg = drill.leg();
    long ready = patience().toMillis();
    return isLate("back") || (leg != null && turn.at.wallMillis() - leg.beganMillis() >= ready);
  }

  private void stay(NodeName master, DrillProgress refusal) {
    String why = Objects.requireNonNull(refusal.failure()).why();
    stop("%s stays on %s, whose probe allows no failover: %s".formatted(group, master, why), false);
  }

  private @Nullable DrillProgress progress(NodeName name) {
    return turn.nodes.stream()
        .filter(node -> node.name().equals(name))
        .flatMap(node -> Stream.ofNullable(node.progress().drill()))
        .findFirst()
        .orElse(null);
  }

  /** What a node has done in this stage; null unless it has succeeded. */
  private @Nullable DrillProgress part(NodeName name) {
    DrillProgress progress = progress(name);
    if (progress == null) {
      if (isLate("answer " + name)) {
        stop(name + " does not answer", true);
      }
      return null;
    }
    switch (progress.state()) {
      case DONE -> {
        return progress;
      }
      case WORKING -> {}
      case FORGOTTEN -> stop("the daemon of " + name + " has restarted", true);
      case REFUSED -> stay(name, progress); // the move back would lose the same
      case FAILED -> {
        DrillResult.Failure failure = Objects.requireNonNull(progress.failure());
        fail(blamed(failure.step(), name), failure.step(), failure.why());
      }
    }
    return null;
  }

  private NodeName blamed(DrillStep step, NodeName reporter) {
    return switch (step) {
      case PROBE -> leg().from();
      case REACH, USE, COUNT -> leg().to();
      case SETUP, INSPECT, FAULT, PROMOTE, REJOIN, RESTORE -> reporter;
    };
  }

  /** The latest failure of the group's services on that node; null if there was none since. */
  private @Nullable String failureSince(NodeName node, long millis) {
    Peer peer = cluster.heard(node);
    GroupReport report = peer == null ? null : peer.group(group);
    Duration ago = peer == null ? null : peer.sinceFailure(group, turn.at.now());
    return report == null
            || report.failures().isEmpty()
            || ago == null
            || ago.toMillis() > turn.at.wallMillis() - millis
        ? null
        : report.failures().getLast().what();
  }

  private DrillResult result(
      NodeName node, DrillResult.@Nullable Measure measure, DrillResult.@Nullable Failure failure) {
    DrillFault fault =
        drill.stage() == Drill.Stage.RESTORE
            ? null
            : drill.leg() == null ? drill.fault() : leg().fault();
    int service =
        fault != null && turn.at.agreed().level() >= FeatureLevel.PROVEN_MACHINES
            ? DrillResult.machineFingerprint(cluster.heard(node), group)
            : DrillResult.fingerprint(cluster.heard(node), group);
    return new DrillResult(
        node, fault, turn.at.wallMillis(), state.epoch(), service, measure, failure);
  }

  private boolean isLate(String what) {
    return record.hasWaited(what, patience(), turn.at.now());
  }

  /** No node is to blame for the time that the drill's own fault takes. */
  private Duration patience() {
    Duration ready = turn.target.options().ready();
    return drill.fault() == DrillFault.MOVE
        ? ready
        : ready.plus(Drill.silence(turn.at.timing(group)));
  }

  private void store(Drill next) {
    turn.actions.add(new RolloutAction.Advance(operation.with(next)));
  }

  private void fail(NodeName node, DrillStep step, String why) {
    turn.fail(
        new RolloutFailure.DrillFailed(result(node, null, new DrillResult.Failure(step, why))));
  }

  private void stop(String why, boolean returns) {
    turn.fail(new RolloutFailure.DrillStopped(why, returns));
  }
}
