package dev.koi.core.patch;

import dev.koi.core.elector.Forecast;
import dev.koi.core.elector.Preparation;
import dev.koi.core.elector.PrepareRules;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.impact.Impact;
import dev.koi.core.impact.ImpactQuestion;
import dev.koi.core.impact.ImpactScope;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.patch.Hindrance.Kind;
import dev.koi.core.patch.PatchRound.Phase;
import dev.koi.core.patch.PatchRound.Step;
import dev.koi.core.patch.PatchRound.Visit;
import dev.koi.core.patch.PatchState.Drain;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One decision about the present step of a running round. */
public final class RoundSteps {

  /** The node checks its services when the command has ended, and they have answered by then. */
  static final Duration VERIFY_TIME = Duration.ofSeconds(10);

  /** koi starts a failed service again several times within it. */
  static final Duration FAILURE_TIME = Duration.ofMinutes(1);

  private static final Duration ANSWERS_KEPT = ImpactQuestion.LONGEST_WAIT.plusSeconds(5);

  /** Asks the services what a plan would lose. */
  public interface Survey {

    /** The answers since then; null while one is awaited, which is until {@code until} at most. */
    @Nullable List<Impact> ask(ImpactScope scope, Moment since, Moment until);
  }

  private final PatchState state;
  private final PatchFacts facts;
  private final PatchSettings settings;
  private final @Nullable PatchReport report;
  private final StepTimers timers;
  private final Situation at;
  private final PatchRound round;
  private final Visit visit;
  private final NodeName node;
  private final @Nullable Peer peer;

  RoundSteps(
      PatchState state,
      PatchFacts facts,
      PatchSettings settings,
      @Nullable PatchReport report,
      StepTimers timers) {
    this.state = state;
    this.facts = facts;
    this.settings = settings;
    this.timers = timers;
    this.at = facts.at();
    this.round = Objects.requireNonNull(state.round());
    this.visit = Objects.requireNonNull(state.visit());
    this.node = visit.node();
    this.peer = facts.peer(node);
    this.report = peer == null ? null : report;
  }

  PatchAction decide(Survey survey) {
    boolean rebooted = peer != null && !PatchFacts.boot(peer).equals(visit.boot());
    return switch (visit.step()) {
      case CHECK -> check(survey);
      case DRAIN -> rebooted ? fail("it has rebooted meanwhile") : drain();
      case UPDATE -> rebooted ? fail("it has rebooted before the command had ended") : update();
      case VERIFY -> rebooted ? go(Step.RETURN) : verify();
      case RESTART -> rebooted ? go(Step.RETURN) : restart();
      case REBOOT -> rebooted ? go(Step.RETURN) : reboot();
      case RETURN -> comeBack();
      case SETTLE -> settle();
    };
  }

  private PatchAction check(Survey survey) {
    List<NodeName> order = PatchPlan.order(state, facts, round.pending());
    if (!order.getFirst().equals(node)) {
      return store(state.withRound(round.at(Visit.of(order.getFirst()), at.wallMillis())));
    }
    if (round.start().isScheduled() && at.wallMillis() >= round.start().closesMillis()) {
      return end(state, Phase.SKIPPED, "the window has closed");
    }
    Hindrance hindrance = PatchPlan.whyNotBegun(state, facts, node, report);
    if (hindrance != null || peer == null) {
      return await(Objects.requireNonNull(hindrance));
    }
    PatchPlan.Node turn = PatchPlan.turn(facts, node, order);
    Moment asked = timers.asked(ANSWERS_KEPT, at.now());
    List<Impact> impacts =
        survey.ask(turn.ofMoves(), asked, asked.plus(ImpactQuestion.LONGEST_WAIT));
    if (impacts == null) {
      return new PatchAction.Wait(null);
    }
    for (Impact impact : impacts) {
      if (PatchRound.risksData(impact)
          && !settings.acceptsLoss()
          && !round.start().accepts(impact)) {
        return end(state, Phase.SKIPPED, impact.words());
      }
      boolean hasTime = !timers.hasLasted(settings.ready(), at.now());
      if (impact.kind() == Impact.Kind.INTERRUPTS && round.start().isScheduled() && hasTime) {
        return new PatchAction.Wait(Kind.LONG_WORK.of(node, impact.words()));
      }
    }
    PatchState next = PermitRules.take(state, facts, node, round.start().by(), false, 0);
    if (peer.card().runner() && !at.agreed().spec().drained().contains(peer.id())) {
      next = next.withDrain(new Drain(peer.id(), node, Drain.Stage.BEGINS));
    }
    // The end of a round in the step DRAIN undrains its node, but not one that has failed before.
    boolean moves = !turn.moves().isEmpty();
    Step first = PatchPlan.isUnfinished(state, node) && !moves ? Step.UPDATE : Step.DRAIN;
    var begun = new Visit(node, first, PatchFacts.boot(peer), moves);
    return store(next.withRound(round.at(begun, at.wallMillis())));
  }

