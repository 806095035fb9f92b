package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;

/** Finds the times that a repository can restore: from a backup to the first missing segment. */
public final class RestorePeriods {
  private RestorePeriods() {}

  /** In seconds since 1970. */
  public record Period(long from, long to) {}

  /**
   * The oldest first.
   *
   * @param archived the names of all segments
   * @param arrival when a segment reached the repository
   */
  public static List<Period> of(
      List<BackupSet> backups,
      TimelineHistory newest,
      LongFunction<TimelineHistory> histories,
      Set<String> archived,
      ToLongFunction<String> arrival) {
    List<Period> periods = new ArrayList<>();
    Set<String> reached = new TreeSet<>();
    for (BackupSet backup : backups) {
      String last = backup.endSegment();
      if (!archived.contains(last) || reached.contains(last)) {
        continue;
      }
      Segments segments = Segments.fitting(backup.end().lsn(), last);
      TimelineHistory history =
          newest.contains(backup.end()) ? newest : histories.apply(backup.end().timeline());
      for (String next = history.segmentAt(segments.end(last), segments);
          archived.contains(next);
          next = history.segmentAt(segments.end(last), segments)) {
        last = next;
        reached.add(next);
      }
      long from = backup.time() + 1;
      add(periods, new Period(from, Math.max(from, arrival.applyAsLong(last))));
    }
    return periods;
  }

  /** A backup on a timeline that a restore has ended lies within the period of an earlier one. */
  private static void add(List<Period> periods, Period next) {
    if (periods.isEmpty() || periods.getLast().to < next.from) {
      periods.add(next);
    } else {
      Period last = periods.removeLast();
      periods.add(new Period(last.from, Math.max(last.to, next.to)));
    }
  }
}
