package dev.koi.core.elector;

import dev.koi.core.message.Held;
import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A time in which a standby was never usable for long. Its grace begins anew whenever it returns
 * for a moment, or the master is interrupted, so this limits the sum of them (SAFETY S7).
 *
 * @param usableSince null while it is not usable
 * @param master how the master was when it was last looked at; null if it was silent
 * @param changes how often the standby or the master has come or gone, up to the limit
 */
public record StandbyOutage(
    Moment began, @Nullable Moment usableSince, Held.@Nullable Continuity master, int changes) {

  private static final Duration ENDS_AFTER = Duration.ofSeconds(2);
  private static final Duration LIMIT = Duration.ofSeconds(15);

  /** More than one interruption causes, however long it is. */
  private static final int MAX_CHANGES = 6;

  /** The outage after this look at standby and master; null if there is none. */
  static @Nullable StandbyOutage next(
      @Nullable StandbyOutage last, boolean usable, Held.@Nullable Continuity master, Moment now) {
    if (last == null
        || (last.usableSince != null && !now.isBefore(last.usableSince.plus(ENDS_AFTER)))) {
      return usable ? null : new StandbyOutage(now, null, master, 0);
    }
    if (usable == (last.usableSince != null) && master == last.master) {
      return last;
    }
    Moment usableSince = !usable ? null : last.usableSince == null ? now : last.usableSince;
    return new StandbyOutage(
        last.began, usableSince, master, Math.min(last.changes + 1, MAX_CHANGES));
  }

  /**
   * When it ends if the standby is usable, and else when the master stops waiting; null if it has
   * no limit.
   */
  @Nullable Moment limit() {
    if (usableSince != null) {
      return usableSince.plus(ENDS_AFTER);
    }
    return changes < MAX_CHANGES ? null : began.plus(LIMIT);
  }
}