  /**
   * An update may break a service that runs only on a master, which shows only now. This node still
   * has what worked, so it is updated only after the new masters have stayed well.
   */
  private PatchAction drain() {
    Hindrance failure =
        at.heard().fresh(at.now(), at.settings().patience()).stream()
            .filter(other -> visit.moves() && !other.card().name().equals(node))
            .flatMap(other -> Stream.ofNullable(PatchFacts.failure(other)))
            .findFirst()
            .orElse(null);
    if (failure != null) {
      // The other nodes need the corrected update before a group can go there.
      PatchRound failed = round.undone().ended(Phase.FAILED, failure.words(), at.wallMillis());
      return store(undrained().withLast(node).withRound(failed));
    }
    Hindrance hindrance = whyStillNeeded();
    Duration time = visit.moves() ? settings.settle() : Duration.ZERO;
    return timers.hasBeenWell(hindrance == null, time, at.now())
        ? go(Step.UPDATE)
        : await(hindrance);
  }

  private @Nullable Hindrance whyStillNeeded() {
    List<GroupName> held = peer == null ? List.of() : Forecast.heldBy(at, peer.id());
    if (!held.isEmpty()) {
      GroupName group = held.getFirst();
      Preparation.Cause cause = PrepareRules.failure(at, group, false);
      return Kind.STILL_MASTER.of(
          node, group + (cause == null ? "" : ": " + PrepareRules.words(at, cause)));
    }
    Hindrance trouble = facts.troubleBeside(node);
    return trouble != null ? trouble : facts.whyNeeded(node, false);
  }

  private PatchAction update() {
    if (report == null) {
      return timers.commandHasLasted(settings.timeout(), at.now())
          ? fail(silence().words())
          : new PatchAction.Wait(peer == null ? silence() : null);
    }
    PatchReport.Machine machine = report.machine();
    return switch (machine.command()) {
      case NOT_BEGUN -> {
        timers.commandHasNotBegun(at.now());
        yield order(PatchCall.Action.UPDATE, report);
      }
      case RUNNING ->
          timers.commandHasLasted(settings.timeout(), at.now())
              ? fail("the command did not end within patching.timeout, and was left running")
              : new PatchAction.Wait(null);
      case KILLED -> fail("the command was killed");
      case ENDED ->
          machine.exitCode() == 0
              ? go(Step.VERIFY)
              : fail("the command has ended with exit code " + machine.exitCode());
    };
  }

  private PatchAction verify() {
    Hindrance version = facts.versionChange();
    if (version != null) {
      return fail(version.words());
    }
    Hindrance trouble = ownTrouble();
    return timers.hasBeenWell(trouble == null, VERIFY_TIME, at.now()) && report != null
        ? go(report.reboots() ? Step.REBOOT : Step.RESTART)
        : await(trouble);
  }

