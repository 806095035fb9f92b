package dev.koi.core.replica;

import dev.koi.core.time.Moment;
import org.jspecify.annotations.Nullable;

/** The earliest moment for which a step has asked to be followed by another. */
final class WakeTime {

  private @Nullable Moment earliest;

  void clear() {
    earliest = null;
  }

  void at(@Nullable Moment due) {
    earliest = earlier(earliest, due);
  }

  /** If the timer is not due, a step follows when it is. */
  boolean isDue(RetryTimer timer, Moment now) {
    at(timer.isDue(now) ? null : timer.due());
    return timer.isDue(now);
  }

  /** The earliest of the three; null if none is set. */
  @Nullable Moment orEarlier(@Nullable Moment one, @Nullable Moment other) {
    return earlier(earlier(earliest, one), other);
  }

  private static @Nullable Moment earlier(@Nullable Moment one, @Nullable Moment other) {
    return one == null ? other : other == null ? one : one.min(other);
  }
}
