package dev.koi.core.runner;

import dev.koi.core.message.Action;
import dev.koi.core.name.Epoch;
import dev.koi.core.reason.RunnerReason;
import dev.koi.core.reason.RunnerReason.Doubt;
import dev.koi.core.reason.RunnerReason.Proof;
import dev.koi.core.reason.RunnerReason.Why;
import dev.koi.core.time.Moment;
import java.util.Collections;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The demotion that SAFETY R5 hopes for: {@code demote} ends with 0, in the form that it has
 * now; no process of promote lives; a {@code status} begun after that agrees. Any other answer
 * leads to {@link Rescue}.
 */
final class Demotion {

  private Demotion() {}

  /** The service of which no script runs, after its next move. */
  static ServiceRun advance(Turn turn, ServiceRun service, Phase.Orderly phase) {
    Promotion promotion = promotion(service);
    return switch (phase) {
      case Phase.Demoting _ -> demote(turn, service, promotion);
      case Phase.Confirming _ -> confirm(turn, service);
      case Phase.Surveying surveying -> survey(turn, service, promotion, surveying);
      case Phase.Sweeping sweeping -> turn.inhabited ? service : service.with(sweeping.then());
    };
  }

  static Promotion promotion(ServiceRun service) {
    Promotion promotion = service.promotion();
    if (promotion == null) {
      throw new IllegalStateException("demoted without being promoted: " + service);
    }
    return promotion;
  }

  private static ServiceRun demote(Turn turn, ServiceRun service, Promotion promotion) {
    if (!Order.mayDemote(turn, service)) {
      return service;
    }
    Script script = service.script(Action.DEMOTE);
    if (script == null) {
      return doubted(turn, service, Doubt.NO_DEMOTE, null);
    }
    return turn.launch(service, script, Action.DEMOTE, why(turn, service, promotion));
  }

  private static Why why(Turn turn, ServiceRun service, Promotion promotion) {
    if (promotion.epoch().number() != 0) {
      return turn.whyDown(service, Why.TO_DEMOTE);
    }
    return service.health().answer() == Phase.Answer.MASTER ? Why.WITHOUT_LEASE : Why.SUSPECTED;
  }

  private static ServiceRun confirm(Turn turn, ServiceRun service) {
    if (service.lost(Action.STATUS)) {
      return doubted(turn, service, Doubt.STATUS_VANISHED, null);
    }
    Script script = service.script(Action.STATUS);
    if (script == null) {
      return agreed(service, Phase.Answer.READY);
    }
    Set<Long> sessions = promotion(service).sessions();
    // First the look, then the question: who lives now may promote when the status has looked already.
    Long ticket = sessions.isEmpty() ? null : turn.survey(service, sessions);
    return turn.launch(service, script, Action.STATUS, Why.TO_CONFIRM).with(new Phase.Confirming(ticket));
  }

  private static ServiceRun survey(
      Turn turn, ServiceRun service, Promotion promotion, Phase.Surveying surveying) {
    if (surveying.ticket() != null) {
      return service;
    }
    if (promotion.sessions().isEmpty()) {
      return confirmed(turn, service, surveying.answer());
    }
    long ticket = turn.survey(service, promotion.sessions());
    return service.with(new Phase.Surveying(surveying.answer(), ticket, false));
  }

  /** The service after the script of its phase ended. */
  static ServiceRun ended(Turn turn, ServiceRun service, Endings.End end) {
    return switch (end.action()) {
      case DEMOTE -> demoted(turn, service, end);
      case STATUS -> answered(turn, service, end);
      case START, STOP, PROMOTE, FAILED ->
          throw new IllegalStateException(end.action() + " in a demotion: " + service);
    };
  }

  private static ServiceRun demoted(Turn turn, ServiceRun service, Endings.End end) {
    if (!end.succeeded()) {
      ServiceRun failed = Endings.fail(turn, afterFailedDemote(service, end), end);
      return doubted(turn, failed, Doubt.DEMOTE_FAILED, null);
    }
    return isTrusted(service, end.running().script())
        ? service.with(new Phase.Confirming(null))
        : doubted(turn, service, Doubt.DEMOTE_REPLACED, null);
  }

  /** Remembers whether the demote ran at all. A killed one may still write, as an unmount does. */
  static ServiceRun afterFailedDemote(ServiceRun service, Endings.End end) {
    Promotion promotion = promotion(service);
    if (end.code() < 0 && !end.couldNotRun()) {
      return service.withPromotion(
          promotion.with(Promotion.DemoteResult.KILLED).withSessions(Set.of(end.running().id())));
    }
    return service.withPromotion(
        end.couldNotRun()
            ? promotion.with(Promotion.DemoteResult.NOT_RUN).with(end.obstacle())
            : promotion.with(Promotion.DemoteResult.OPEN));
  }

  /**
   * A demote that was replaced since promote counts in its new form. One that was edited in place while it
   * ran does not: a shell reads its script as it goes.
   */
  private static boolean isTrusted(ServiceRun service, Script begun) {
    Script now = service.script(Action.DEMOTE);
    return promotion(service).scripts().containsKey(Action.DEMOTE)
        && now != null
        && !(now.device() == begun.device()
            && now.inode() == begun.inode()
            && !now.hash().equals(begun.hash()));
  }

  private static ServiceRun answered(Turn turn, ServiceRun service, Endings.End end) {
    return switch (end.code()) {
      case 0, StatusRule.SLAVE -> agreed(service, Phase.Answer.READY);
      case StatusRule.STOPPED -> agreed(service, Phase.Answer.STOPPED);
      case StatusRule.LIVE -> agreed(service, Phase.Answer.LIVE);
      case StatusRule.MASTER ->
          doubted(turn, Endings.fail(turn, service, end), Doubt.STILL_MASTER, end.lastLine());
      default ->
          doubted(turn, Endings.fail(turn, service, end), Doubt.STATUS_UNFIT, end.lastLine());
    };
  }

