package dev.koi.core.delay;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The longest delays of the last {@value #DAYS} days. Of each series it keeps one delay a day, and
 * only while no later day has a longer one: no other can ever be the longest.
 *
 * @param sinceMillis when the recording began
 * @param delays by series, and in each the oldest first, which is also the longest
 */
public record DelayHistory(long sinceMillis, List<Delay> delays) {

  public static final int DAYS = 30;

  /** Twice the groups that a node can run, and the series that are not about a group. */
  static final int MOST_SERIES = 520;

  private static final long DAY_MILLIS = 86_400_000;

  public DelayHistory {
    delays = List.copyOf(delays);
  }

  /** The number of the day, in UTC. */
  public static long day(long wallMillis) {
    return Math.floorDiv(wallMillis, DAY_MILLIS);
  }

  /** With these too, and without what has expired or is dated by a clock that was far ahead. */
  public DelayHistory with(Collection<Delay> more, long nowMillis) {
    List<Delay> all = new ArrayList<>(delays);
    all.addAll(more);
    long today = day(nowMillis);
    all.removeIf(
        delay -> day(delay.wallMillis()) < today - DAYS || day(delay.wallMillis()) > today + 1);
    all.sort(
        Comparator.comparingLong((Delay delay) -> day(delay.wallMillis()))
            .thenComparing(Delay::took)
            .reversed());
    SortedMap<String, List<Delay>> bySeries = new TreeMap<>();
    for (Delay delay : all) {
      List<Delay> kept = bySeries.get(delay.series());
      if (kept == null && (bySeries.size() < MOST_SERIES || delay.kind() != Delay.Kind.LEASE)) {
        bySeries.put(delay.series(), new ArrayList<>(List.of(delay)));
      } else if (kept != null && delay.took().compareTo(kept.getFirst().took()) > 0) {
        kept.addFirst(delay);
      }
    }
    return new DelayHistory(
        Math.min(sinceMillis, nowMillis),
        bySeries.values().stream().flatMap(List::stream).toList());
  }

  /** The longest of each series. */
  public List<Delay> longest() {
    SortedMap<String, Delay> longest = new TreeMap<>();
    delays.forEach(delay -> longest.putIfAbsent(delay.series(), delay));
    return List.copyOf(longest.values());
  }

  /** How far back it reaches. */
  public Duration span(long nowMillis) {
    return Duration.ofMillis(Math.clamp(nowMillis - sinceMillis, 0, DAYS * DAY_MILLIS));
  }
}
