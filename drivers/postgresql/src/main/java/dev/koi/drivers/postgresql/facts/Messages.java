package dev.koi.drivers.postgresql.facts;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.policy.ProgramLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the cause in what the server and psql have written. */
public final class Messages {
  private static final Pattern SEVERE = Pattern.compile("(?:FATAL|PANIC|ERROR):  (.*)");
  private static final Pattern LEVEL = Pattern.compile("\\b([A-Z]{3,9}[1-5]?):  ");
  private static final Pattern CRASH =
      Pattern.compile("PANIC:  (.*)|(?:LOG:  |\")([^\"]* was terminated by signal [^\"]*)");
  private static final Pattern REPLAY_ENDED =
      Pattern.compile("startup process .* exited with exit code");
  private static final Pattern COMPLAINT = Pattern.compile("(?:LOG|FATAL):  (.*)");

  /** A session that a start or a stop turns away is not why a server has failed. */
  private static final Pattern PROGRAM_ERROR =
      Pattern.compile(
          "(?:^\\w+: error: |ERROR: (?=\\[)|(?:ERROR|FATAL|PANIC):  "
              + "(?!.*the database system is|.* due to administrator))(.*)");

  /**
   * Nor is a standby's receiver, which fails for as long as the master is away. It quotes the
   * master's errors, also in further lines, which begin with a tab.
   */
  private static final Pattern START_ERROR =
      Pattern.compile(
          "^(?!\\t|.*(?:the database system is|due to administrator|requested WAL segment"
              + "|could not connect to the primary| WAL stream)).*?(?:ERROR|FATAL|PANIC):  (.*)");

  private Messages() {}

  /** An empty log for one start of the server. */
  public static ProgramLog newStartLog() {
    return new ProgramLog(START_ERROR);
  }

  /** An empty log for the server, its tools or pgBackRest. */
  public static ProgramLog newLog() {
    return new ProgramLog(PROGRAM_ERROR);
  }

  /** A warning, as at each login, is not the cause of a failure. */
  public static String withoutWarnings(String errors) {
    List<String> kept = new ArrayList<>();
    boolean warning = false;
    for (String line : Text.lines(errors)) {
      if (!line.startsWith("DETAIL:") && !line.startsWith("HINT:")) {
        warning = line.startsWith("WARNING:");
      }
      if (!warning) {
        kept.add(line);
      }
    }
    return String.join("\n", kept);
  }

  /** The lines of errors that end a process. A statement's error can quote a client's values. */
  public static List<String> fatalLines(List<String> log) {
    List<String> kept = new ArrayList<>();
    boolean fatal = false;
    for (String line : log) {
      Matcher level = LEVEL.matcher(line);
      if (!line.startsWith("\t") && level.find()) {
        fatal =
            level.group(1).matches("FATAL|PANIC")
                || (fatal && level.group(1).matches("DETAIL|HINT"));
        if (fatal) {
          kept.add(line);
        }
      }
    }
    return kept;
  }

  /** The last fatal error of the server that started last; empty if there is none. */
  public static String lastError(List<String> log) {
    for (String line : fatalLines(sinceStart(log)).reversed()) {
      Matcher error = SEVERE.matcher(line);
      if (error.find()
          && !Text.containsAny(line, "the database system is", "due to administrator")) {
        return error.group(1);
      }
    }
    return "";
  }

  /** Why the server that started last has ended by itself. */
  public static Optional<String> crash(List<String> log) {
    return sinceStart(log).stream()
        .map(CRASH::matcher)
        .filter(Matcher::find)
        .findFirst()
        .map(found -> found.group(found.group(1) == null ? 2 : 1))
        .or(() -> replayFailure(sinceStart(log)));
  }

  /** Replay ends with an ordinary error if this machine lacks the folder of a new tablespace. */
  private static Optional<String> replayFailure(List<String> log) {
    List<String> before =
        log.stream().takeWhile(line -> !REPLAY_ENDED.matcher(line).find()).toList();
    return Optional.of(lastError(before))
        .filter(cause -> before.size() < log.size() && !cause.isEmpty());
  }

