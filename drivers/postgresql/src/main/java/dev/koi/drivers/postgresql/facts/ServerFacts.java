package dev.koi.drivers.postgresql.facts;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * What the server answers to status.sql. A text is empty where there is nothing to say.
 *
 * @param loaded when this session last read the configuration
 * @param stranger the address of a client that acknowledges commits in the name of a standby
 * @param asyncCommits a lowered synchronous_commit, and for whom
 * @param readOnly {@code server}, or a database that refuses writes
 * @param replaying the position of replay while received WAL waits for it
 * @param awaited whether a statement such as DROP DATABASE waits for koi's session to end
 * @param writesLocally whether it runs no command or library that may change an archive
 * @param keptSegments wal_keep_size, in segments
 */
public record ServerFacts(
    State state,
    Archiver archiver,
    String loaded,
    long standbys,
    String stranger,
    String syncSetting,
    String asyncCommits,
    String readOnly,
    String listen,
    String replaying,
    boolean awaited,
    boolean writesLocally,
    boolean fsync,
    long connectionsLeft,
    long keptSegments) {

  /** A primary, or what a standby does. */
  public enum State {
    PRIMARY,
    STREAMING,
    PAUSED,
    IDLE
  }

  /** What the statistics say about archiving. */
  public enum Archiver {
    OFF,
    ON,
    FAILING
  }

  public static ServerFacts parse(String text) {
    Map<String, String> values = new TreeMap<>();
    Text.lines(text)
        .forEach(line -> values.put(Text.before(line, " "), Text.after(line, " ").strip()));
    UnaryOperator<String> field = name -> values.getOrDefault(name, "");
    try {
      return new ServerFacts(
          State.valueOf(field.apply("state").toUpperCase(Locale.ROOT)),
          Archiver.valueOf(field.apply("archiver").toUpperCase(Locale.ROOT)),
          field.apply("loaded"),
          Long.parseLong(values.getOrDefault("standbys", "0")),
          field.apply("stranger"),
          field.apply("actual_sync"),
          field.apply("async_commits"),
          field.apply("read_only"),
          field.apply("listen"),
          field.apply("replaying"),
          values.containsKey("awaited"),
          values.containsKey("local_writes"),
          field.apply("fsync").equals("on"),
          Long.parseLong(field.apply("connections_left")),
          Long.parseLong(field.apply("kept_segments")));
    } catch (IllegalArgumentException _) {
      throw Failure.unparsable("the server's status", text);
    }
  }

  public boolean isPrimary() {
    return state == State.PRIMARY;
  }
}
