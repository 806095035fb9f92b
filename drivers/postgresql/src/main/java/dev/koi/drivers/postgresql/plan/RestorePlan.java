package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import java.time.Instant;
import java.util.Optional;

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
  private static final String OLDER_POINT =
      "For a point that is older than this backup, name an earlier one with --backup.";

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

  /** Why the recovery has ended before its target. koi cuts long lines, so advice has its own. */
  public String explainMiss(Optional<String> lastCommit, boolean isBeforeUpgrade) {
    String all = "--to latest" + (isBeforeUpgrade ? " --backup " + backup.label() : "");
    String reach =
        lastCommit
            .map(time -> " It reaches " + time + ".\n`" + all + "` restores all of it.")
            .orElse("");
    return target instanceof RestoreTarget.AtPoint(String name)
        ? "The archive has no restore point %s after the backup %s.\n%s"
            .formatted(name, backup.label(), OLDER_POINT)
        : "The archive ends before %s, or has a gap.%s".formatted(target.text(), reach);
  }

  public String explain() {
    return "It starts from the backup %s of %s, with %d MB, and follows timeline %d.%s"
        .formatted(
            backup.label(),
            Instant.ofEpochSecond(backup.time()),
            backup.bytes() >> 20,
            history.timeline(),
            target instanceof RestoreTarget.AtPoint ? " " + OLDER_POINT : "");
  }
}
