package dev.koi.core.runner;

import dev.koi.core.message.Action;
import dev.koi.core.name.Epoch;
import dev.koi.core.reason.RunnerReason;
import org.jspecify.annotations.Nullable;

/** Maintenance: how a group goes to rest, and how it comes back (SAFETY M1, M4). */
final class Rest {

  private Rest() {}

  /**
   * What a {@code status} says now is of no use to anybody, and the administrator works on it.
   *
   * @param news why it rests, null if it did already
   */
  static void enter(Turn turn, @Nullable String news) {
    if (news != null) {
      turn.say(new RunnerReason.Rests(news));
    }
    turn.services.replaceAll(
        (_, service) -> {
          Running running = service.running();
          return running != null
                  && running.action() == Action.STATUS
                  && running.fate() == Running.Fate.FREE
              ? turn.interrupt(service, running)
              : service;
        });
  }

  /**
   * Nobody knows what was done to the services meanwhile, so each is asked. Who says that it is master
   * and has no lease is demoted for real; who says that it is stopped is started again. Those that koi had
   * stopped are asked too, for somebody may have promoted one of them.
   */
  static void leave(Turn turn) {
    turn.say(new RunnerReason.RestIsOver());
    turn.services.replaceAll(
        (_, service) -> {
          Phase phase = service.phase();
          boolean rests = phase instanceof Phase.Stopped || phase instanceof Phase.Failed;
          boolean promotable = !Promotion.begun(Epoch.NONE, service.spec()).bare();
          if (rests && promotable && service.promotion() == null && service.running() == null) {
            return service.with(new Phase.Asked(phase));
          }
          // A ranking check cannot have been promoted, so no grant waits for its answer.
          var unasked = service.ranksOnly() ? ServiceRun.Health.UNKNOWN : ServiceRun.Health.RESTED;
          return phase.isUp() ? service.with(unasked) : service;
        });
  }
}
