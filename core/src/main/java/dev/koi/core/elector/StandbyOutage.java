package dev.koi.core.elector;

import dev.koi.core.replication.Condition;
import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A time in which a standby was never usable for long. Its grace begins anew whenever it returns
 * for a moment, or the master is interrupted, so this limits the sum of them (SAFETY S7).
 *
 * @param usableSince null while it is not usable
 */
public record StandbyOutage(Moment began, @Nullable Moment usableSince) {

  private static final Duration ENDS_AFTER = Duration.ofSeconds(2);

  /** A standby that cannot be reached is not merely waiting for its next attempt to connect. */
  private static final Duration LIMIT_UNREACHED = Duration.ofSeconds(15);

  /** Longer than the longest suspension and the reconnection after it. */
  private static final Duration LIMIT = Duration.ofSeconds(75);

  /** The outage after the standby was looked at; null if it has ended. */
  @Nullable StandbyOutage next(boolean usable, Moment now) {
    if (usableSince == null) {
      return usable ? new StandbyOutage(began, now) : this;
    }
    if (!now.isBefore(usableSince.plus(ENDS_AFTER))) {
      return null;
    }
    return usable ? this : new StandbyOutage(began, null);
  }

  /**
   * When it ends, or when the master stops waiting for a standby in this condition at the latest.
   */
  Moment limit(Condition standby) {
    if (usableSince != null) {
      return usableSince.plus(ENDS_AFTER);
    }
    boolean unreached =
        standby instanceof Condition.NotHeard || standby instanceof Condition.CutOff;
    return began.plus(unreached ? LIMIT_UNREACHED : LIMIT);
  }
}
