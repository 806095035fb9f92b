package dev.koi.drivers.postgresql.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.Lsn;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;

/** Where a recovery ends. */
public sealed interface RestoreTarget {

  /** The end of the archive. */
  record Latest() implements RestoreTarget {
    @Override
    public String text() {
      return "latest";
    }

    @Override
    public List<String> settings() {
      return List.of();
    }
  }

  /** A time in UTC. */
  record At(String text, long seconds) implements RestoreTarget {
    @Override
    public List<String> settings() {
      return List.of("recovery_target_time=" + text.replace("Z", "+00"));
    }
  }

  /** All that was written before this position in the WAL. */
  record AtPosition(long lsn) implements RestoreTarget {
    @Override
    public String text() {
      return "the position " + Lsn.format(lsn);
    }

    @Override
    public boolean isAfter(BackupSet backup) {
      return backup.end().lsn() <= lsn;
    }

    /** The record at the position may be the very commit that is to be undone. */
    @Override
    public List<String> settings() {
      return List.of("recovery_target_lsn=" + Lsn.format(lsn), "recovery_target_inclusive=off");
    }
  }

  /** A name from {@code pg_create_restore_point}. Only a recovery can find it. */
  record AtPoint(String name) implements RestoreTarget {
    @Override
    public String text() {
      return "the restore point " + name;
    }

    @Override
    public List<String> settings() {
      return List.of("recovery_target_name=" + name);
    }
  }

  /** The first moment at which the chosen backup is consistent. */
  record EndOfBackup() implements RestoreTarget {
    @Override
    public String text() {
      return "the end of the backup";
    }

    @Override
    public List<String> settings() {
      return List.of("recovery_target=immediate");
    }
  }

  /** Reads KOI_RESTORE_TO. */
  static RestoreTarget parse(String text) {
    String value = Text.after(text, " ");
    return switch (Text.before(text, " ")) {
      case "latest" -> new Latest();
      case "backup" -> new EndOfBackup();
      case "position" -> {
        if (!value.matches("\\p{XDigit}{1,8}/\\p{XDigit}{1,8}")) {
          throw new Failure(
              "--to-position: expected a position in the WAL such as 1/A0000028, found '"
                  + value
                  + "'.");
        }
        yield new AtPosition(Lsn.parse(value));
      }
      case "point" -> {
        if (value.isEmpty() || value.getBytes(UTF_8).length > 63) {
          throw new Failure("--to-point: the name of a restore point has 1 to 63 bytes.");
        }
        yield new AtPoint(value);
      }
      default -> {
        try {
          yield new At(text, OffsetDateTime.parse(text).toEpochSecond());
        } catch (DateTimeParseException _) {
          throw Failure.unparsable("the time to restore", text);
        }
      }
    };
  }

  String text();

  /** In seconds since 1970, if it is a time. Only what has happened before counts. */
  default long seconds() {
    return Long.MAX_VALUE;
  }

  /** False if a recovery from this backup is known to begin too late. */
  default boolean isAfter(BackupSet backup) {
    return backup.time() < seconds();
  }

  /** What tells the server to stop there. */
  List<String> settings();
}
