package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Failure;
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
    public long seconds() {
      return Long.MAX_VALUE;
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

  static RestoreTarget parse(String text) {
    try {
      return text.equals("latest")
          ? new Latest()
          : new At(text, OffsetDateTime.parse(text).toEpochSecond());
    } catch (DateTimeParseException _) {
      throw Failure.unparsable("the time to restore", text);
    }
  }

  String text();

  /** In seconds since 1970. Only what has happened before counts. */
  long seconds();

  /** What tells the server to stop there. */
  List<String> settings();
}
