package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import java.time.Instant;

/**
 * A recovery from a backup along a history to a target.
 *
 * @param endedTimeline the one that the restore takes the place of
 * @param highestTimeline the restored database must get a higher one
 * @param lastSegment the archive's last one of that history; empty if there is none
 */
public record RestorePlan(
    RestoreTarget target,
    BackupSet backup,
    TimelineHistory history,
    long endedTimeline,
    long highestTimeline,
    String lastSegment) {

  public RestorePlan withLastSegment(String segment) {
    return new RestorePlan(target, backup, history, endedTimeline, highestTimeline, segment);
  }

  /** Without a target, recovery ends at a missing segment as if that were the end. */
  public boolean endedAtGap(String lastRestored, Segments segments) {
    if (!(target instanceof RestoreTarget.Latest) || lastSegment.isEmpty()) {
      return false;
    }
    // After a promotion, the archive has the new history file long before the first segment.
    long limit =
        history
            .endOf(Segments.timelineOf(lastSegment))
            .map(end -> segments.floor(end) - segments.size())
            .orElse(Long.MAX_VALUE);
    return segments.start(lastRestored) < Math.min(segments.start(lastSegment), limit);
  }

  public String explain() {
    return "It starts from the backup %s of %s, with %d MB, and follows timeline %d."
        .formatted(
            backup.label(),
            Instant.ofEpochSecond(backup.time()),
            backup.bytes() >> 20,
            history.timeline());
  }
}
