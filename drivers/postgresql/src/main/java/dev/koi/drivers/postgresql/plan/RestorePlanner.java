package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Chooses among backups and timelines. */
public final class RestorePlanner {
  private RestorePlanner() {}

  /**
   * What is to be restored.
   *
   * @param timeline the user's choice; 0 without one
   * @param runningTimeline that of this node, if it is the primary of the stanza's database; else 0
   * @param now seconds since 1970
   */
  public record Request(RestoreTarget target, long timeline, long runningTimeline, long now) {}

  /** Fails with the cause if the target cannot be reached, or has two meanings. */
  public static RestorePlan plan(
      Request request, List<BackupSet> backups, ArchiveTimelines archive) {
    if (backups.isEmpty()) {
      throw new Failure("There is no backup. `koi replica backup` takes one.");
    }
    if (request.timeline > archive.highest()) {
      throw new Failure(
          "--timeline: the archive has no timeline %d. Its highest is %d."
              .formatted(request.timeline, archive.highest()));
    }
    boolean running = request.runningTimeline > 0;
    boolean chosen = request.timeline > 0;
    long current =
        running ? request.runningTimeline : chosen ? request.timeline : archive.highest();
    RestoreTarget target = request.target;
    TimelineHistory newest = archive.history(chosen ? request.timeline : current);
    if (!chosen) {
      archive.refuseAmbiguity(
          newest, running ? request.now : archive.lastWrite(newest), target.seconds());
    }
    TimelineHistory history = inUseAt(target.seconds(), newest, archive);
    BackupSet backup =
        latestBackup(backups, history, target.seconds())
            .orElseThrow(() -> noBackup(target, backups, history));
    return new RestorePlan(
        target,
        backup,
        history,
        current,
        Math.max(current, archive.highest()),
        archive.lastSegment(history));
  }

  /** Each restore has noted in its history file which timeline it ended, and when. */
  private static TimelineHistory inUseAt(
      long time, TimelineHistory history, ArchiveTimelines archive) {
    for (TimelineHistory.Restore restore : history.restores()) {
      if (restore.time() > time && restore.ended() < history.timeline()) {
        return inUseAt(time, archive.history(restore.ended()), archive);
      }
    }
    return history;
  }

  private static Failure noBackup(
      RestoreTarget target, List<BackupSet> backups, TimelineHistory history) {
    long first = backups.getFirst().time() + 1;
    return new Failure(
        target.seconds() < first
            ? "%s is before the oldest backup. The earliest possible time is %s."
                .formatted(target.text(), Instant.ofEpochSecond(first))
            : "No backup leads to %s, which is on timeline %d."
                .formatted(target.text(), history.timeline()));
  }

  /** The latest one that leads to this history, and has ended before that time. */
  public static Optional<BackupSet> latestBackup(
      List<BackupSet> backups, TimelineHistory history, long before) {
    return backups.reversed().stream()
        .filter(backup -> backup.time() < before && history.contains(backup.end()))
        .findFirst();
  }

  /**
   * The last full backup ended some time after its place in the schedule, so half a day less is
   * enough.
   */
  public static boolean isFullBackupDue(List<BackupSet> backups, long days, long now) {
    long last = backups.stream().filter(BackupSet::full).mapToLong(BackupSet::time).max().orElse(0);
    return now - last >= Duration.ofDays(days).minusHours(12).toSeconds();
  }
}
