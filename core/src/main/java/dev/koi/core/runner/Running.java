package dev.koi.core.runner;

import dev.koi.core.message.Action;
import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A script that runs.
 *
 * @param begun when it began, or last reported progress
 * @param given how much time it has from then
 * @param next when the next means is taken: SIGTERM, then SIGKILL, then it is given up
 * @param killed it got its SIGKILL. It may live all the same: one that waits for a disk that hangs ends when
 *     the disk does not any more
 * @param progress what it has last reported as its progress; null if nothing, or if it is being ended
 * @param stoppedAt since when its time stands still for a suspension; null while its time runs
 */
record Running(
    long id,
    Action action,
    Script script,
    Moment begun,
    Duration given,
    Moment next,
    Fate fate,
    boolean killed,
    @Nullable String progress,
    @Nullable Moment stoppedAt) {

  static final Duration SLOW_CHECK = Duration.ofMillis(500);

  private static final Duration DISK_STALL_TIMEOUT = Duration.ofSeconds(60);

  static Running begun(long id, Action action, Script script, Moment now, Duration given) {
    return new Running(id, action, script, now, given, now.plus(given), Fate.FREE, false, null, null);
  }

  /** Whether its outcome counts. */
  enum Fate {
    /** It does. */
    FREE,
    /** It overran its time: failed, whatever it says. */
    OVERDUE,
    /** It was interrupted: what it says does not matter any more. */
    DROPPED,
  }

  Running doomed(Fate doom, Moment killAt) {
    return new Running(id, action, script, begun, given, killAt, doom, false, null, null);
  }

  Running killed(Fate doom, Moment givenUpAt) {
    return new Running(id, action, script, begun, given, givenUpAt, doom, true, null, null);
  }

  /** Gives it back the time for which it has stood still, and stops its time from now if {@code stopped}. */
  Running withTimeStopped(boolean stopped, Moment now) {
    Moment later = stoppedAt == null ? next : next.plus(now.since(stoppedAt));
    return new Running(id, action, script, begun, given, later, fate, killed, progress, stopped ? now : null);
  }

  /** A start and a promote may have to recover data, and a demote to write it, for as long as that takes. */
  boolean mayProgress(boolean leaseLasts) {
    return fate == Fate.FREE
        && (action == Action.START || action == Action.PROMOTE || (action == Action.DEMOTE && leaseLasts));
  }

  Running progressed(String text, Moment now) {
    return new Running(id, action, script, now, given, now.plus(given), fate, killed, text, null);
  }

  /** Most stalls end by themselves, and a server that waits for its disk cannot be stopped anyway. */
  Running extendedForDisk() {
    return fate == Fate.FREE && action == Action.STATUS && given.compareTo(DISK_STALL_TIMEOUT) < 0
        ? begun(id, action, script, begun, DISK_STALL_TIMEOUT)
        : this;
  }

  Running bounded(Moment bound) {
    boolean sooner = fate == Fate.FREE && bound.isBefore(next);
    return sooner
        ? new Running(id, action, script, begun, bound.since(begun), bound, fate, killed, progress, stoppedAt)
        : this;
  }
}
