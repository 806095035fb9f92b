package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;

/**
 * The timelines of an archive. It can have two histories that went on side by side, as after a
 * restore on a second cluster. The highest number then does not tell which one the user means.
 *
 * @param histories gives a timeline's history file, if the archive has it
 */
public record ArchiveTimelines(
    String stanza,
    long highest,
    List<Arrival> arrivals,
    LongFunction<Optional<TimelineHistory>> histories) {

  /** When a backup, or the last segment of a timeline, reached the repository. */
  public record Arrival(long time, Position end, String segment) {}

  TimelineHistory history(long timeline) {
    return histories
        .apply(timeline)
        .orElseThrow(() ->
            new Failure(
                "The archive lacks timeline "
                    + timeline
                    + ". `koi status` says whether archiving fails."));
  }

  /** Without the file, no restore counts as shared. */
  private TimelineHistory historyOf(Arrival arrival) {
    long timeline = arrival.end.timeline();
    return histories.apply(timeline).orElse(new TimelineHistory(timeline, ""));
  }

  long lastWrite(TimelineHistory history) {
    return lastSharedWrite(history, history);
  }

  private long lastSharedWrite(TimelineHistory history, TimelineHistory other) {
    return arrivals.stream()
        .filter(each -> history.contains(each.end) && other.contains(each.end))
        .mapToLong(Arrival::time)
        .max()
        .orElse(0);
  }

  /** An earlier timeline may go on beyond its end in this history. */
  String lastSegment(TimelineHistory history) {
    return arrivals.stream()
        .filter(each -> history.containsTimeline(each.end.timeline()))
        .map(Arrival::segment)
        .max(Comparator.naturalOrder())
        .orElse("");
  }

  /**
   * The newest arrival outside this history that came after its last write, or after the restore
   * that should have ended the other timeline. A target before that moment has only one meaning.
   */
  Optional<Arrival> rival(TimelineHistory history, long lastWrite, long target) {
    List<Arrival> outside =
        arrivals.stream()
            .filter(each -> !history.contains(each.end))
            .sorted(
                Comparator.comparingLong(Arrival::time)
                    .thenComparingLong(each -> each.end.timeline()))
            .toList();
    Set<Long> seen = new TreeSet<>();
    for (Arrival arrival : outside.reversed()) {
      if (seen.add(arrival.end.timeline())) {
        TimelineHistory other = historyOf(arrival);
        // Nothing notes when a foreign server began, so it may be just after the last shared write.
        boolean foreign = history.isForeignBranchOf(other);
        long since =
            foreign
                ? lastSharedWrite(history, other)
                : history.restoreNotIn(other).map(TimelineHistory.Restore::time).orElse(lastWrite);
        if ((foreign || arrival.time > since) && target >= since) {
          return Optional.of(arrival);
        }
      }
    }
    return Optional.empty();
  }

  void refuseAmbiguity(TimelineHistory history, long lastWrite, long target) {
    Optional<Arrival> rival = rival(history, lastWrite, target);
    if (rival.isPresent()) {
      TimelineHistory other = historyOf(rival.get());
      throw new Failure(
          String.join(
              " ",
              "The stanza "
                  + stanza
                  + " has two histories, as after a restore on a second cluster.",
              describe(history, lastWrite, other),
              describe(other, rival.get().time, history),
              "Choose one with --timeline %d or --timeline %d."
                  .formatted(history.timeline(), other.timeline()),
              "During an upgrade, run `koi upgrade finalize` first."));
    }
  }

  private static String describe(TimelineHistory history, long lastWrite, TimelineHistory other) {
    String origin =
        history
            .restoreNotIn(other)
            .map(restore ->
                "comes from a restore at " + Instant.ofEpochSecond(restore.time()) + ", and ")
            .orElse("");
    return "Timeline %d %swas last written at %s."
        .formatted(history.timeline(), origin, Instant.ofEpochSecond(lastWrite));
  }
}
