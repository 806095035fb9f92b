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

  /** The outage after the standby was seen in this condition; null if there is none. */
  static @Nullable StandbyOutage next(@Nullable StandbyOutage last, Condition standby, Moment now) {
    boolean usable = standby instanceof Condition.Usable;
    if (last == null
        || (last.usableSince != null && now.since(last.usableSince).compareTo(ENDS_AFTER) >= 0)) {
      return usable ? null : new StandbyOutage(now, null);
    }
    return usable && last.usableSince != null
        ? last
        : new StandbyOutage(last.began, usable ? now : null);
  }

  /** When the master stops waiting for a standby in this condition at the latest. */
  Moment limit(Condition standby) {
    boolean unreached =
        standby instanceof Condition.NotHeard || standby instanceof Condition.CutOff;
    return began.plus(unreached ? LIMIT_UNREACHED : LIMIT);
  }
}