  /** The lines of the server that started last. */
  public static List<String> sinceStart(List<String> log) {
    return log.reversed().stream()
        .takeWhile(line -> !line.contains("starting PostgreSQL"))
        .toList()
        .reversed();
  }

  /** The first fault that {@code postgres -C} names, and its place. */
  public static String configurationError(String errors) {
    String cause = "";
    for (Matcher found = COMPLAINT.matcher(errors); found.find(); ) {
      if (cause.isEmpty()) {
        cause = found.group(1);
      } else if (found.group(1).contains("contains errors") && !cause.contains("in file")) {
        return cause + "; " + found.group(1);
      }
    }
    return cause.isEmpty() ? Text.afterLast(errors, "\n") : cause;
  }

  public static boolean isOutOfConnections(String errors) {
    return Text.containsAny(
        errors, "too many clients", "too many connections", "max_wal_senders", "connection slots");
  }

  /** Whether a master turns a login away because it is full or stops, which its node reports. */
  public static boolean isMastersOwnProblem(String errors) {
    return Text.containsAny(
        errors,
        "too many clients",
        "connection slots",
        "the database system is",
        "due to administrator");
  }

  /** Whether a connection has failed without any answer, as it does during a network fault. */
  public static boolean isSilence(String errors) {
    return Text.containsAny(
        errors, "timed out", "No route to", "is unreachable", "Temporary failure in name");
  }

  /** Whether the server has answered with an error, at the login or later. */
  public static boolean isFromServer(String errors) {
    return SEVERE.matcher(errors).find();
  }

  /** Whether a statement has failed because of the disk or the memory. */
  public static boolean isFaultOfTheMachine(String errors) {
    return Text.containsAny(errors, "could not ", "invalid page", "corrupt", "out of ");
  }

  /** Whether an administrator has shut koi out. A restart or a failover would not change that. */
  public static boolean isLoginRefused(String errors) {
    return isDatabaseUnusable(errors)
        || Text.containsAny(
            errors,
            "authentication failed",
            "no password supplied",
            "pg_hba.conf",
            "does not exist",
            "not permitted to log in",
            "permission denied",
            "must be superuser");
  }

  /** Whether the database postgres is missing, closed, or lacks the language of koi's scripts. */
  public static boolean isDatabaseUnusable(String errors) {
    return Text.containsAny(
        errors,
        "database \"postgres\" does not exist",
        "database \"postgres\" is not currently accepting",
        "invalid database \"postgres\"",
        "language \"plpgsql\" does not exist");
  }

  /** Whether a login has met a database that is being dropped, or that was closed just now. */
  public static boolean isDatabaseClosed(String errors) {
    return Text.containsAny(errors, "invalid database", "is not currently accepting");
  }

  /** The first line of pgBackRest's error. One that ends in a colon has its cause in the next. */
  public static String backrestCause(String error) {
    String first = Text.before(error, "\n").strip();
    String next = Text.before(Text.after(error, "\n"), "\n").strip();
    return first.endsWith(":") && !next.isEmpty()
        ? next + "; " + first.substring(0, first.length() - 1)
        : first;
  }

  /** The cause in the first line of a failed connection. */
  public static String connectionCause(String errors) {
    String line = Text.before(errors, "\n");
    return line.contains(" failed: ") ? Text.after(line, " failed: ") : line;
  }

  /** Whether this is the title of the server's process of this kind, such as {@code startup}. */
  public static boolean isTitleOf(String kind, String title) {
    // A client's session has its user and database there, and later its address or [local].
    return title.startsWith("postgres:")
        && (title + " ").contains(" " + kind + " ")
        && !title.contains("[local]")
        && !title.matches("(?s).*\\([0-9].*\\).*");
  }
}