  private static ServiceRun agreed(ServiceRun service, Phase.Answer answer) {
    Long early = service.phase() instanceof Phase.Confirming confirming ? confirming.ticket() : null;
    return service.with(new Phase.Surveying(answer, early, early != null));
  }

  /** The service after a survey, if it is one of its own that it waits for. */
  static ServiceRun surveyed(Turn turn, ServiceRun service, RunnerInput.Surveyed surveyed) {
    Phase phase = service.phase();
    if (phase instanceof Phase.Confirming confirming && isIts(confirming.ticket(), surveyed)) {
      Promotion promotion = promotion(service);
      ServiceRun looked = service.with(new Phase.Confirming(null));
      return lives(promotion, surveyed) ? looked : looked.withPromotion(promotion.withoutSessions());
    }
    if (phase instanceof Phase.Surveying surveying && isIts(surveying.ticket(), surveyed)) {
      if (lives(promotion(service), surveyed)) {
        return surveying.early()
            ? service.with(new Phase.Surveying(surveying.answer(), null, false))
            : doubted(turn, service, Doubt.PROCESS_LIVES, null);
      }
      return surveying.early() || service.script(Action.STATUS) == null
          ? confirmed(turn, service, surveying.answer())
          : askedAgain(service);
    }
    if (phase instanceof Phase.RescueSurvey survey && isIts(survey.ticket(), surveyed)) {
      return Rescue.surveyed(turn, service, survey, surveyed.alive());
    }
    return service;
  }

  /** The last process of promote ended while or after status looked, and may have promoted until then. */
  private static ServiceRun askedAgain(ServiceRun service) {
    return service
        .withPromotion(promotion(service).withoutSessions())
        .with(new Phase.Confirming(null));
  }

  private static boolean isIts(@Nullable Long ticket, RunnerInput.Surveyed surveyed) {
    return ticket != null && ticket == surveyed.ticket();
  }

  private static boolean lives(Promotion promotion, RunnerInput.Surveyed surveyed) {
    return !Collections.disjoint(promotion.sessions(), surveyed.alive());
  }

  private static ServiceRun confirmed(Turn turn, ServiceRun service, Phase.Answer answer) {
    if (turn.inhabited && service.script(Action.STATUS) != null) {
      ServiceRun again = askedAgain(service);
      return again.with(new Phase.Sweeping(again.phase()));
    }
    turn.say(new RunnerReason.Confirmed(service.name(), Proof.DEMOTED));
    ServiceRun free = service.withPromotion(null);
    if (free.failure() != null) {
      return Faults.tell(free, new Phase.Stopping());
    }
    if (answer == Phase.Answer.STOPPED) {
      return free.with(ServiceRun.Health.UNKNOWN).with(new Phase.Stopped());
    }
    var due = StatusRule.nextCheck(turn, service);
    return free.with(new ServiceRun.Health(answer, due)).with(new Phase.Started());
  }

  private static ServiceRun doubted(
      Turn turn, ServiceRun service, Doubt doubt, @Nullable String line) {
    turn.say(new RunnerReason.Doubted(service.name(), doubt, line));
    return service.with(new Phase.RescueStop(Why.NOT_CONFIRMED));
  }

  /** After an unclean run nobody knows what is promoted, so everything counts as that. */
  static ServiceRun cleanUp(Turn turn, ServiceRun service) {
    turn.say(new RunnerReason.CleansUp(service.name()));
    if (Promotion.begun(Epoch.NONE, service.spec()).bare()) {
      return service.with(new Phase.Stopping(Why.CLEAN_UP)); // nothing to confirm, so nobody waits for it
    }
    return service
        .withPromotion(Promotion.unknown(service.spec()))
        .with(new Phase.EmergencyDemote(Why.CLEAN_UP));
  }

  /** All of its processes have been killed. */
  static ServiceRun cut(Turn turn, ServiceRun service) {
    ServiceRun killed = dropped(turn, service);
    Promotion promotion = service.promotion();
    if (promotion != null && !promotion.bare()) {
      Set<Long> all = service.sessions();
      return killed
          .withPromotion(promotion.withSessions(all))
          .with(new Phase.EmergencyDemote(Why.CUT));
    }
    return killed.withPromotion(null).with(afterCut(service.phase()));
  }

  /** By the guards. */
  static ServiceRun takenDown(Turn turn, ServiceRun service, boolean confirmed) {
    Promotion promotion = service.promotion();
    if (confirmed) {
      return dropped(turn, service).withPromotion(null).with(afterCut(service.phase()));
    }
    return promotion == null ? service : service.withPromotion(promotion.inDoubt());
  }

  /** Its script is killed, and what it says does not count any more. */
  static ServiceRun dropped(Turn turn, ServiceRun service) {
    Running running = service.running();
    if (running == null || (running.killed() && running.fate() == Running.Fate.DROPPED)) {
      return service;
    }
    Moment givenUpAt = turn.now.plus(turn.settings.killGrace());
    return service.withRunning(running.killed(Running.Fate.DROPPED, givenUpAt));
  }

  private static Phase afterCut(Phase phase) {
    return switch (phase) {
      case Phase.Stopped _, Phase.Failed _ -> phase;
      case Phase.Failing failing -> new Phase.Failing(afterCut(failing.then()));
      case Phase.Asked _, Phase.Starting _, Phase.Started _, Phase.Promoting _, Phase.Promoted _ ->
          new Phase.Stopping(Why.CUT);
      case Phase.Stopping _, Phase.Orderly _, Phase.Rescuing _ -> new Phase.Stopping(Why.CUT);
    };
  }
}
