package dev.koi.core.lease;

import java.time.Duration;

/**
 * The lease parameters P of a group (SAFETY, Words). A grant carries its own, and they never change
 * while it lasts: both sides count with the same numbers, whatever their files say by then.
 *
 * <pre>
 *   t0            +soft               +hard        +end                 +W
 *   |--renewed----|---demote runs-----|---cut------|---margin for drift-|-- next grant
 *   moment before   no renewal any      the guard    nothing of this      the electors'
 *   the answered    more                kills        epoch can live       clocks
 *   RENEW was sealed
 * </pre>
 *
 * @param renew I: how often the holder renews
 * @param soft Lsoft: unanswered for this long, the holder starts to demote
 * @param hard Lhard: unanswered for this long, what still runs is cut
 * @param budget K: how long a cut may take
 * @param end Lend: nothing that this lease allowed is alive any more; hard + budget at least
 * @param kind the group's class: what has ended all by then
 */
public record Timing(
    Duration renew, Duration soft, Duration hard, Duration budget, Duration end, GroupClass kind) {

  /** eps: how far two clocks' rates may be apart, in percent. */
  public static final int DRIFT_PERCENT = 1;

  private static final Duration ROUNDING = Duration.ofMillis(5);

  public Timing {
    require(renew.isPositive(), "renew_interval must be positive");
    require(3 * renew.toNanos() <= soft.toNanos(), "lease_soft must be at least 3 renew_intervals");
    require(soft.compareTo(hard) < 0, "lease_hard must be longer than lease_soft");
    require(budget.isPositive(), "guard_budget must be positive");
    require(atMost(hard.plus(budget), end), "the lease must end after lease_hard + guard_budget");
    require(end.compareTo(Duration.ofHours(1)) < 0, "a lease of an hour is no lease");
  }

  /** Of class graceful: the lease ends when the guard's cut is over. */
  public static Timing of(Duration renew, Duration soft, Duration hard, Duration budget) {
    return new Timing(renew, soft, hard, budget, hard.plus(budget), GroupClass.GRACEFUL);
  }

  /** The same with Lsoft and Lhard so much longer that W is this, unless it is that long already. */
  public Timing waitingFor(Duration wait) {
    long millis = wait.minus(ROUNDING).toMillis() * (100 - DRIFT_PERCENT) / (100 + DRIFT_PERCENT);
    Duration more = Duration.ofMillis(Math.max(0, millis - end.toMillis()));
    return new Timing(renew, soft.plus(more), hard.plus(more), budget, end.plus(more), kind);
  }

  /** The same of another class, which may have a watchdog device: then the lease outlives that too. */
  public Timing as(GroupClass other, Watchdog device) {
    Duration cut = hard.plus(budget);
    Duration reset = hard.plus(device.reset());
    boolean later = other == GroupClass.WATCHDOG && atMost(cut, reset);
    return new Timing(renew, soft, hard, budget, later ? reset : cut, other);
  }

  /** The same with the class of another lease; of class watchdog, also with its wait for the device. */
  public Timing withClassOf(Timing other) {
    Duration cut = hard.plus(budget);
    Duration reset = hard.plus(other.end.minus(other.hard));
    boolean later = other.kind == GroupClass.WATCHDOG && atMost(cut, reset);
    return new Timing(renew, soft, hard, budget, later ? reset : cut, other.kind);
  }

  /** Whether a machine with this device is surely reset before the lease has ended. */
  public boolean outlives(Watchdog device) {
    return atMost(hard.plus(device.reset()), end);
  }

  /**
   * W: how long an elector waits before it may give the group to someone else. Computed, never
   * typed: {@code ceil(Lend * (1 + eps) / (1 - eps)) + 5 ms}, so that the holder's clock may run slow
   * and the elector's fast by eps and the lease has still ended first.
   */
  public Duration electorWait() {
    long nanos = end.toNanos();
    long stretched = Math.ceilDiv(nanos * (100 + DRIFT_PERCENT), 100L - DRIFT_PERCENT);
    long millis = Math.ceilDiv(stretched, 1_000_000L);
    return Duration.ofMillis(millis).plus(ROUNDING);
  }

  /** How long a demote may take once the lease is lost (SAFETY R6). */
  public Duration demoteBound() {
    return hard.minus(soft);
  }

  /** R3: a promotion begins only while this much of the lease has not passed. */
  public Duration latestPromotion() {
    return Duration.ofNanos(soft.toNanos() - 2 * renew.toNanos());
  }

  /** When electors must know that a demotion is not confirmed: half of K is the guards', half the word's. */
  Duration latestDoubt() {
    return hard.plus(budget.dividedBy(2));
  }

  private static boolean atMost(Duration a, Duration b) {
    return a.compareTo(b) <= 0;
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
