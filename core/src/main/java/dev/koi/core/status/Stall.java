package dev.koi.core.status;

import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long a position in the log has stood still behind its target. A position that is
 * behind and advances is not stalled.
 *
 * @param since when it was first seen at this position and behind; null while it is not behind
 */
public record Stall(long position, @Nullable Moment since) {

  public static final Stall NONE = new Stall(0, null);

  public Stall observe(long current, long target, Moment now) {
    if (current >= target) {
      return NONE;
    }
    return since != null && current == position ? this : new Stall(current, now);
  }

  public boolean exceeds(Duration limit, Moment now) {
    return since != null && now.since(since).compareTo(limit) > 0;
  }
}
