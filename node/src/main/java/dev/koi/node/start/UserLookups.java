package dev.koi.node.start;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Decides when the users and groups are looked up again, and what is wrong with the lookups. */
final class UserLookups {

  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration SLOW = Duration.ofSeconds(3);
  private static final Duration LONGEST = Duration.ofMinutes(5);

  private boolean isSlow;
  private @Nullable String trouble;

  /** {@code age} is the time since the last one began. */
  static boolean isDue(Duration age) {
    return age.compareTo(INTERVAL) >= 0;
  }

  /** A lookup still runs. Returns whether it is to be killed. */
  boolean runsFor(Duration age) {
    if (age.compareTo(SLOW) > 0) {
      isSlow = true;
      trouble = "takes more than " + SLOW.toSeconds() + " s";
    }
    return age.compareTo(LONGEST) > 0;
  }

  /** {@code error} is null after a success. A slow lookup stays a trouble until one is in time. */
  void ended(@Nullable String error) {
    if (!isSlow) {
      trouble = error == null ? null : "has failed (" + error + ")";
    }
    isSlow = false;
  }

  /** As the predicate of a sentence; null if there is none. */
  @Nullable String trouble() {
    return trouble;
  }
}
