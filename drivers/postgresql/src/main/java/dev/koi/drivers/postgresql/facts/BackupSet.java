package dev.koi.drivers.postgresql.facts;

import java.util.Optional;

/**
 * One backup in the repository.
 *
 * @param time when it ended, in seconds since 1970
 */
public record BackupSet(
    String label, boolean full, long time, Position end, long bytes, String endSegment) {

  /** Empty for a backup without WAL positions, such as one of a stopped server. */
  static Optional<BackupSet> parse(Json backup) {
    String segment = backup.at("archive", "stop").text();
    String end = backup.at("lsn", "stop").text();
    if (!Segments.isSegment(segment) || end.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new BackupSet(
            backup.at("label").text(),
            backup.at("type").text().equals("full"),
            backup.number("timestamp", "stop"),
            new Position(Segments.timelineOf(segment), Lsn.parse(end)),
            backup.number("info", "size"),
            segment));
  }
}
