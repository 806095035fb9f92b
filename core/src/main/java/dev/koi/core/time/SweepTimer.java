package dev.koi.core.time;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Paces a scan of a whole table, so that its cost a second does not grow with the table: the larger
 * it is, the longer the pause. A small table may be scanned at any time. Only for work that may be
 * late.
 */
public final class SweepTimer {

  private static final int SMALL_TABLE = 32;

  /** A table of 1,000 entries is scanned five times a second. */
  private static final Duration PAUSE_PER_ENTRY = Duration.ofNanos(200_000);

  private @Nullable Moment pausedUntil;

  /** Whether a table of this size may be scanned now; if so, the next pause begins. */
  public boolean tryStart(int entries, Moment now) {
    if (pausedUntil != null && now.isBefore(pausedUntil)) {
      return false;
    }
    pausedUntil = entries <= SMALL_TABLE ? null : now.plus(PAUSE_PER_ENTRY.multipliedBy(entries));
    return true;
  }

  /** The first moment from {@code wanted} on at which a scan may start. */
  public Moment earliest(Moment wanted) {
    return pausedUntil == null ? wanted : wanted.max(pausedUntil);
  }
}
