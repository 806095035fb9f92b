package dev.koi.core.lease;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Values that were chosen together (key {@code time.profile}). Each may be overridden by its own key.
 *
 * @param name as written in koi.conf
 * @param lease the lease parameters
 * @param heartbeat how often a node says that it is there
 * @param statusInterval how often {@code status} scripts run
 * @param firstPromotionWait the longest that a fresh leader waits for nodes that it has not heard yet
 * @param election how long the voters of a store miss their leader before they elect another one, at least
 *     and at most
 */
public record Profile(
    String name,
    Timing lease,
    Duration heartbeat,
    Duration statusInterval,
    Duration firstPromotionWait,
    Patience election) {

  /** Between these each voter draws anew: at one and the same moment all would vote for themselves. */
  public record Patience(Duration shortest, Duration longest) {

    /** As drawn out as the profiles' are. */
    public static Patience of(Duration shortest) {
      return new Patience(shortest, shortest.multipliedBy(5).dividedBy(3));
    }
  }

  private static final Patience QUICK = new Patience(millis(180), millis(300));

  /**
   * For groups that only move addresses, on a quiet LAN with real-time priority. W is 220 ms. The holder
   * rides out a stall of Lsoft - I, 95 ms. Two heartbeats fit into I, so every second one carries the round
   * of a renewal. A silent leader is then missed at most 97 ms after the last answered renewal, which leaves
   * 33 ms of the lease to elect the next.
   */
  public static final Profile INSTANT =
      new Profile(
          "instant",
          lease(35, 130, 150, 60),
          millis(17),
          millis(1000),
          millis(500),
          new Patience(millis(70), millis(80)));

  /** Below a second without a network or disk to match is for people who measured theirs. */
  public static final Profile FAST =
      new Profile("fast", lease(100, 350, 450, 250), millis(40), millis(1000), millis(500), QUICK);

  public static final Profile NORMAL =
      new Profile(
          "normal",
          lease(150, 800, 1600, 400),
          millis(50),
          millis(10_000),
          millis(3000),
          new Patience(millis(300), millis(450)));

  /** With a device of one second. */
  public static final Profile WATCHDOG =
      new Profile(
          "watchdog",
          lease(100, 350, 450, 250).as(GroupClass.WATCHDOG, new Watchdog(millis(1000))),
          millis(40),
          millis(1000),
          millis(500),
          QUICK);

  /**
   * For slow demotes and shared virtual machines: it rides out a stall of 3 s, and {@code demote} has 10 s on
   * a lost lease. Lsoft covers the stall, a renewal interval and an election. K is more than twice the stall,
   * because a node whose guards were late by K/2 hands over (SAFETY G6).
   */
  public static final Profile RELAXED =
      new Profile(
          "relaxed",
          lease(500, 6000, 16_000, 7000),
          millis(200),
          millis(10_000),
          millis(3000),
          new Patience(millis(1000), millis(1500)));

  /** What {@link #PATIENT} outlasts. */
  public static final Duration LONG_PAUSE = Duration.ofSeconds(30);

  /**
   * For machines that a cloud or a snapshot pauses. Lsoft covers the pause, a renewal interval, and finding
   * the leader that was elected meanwhile. K is more than twice the pause (SAFETY G6), which is most of W.
   * The heartbeat and the election are those of relaxed, so that nodes can change between the two one by one.
   */
  public static final Profile PATIENT =
      new Profile(
          "patient",
          lease(500, 35_000, 45_000, 64_000),
          RELAXED.heartbeat(),
          RELAXED.statusInterval(),
          RELAXED.firstPromotionWait(),
          RELAXED.election());

  public static final List<Profile> ALL = List.of(INSTANT, FAST, NORMAL, RELAXED, PATIENT, WATCHDOG);

  /** The profile of this name, in any case. */
  public static Optional<Profile> named(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "instant" -> Optional.of(INSTANT);
      case "fast" -> Optional.of(FAST);
      case "normal" -> Optional.of(NORMAL);
      case "relaxed" -> Optional.of(RELAXED);
      case "patient" -> Optional.of(PATIENT);
      case "watchdog" -> Optional.of(WATCHDOG);
      default -> Optional.empty();
    };
  }

  private static Timing lease(long renew, long soft, long hard, long budget) {
    return Timing.of(millis(renew), millis(soft), millis(hard), millis(budget));
  }

  private static Duration millis(long millis) {
    return Duration.ofMillis(millis);
  }
}