  private PatchAction restart() {
    if (report == null) {
      return await(silence());
    }
    return report.restarted() && report.machine().failure() == null
        ? go(Step.RETURN)
        : order(PatchCall.Action.RESTART, report);
  }

  private PatchAction reboot() {
    if (report == null || report.machine().shuttingDown()) {
      return timers.hasLasted(settings.ready(), at.now())
          ? fail("it has not returned within patching.ready")
          : new PatchAction.Wait(null);
    }
    return order(PatchCall.Action.REBOOT, report);
  }

  private PatchAction comeBack() {
    Hindrance trouble = ownTrouble();
    return trouble == null
        ? store(undrained().withRound(round.at(visit.in(Step.SETTLE), at.wallMillis())))
        : await(trouble);
  }

  private PatchAction settle() {
    Hindrance trouble = ownTrouble();
    if (!timers.hasBeenWell(trouble == null, settings.settle(), at.now())) {
      return await(trouble);
    }
    return store(
        PermitRules.free(state)
            .withPatched(node, at.wallMillis())
            .withRound(round.patched(node, at.wallMillis())));
  }

  private @Nullable Hindrance ownTrouble() {
    Hindrance trouble = facts.trouble(node);
    if (trouble != null) {
      return trouble;
    }
    return report == null ? silence() : PatchPlan.whyBusy(node, report);
  }

  private Hindrance silence() {
    return (peer == null ? Kind.SILENT : Kind.UNANSWERED).of(node);
  }

  /** An order is given only while the check passes, and the node takes no delayed order. */
  private PatchAction order(PatchCall.Action action, PatchReport last) {
    String failure = last.machine().failure();
    if (failure != null) {
      return fail(failure);
    }
    Hindrance hindrance = PatchPlan.whyNotReady(facts, node, last);
    hindrance = hindrance != null ? hindrance : facts.versionChange();
    hindrance = hindrance != null ? hindrance : whyStillNeeded();
    if (hindrance != null) {
      return await(hindrance);
    }
    return timers.hasLasted(settings.ready(), at.now())
        ? fail(Kind.SLOW.of(node, visit.step().word()).words())
        : new PatchAction.Call(action);
  }

  /** Without a hindrance it waits only for a time that has begun, and so needs no limit. */
  private PatchAction await(@Nullable Hindrance why) {
    if (why == null) {
      return new PatchAction.Wait(null);
    }
    // Nothing has restarted yet in VERIFY, so a problem there is no standby that catches up.
    boolean broken =
        why.kind() == Kind.SERVICE_FAILED
            || (why.kind() == Kind.UNHEALTHY && visit.step() == Step.VERIFY);
    boolean failing = broken && timers.keepsFailing(FAILURE_TIME, at.now());
    return failing || timers.hasLasted(settings.ready(), at.now())
        ? fail(why.words())
        : new PatchAction.Wait(why);
  }

  /** A node that fails after it was undrained is drained again. */
  private PatchAction fail(String why) {
    Drain again =
        at.heard().called(node).stream()
            .filter(each -> visit.step() == Step.SETTLE && each.card().runner())
            .filter(each -> !at.agreed().spec().drained().contains(each.id()))
            .map(each -> new Drain(each.id(), node, Drain.Stage.BEGINS))
            .findFirst()
            .orElse(state.drain());
    return end(state.withDrain(again), Phase.FAILED, why);
  }

  private PatchState undrained() {
    Drain drain = state.drain();
    return drain == null || !drain.node().equals(node)
        ? state
        : state.withDrain(drain.in(Drain.Stage.ENDS));
  }

  private PatchAction end(PatchState base, Phase how, String why) {
    return store(base.withRound(round.ended(how, why, at.wallMillis())));
  }

  private PatchAction go(Step next) {
    return store(state.withRound(round.at(visit.in(next), at.wallMillis())));
  }

  private static PatchAction store(PatchState next) {
    return new PatchAction.Store(next);
  }
}
