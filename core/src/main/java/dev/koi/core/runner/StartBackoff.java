package dev.koi.core.runner;

import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Slows down the starts of a service that does not stay up. The answer of a status leads to the
 * next action at once, so without it a status that always says "stopped" would start the service in
 * a tight loop.
 *
 * @param starts since the service was last found healthy
 * @param notBefore the earliest next start; null if it may be at once
 */
record StartBackoff(int starts, @Nullable Moment notBefore) {

  static final StartBackoff NONE = new StartBackoff(0, null);

  private static final int IMMEDIATE_STARTS = 3;
  private static final int MAX_DOUBLINGS = 20;
  private static final Duration FIRST_DELAY = Duration.ofMillis(250);

  /** After one more start. The delay doubles up to {@code longest}. */
  StartBackoff started(Moment now, Duration longest) {
    int count = Math.min(starts + 1, IMMEDIATE_STARTS + MAX_DOUBLINGS);
    if (count < IMMEDIATE_STARTS) {
      return new StartBackoff(count, null);
    }
    Duration delay = FIRST_DELAY.multipliedBy(1L << (count - IMMEDIATE_STARTS));
    return new StartBackoff(count, now.plus(delay.compareTo(longest) < 0 ? delay : longest));
  }

  boolean delays(Moment now) {
    return notBefore != null && now.isBefore(notBefore);
  }

  /** Whether even a delayed start has not helped. */
  boolean isLooping() {
    return starts > IMMEDIATE_STARTS;
  }
}
