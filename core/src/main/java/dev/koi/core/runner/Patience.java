package dev.koi.core.runner;

import dev.koi.core.lease.Goal;
import dev.koi.core.reason.RunnerReason;
import dev.koi.core.reason.RunnerReason.Why;
import dev.koi.core.time.Moment;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What time does: scripts that overran theirs, and when to look again. */
final class Patience {

  private static final int SIGKILL = 9;

  private Patience() {}

  static void endWhatOverran(Turn turn) {
    turn.services.replaceAll(
        (_, service) -> {
          Running running = service.running();
          if (running == null || turn.now.isBefore(running.next())) {
            return service;
          }
          return running.killed()
              ? givenUp(turn, service, running)
              : service.withRunning(overran(turn, service, running));
        });
  }

  /**
   * A process that waits for a disk that hangs does not end. Who waited for it in turn would keep a master on
   * such a disk. What it may still do is looked at where it counts: no demotion is confirmed before it.
   */
  private static ServiceRun givenUp(Turn turn, ServiceRun service, Running running) {
    turn.say(new RunnerReason.OutlivesKill(service.name(), running.action()));
    Ending.Report killed = new Ending.Report(new Ending.Signalled(SIGKILL), List.of());
    return Endings.ended(turn, service, running, killed, ServerProcess.State.NOT_RUNNING);
  }

  private static Running overran(Turn turn, ServiceRun service, Running running) {
    boolean first = running.fate() == Running.Fate.FREE;
    if (first && !isCut(service.phase())) {
      RunnerReason why =
          new RunnerReason.OutOfTime(service.name(), running.action(), running.given());
      turn.emit(new RunnerAction.Terminate(running.id(), why));
      Moment killAt = turn.now.plus(turn.settings.killGrace());
      return running.doomed(Running.Fate.OVERDUE, killAt);
    }
    RunnerReason why = new RunnerReason.KilledAtLast(service.name(), running.action());
    turn.emit(new RunnerAction.Kill(Set.of(running.id()), why));
    Moment giveUpAt = turn.now.plus(turn.settings.killGrace());
    return running.killed(first ? Running.Fate.OVERDUE : running.fate(), giveUpAt);
  }

  /** What has half of K has no second for a SIGTERM. */
  private static boolean isCut(Phase phase) {
    return phase instanceof Phase.EmergencyDemote demote && demote.why() == Why.CUT;
  }

  static @Nullable Moment nextWake(Turn turn) {
    Moment next = isIdle(turn.goal) ? null : Faults.recoverAt(turn);
    boolean addressReturns = SuspensionRules.hasReturningAddress(turn);
    for (ServiceRun service : turn.services.values()) {
      next = earlier(next, wake(turn, service, addressReturns));
    }
    return next;
  }

  private static @Nullable Moment wake(Turn turn, ServiceRun service, boolean addressReturns) {
    if (turn.isSuspended(service)) {
      return null;
    }
    Running running = service.running();
    if (running != null || isIdle(turn.goal) || turn.isHeld(service)) {
      return running == null || running.stoppedAt() != null ? null : running.next();
    }
    if (DependencyRules.judgedAt(service) != null) {
      return DependencyRules.judgedAt(service);
    }
    return switch (service.phase()) {
      case Phase.Started _, Phase.Promoted _ ->
          turn.wantsRunning(service)
                  && !turn.mustDemote(service)
                  && !SuspensionRules.holdsCheck(turn, service, addressReturns)
              ? service.health().due()
              : null;
      case Phase.RescueSurvey survey -> survey.ticket() == null ? survey.next() : null;
      case Phase.Unconfirmed unconfirmed -> unconfirmed.retry();
      case Phase.Stopped _ -> service.backoff().delays(turn.now) ? service.backoff().notBefore() : null;
      case Phase.Asked _, Phase.Starting _, Phase.Promoting _, Phase.Stopping _ -> null;
      case Phase.Orderly _ -> null;
      case Phase.RescueStop _, Phase.RescueStatus _, Phase.EmergencyDemote _ -> null;
      case Phase.Failing _, Phase.Failed _ -> null;
    };
  }

  /** With this goal no script begins, so that none is ever due. */
  private static boolean isIdle(Goal goal) {
    return goal instanceof Goal.Rest || goal instanceof Goal.HandsOff;
  }

  private static @Nullable Moment earlier(@Nullable Moment one, @Nullable Moment other) {
    if (one == null || other == null) {
      return one == null ? other : one;
    }
    return one.min(other);
  }
}
