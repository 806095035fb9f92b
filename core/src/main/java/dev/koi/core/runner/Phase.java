package dev.koi.core.runner;

import dev.koi.core.message.ServiceState;
import dev.koi.core.reason.RunnerReason.Why;
import dev.koi.core.time.Moment;
import org.jspecify.annotations.Nullable;

/**
 * Where a service is: at rest, or at a script that runs now or is the next to run.
 *
 * <pre>
 *   Stopped - Starting - Started - Promoting - Promoted
 *      |                    |                     |
 *   Stopping                |                  Demoting - Confirming - Surveying - (Sweeping) - Started
 *                           |                     |           |            |
 *                           |        cut,      RescueStop - RescueSurvey - RescueStatus - Stopped
 *                           |        clean-up -- EmergencyDemote, then RescueStop
 *                        Failing - Stopping - Failed              Unconfirmed - EmergencyDemote
 * </pre>
 */
sealed interface Phase {

  /** Nothing runs. */
  record Stopped() implements Phase {}

  /** {@code start}. */
  record Starting() implements Phase {}

  /**
   * It was down when maintenance began, and somebody may have promoted it since: {@code status} will tell.
   *
   * @param down where it was
   */
  record Asked(Phase down) implements Phase {}

  /** It runs; {@code status} now and then. */
  record Started() implements Phase {}

  /** {@code promote}. */
  record Promoting() implements Phase {}

  /** It is master; {@code status} now and then. */
  record Promoted() implements Phase {}

  /** The demotion that is hoped for. */
  sealed interface Orderly extends Phase {}

  /** What follows when it is not confirmed, and after a cut or an unclean run. */
  sealed interface Rescuing extends Phase {}

  /** {@code demote}. */
  record Demoting() implements Orderly {}

  /**
   * {@code demote} succeeded; {@code status} must agree. Just before it begins it is looked whether a process
   * of promote lives, and nobody waits for that answer first: another node waits for both.
   *
   * @param ticket of that survey, null while none is under way
   */
  record Confirming(@Nullable Long ticket) implements Orderly {}

  /**
   * {@code status} agreed; no process of promote may live.
   *
   * @param answer what the status said
   * @param ticket of the survey, null before it is asked for
   * @param early it was asked for before the status began: who lived then may be gone now
   */
  record Surveying(Answer answer, @Nullable Long ticket, boolean early) implements Orderly {}

  /**
   * All agreed, but somebody may live in the tree of promote: a process that left its session, and may
   * promote after {@code status} has looked. Whose it is nobody can tell, so it is killed when all services
   * have come this far; then {@code status} is asked again.
   *
   * @param then where it is asked
   */
  record Sweeping(Phase then) implements Orderly {}

  /** {@code stop}, which may confirm what demote could not. */
  record RescueStop(Why why) implements Rescuing {}

  /**
   * {@code stop} ended. No process may live of what must be dead; what does is killed.
   *
   * @param stopped whether stop succeeded
   * @param ticket of the survey, null while none is under way
   * @param next when to look again
   * @param until when to give up; null before the first answer
   * @param awaitUntil how long a killed demote is awaited beyond that; null if none is
   */
  record RescueSurvey(
      boolean stopped,
      @Nullable Long ticket,
      @Nullable Moment next,
      @Nullable Moment until,
      @Nullable Moment awaitUntil)
      implements Rescuing {}

  /**
   * Nobody is left who could promote anything, and {@code status} must agree.
   *
   * @param stopped as in {@link RescueSurvey}; if not, only an explicit 91 or 92 will do
   */
  record RescueStatus(boolean stopped) implements Rescuing {}

  /** {@code demote} after a cut, after an unclean run, or once more. */
  record EmergencyDemote(Why why) implements Rescuing {}

  /** Nothing proves that it is demoted; tried again at {@code retry}. */
  record Unconfirmed(Moment retry) implements Rescuing {}

  /** {@code failed}, and {@code then} the rest. */
  record Failing(Phase then) implements Phase {}

  /**
   * {@code stop} of a service that is not promoted.
   *
   * @param after what may have left it dead already, so that an error of {@code stop} is no failure: {@link
   *     Why#CLEAN_UP}, {@link Why#CUT} or {@link Why#TO_RECOVER}; null for an ordinary stop
   */
  record Stopping(@Nullable Why after) implements Phase {

    Stopping() {
      this(null);
    }
  }

  /**
   * Down because it failed.
   *
   * @param dirty stop failed: it may still run, so it is stopped again before it is started
   */
  record Failed(boolean dirty) implements Phase {}

  /** What a status said of a service that is not promoted. */
  enum Answer {
    /** Not asked yet. */
    UNKNOWN,
    /** Not asked since maintenance: whoever worked on it may have promoted it. */
    RESTED,
    /** It is promoted, and not by this run. */
    MASTER,
    /** It could be promoted. */
    READY,
    /** It runs, and cannot be promoted now. */
    LIVE,
    /** It does not run. */
    STOPPED,
  }

  /** In the words of the original. */
  default ServiceState shown() {
    return switch (this) {
      case Stopped _ -> ServiceState.STOPPED;
      case Asked asked -> asked.down().shown();
      case Starting _ -> ServiceState.STARTING;
      case Started _ -> ServiceState.STARTED;
      case Promoting _ -> ServiceState.PROMOTING;
      case Promoted _ -> ServiceState.PROMOTED;
      case Orderly _, EmergencyDemote _ -> ServiceState.DEMOTING;
      case RescueStop _, RescueStatus _, RescueSurvey _, Stopping _ -> ServiceState.STOPPING;
      case Failing _ -> ServiceState.FAILING;
      case Failed _, Unconfirmed _ -> ServiceState.FAILED;
    };
  }

  /** Whether it is down, proven or not. */
  default boolean isDown() {
    return this instanceof Stopped || this instanceof Failed || this instanceof Unconfirmed;
  }

  /** Whether it has been started and nothing has begun to take it down. */
  default boolean isUp() {
    return this instanceof Started || this instanceof Promoting || this instanceof Promoted;
  }
}
