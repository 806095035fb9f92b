package dev.koi.core.tenure;

import dev.koi.core.lease.Timing;
import dev.koi.core.message.Held;
import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What a holder remembers of its suspensions and silences (SAFETY S4, S7).
 *
 * @param since when the lease of the present one was last answered; null while the group serves
 * @param reportedUntil how long the standbys may take to reconnect after the last one
 * @param unanswered how long the holder has heard a leader and could not resume
 * @param waited the last moment at which that was so; null if it is not now
 */
public record Interruption(
    @Nullable Moment since,
    @Nullable Moment reportedUntil,
    Duration unanswered,
    @Nullable Moment waited) {

  public static final Interruption NONE = new Interruption(null, null, Duration.ZERO, null);

  private static final Duration RECONNECTION = Duration.ofSeconds(2);

  /** The standbys' ordinary grace covers a shorter one. */
  private static final Duration MIN_SILENCE = Duration.ofSeconds(1);

  private static final Duration MAX_BACKOFF = Duration.ofSeconds(20);

  /**
   * The group is suspended.
   *
   * @param waits whether a leader is heard
   */
  public Interruption suspended(Moment answered, boolean waits, Timing timing, Moment now) {
    Duration step = waited == null || !waits ? Duration.ZERO : now.since(waited);
    // A pause of the daemon is no time in which it has asked.
    Duration asked = step.compareTo(timing.renew()) < 0 ? step : timing.renew();
    return new Interruption(
        since == null ? answered : since,
        reportedUntil,
        unanswered.plus(asked),
        waits ? now : null);
  }

  /**
   * A renewal was answered so long after the one before, and the lease has lasted. A standby
   * doubles its wait between attempts, so after a silence it may need as long again.
   */
  public Interruption renewedAfter(Duration gap, Timing timing, Moment now) {
    Duration silence = gap.minus(timing.renew());
    if (since != null || silence.compareTo(MIN_SILENCE) < 0) {
      return this;
    }
    Moment until = now.plus(silence).min(now.plus(MAX_BACKOFF));
    return new Interruption(
        null, reportedUntil == null ? until : until.max(reportedUntil), unanswered, null);
  }

  /** The group runs, and has its addresses. */
  public Interruption serving(Moment now) {
    if (since != null) {
      Moment until = now.plus(now.since(since)).plus(RECONNECTION);
      return new Interruption(
          null, reportedUntil == null ? until : until.max(reportedUntil), unanswered, null);
    }
    return reportedUntil != null && now.isBefore(reportedUntil) ? this : NONE;
  }

  /** Whether the group is suspended, or still lacks its addresses. */
  public boolean isUnderWay() {
    return since != null;
  }

  /** Whether further renewals would only keep the leader from replacing this master. */
  public boolean isExhausted(Timing timing) {
    return waited != null && unanswered.compareTo(timing.electorWait()) > 0;
  }

  /** What the electors are told. */
  public Held.Continuity continuity() {
    if (since != null) {
      return Held.Continuity.SUSPENDED;
    }
    return reportedUntil == null ? Held.Continuity.STEADY : Held.Continuity.RESUMED;
  }
}
