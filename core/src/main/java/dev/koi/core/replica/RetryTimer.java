package dev.koi.core.replica;

import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Exponential back-off between the attempts of one task. */
final class RetryTimer {

  private static final Duration FIRST = Duration.ofMillis(200);

  private Duration delay = FIRST;
  private @Nullable Moment due;

  boolean isDue(Moment now) {
    return due == null || !now.isBefore(due);
  }

  /** When the next attempt may begin; null: at once. */
  @Nullable Moment due() {
    return due;
  }

  /** Waits twice as long as the last time, up to a limit. */
  void backOff(Moment now, Duration longest) {
    Duration wait = delay.compareTo(longest) < 0 ? delay : longest;
    due = now.plus(wait);
    delay = wait.multipliedBy(2);
  }

  void waitFor(Moment now, Duration wait) {
    due = now.plus(wait);
  }

  /** The next attempt is due at once, and the one after it soon. */
  void reset() {
    delay = FIRST;
    due = null;
  }
}
