package dev.koi.core.replica;

import dev.koi.core.reason.RunnerWords;
import dev.koi.core.reason.ScriptOutcome;
import dev.koi.core.replication.Position;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.ScriptLines;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.ReplicaAction;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The one replication script that may run at a time, with its time-out and its interruption. */
final class ScriptSlot {

  /**
   * Apart from the ids of a group's other scripts, which count from 1, and of its clean-up
   * programs.
   */
  static final long FIRST_ID = 1L << 38;

  private static final Duration KILL_GRACE = Duration.ofSeconds(1);
  private static final Duration POSITION_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(30);

  /** It may copy the whole database. */
  private static final Duration FOLLOW_TIMEOUT = Duration.ofHours(6);

  private static final Duration BACKUP_TIMEOUT = Duration.ofHours(24);

  /** How many suspensions may put off a result. A script that hangs must time out in the end. */
  private static final int MAX_SUSPENSIONS = 3;

  /**
   * How a task ended.
   *
   * @param outcome null if it was interrupted
   * @param lines the last lines of its output and its errors
   */
  record Result(ReplicaTask task, @Nullable ScriptOutcome outcome, List<String> lines) {

    boolean succeeded() {
      return outcome != null && outcome.succeeded();
    }

    /** The last line that is a position, since a warning may follow it; null if there is none. */
    @Nullable Position position() {
      for (String line : succeeded() ? lines.reversed() : List.<String>of()) {
        if (line.matches("[ \\t]*\\d[\\d \\t]*")) {
          try {
            return Position.parse(line);
          } catch (IllegalArgumentException _) {
            return null; // too long or too large: failure() quotes the line
          }
        }
      }
      return null;
    }

    /** What a standby's clients can read, if the call says so and that is a position; else null. */
    @Nullable Position readable() {
      for (String line : lines) {
        String text = ScriptLines.text("KOI_READABLE", line);
        if (text != null && text.matches("\\d{1,18}( \\d{1,18}){0,7}")) {
          return Position.parse(text);
        }
      }
      return null;
    }

    /** How far what clients can read is behind the position; 0 if the call does not say. */
    long backlog() {
      Position readable = readable();
      Position position = position();
      return readable == null || position == null
          ? 0
          : Objects.requireNonNullElse(readable.lagBehind(position), Long.MAX_VALUE);
    }

    /** The major version that the call names, as 1000 × major + minor; else 0. */
    int version() {
      for (String line : lines) {
        String text = ScriptLines.text("KOI_VERSION", line);
        if (text != null && text.matches("\\d{1,3}(\\.\\d{1,3})?")) {
          String[] numbers = (text + ".0").split("\\.", -1);
          return 1000 * Integer.parseInt(numbers[0]) + Integer.parseInt(numbers[1]);
        }
      }
      return 0;
    }

    /** Whether a master's monitoring call says that the standbys may lack acknowledged writes. */
    boolean saysUnprotected() {
      return lines.stream().anyMatch(line -> line.strip().equals("KOI_UNPROTECTED"));
    }

    /** Why it failed, or printed no position. */
    String failure() {
      String cause =
          outcome == null
              ? "interrupted"
              : succeeded()
                  ? "it printed no line of 1 to " + Position.MAX_NUMBERS + " integers below 2^63"
                  : RunnerWords.say(outcome);
      List<String> said = lines.stream().filter(line -> !line.isBlank()).toList();
      String log =
          said.stream()
              .flatMap(line -> Stream.ofNullable(ScriptLines.text("KOI_LOG", line)))
              .reduce("", (_, path) -> " (see " + path + ")");
      return said.isEmpty() ? cause : cause + "; last output: " + said.getLast().strip() + log;
    }
  }

  private enum Signal {
    NONE,
    TERM,
    KILL,
  }

  private final Consumer<ReplicaOutput> out;
  private long id;
  private @Nullable ReplicaTask task;
  private Signal signal = Signal.NONE;
  private boolean interrupted;

  /** The suspensions that have met a script since one last had an outcome. */
  private int suspensions;

  private @Nullable String progress;
  private Duration timeout = Duration.ZERO;
  private Moment deadline = Moment.ofNanos(0);

  ScriptSlot(Consumer<ReplicaOutput> out, long firstId) {
    this.out = out;
    this.id = firstId;
  }

  /** What runs, also while it is being ended; null if nothing does. */
  @Nullable ReplicaTask task() {
    return task;
  }

  @Nullable Moment deadline() {
    return task == null ? null : deadline;
  }

  /** The time-out of a script, and the time that ending it may take. */
  static Duration longestRun(ServiceSpec service, ReplicaAction action) {
    return timeout(service, action).plus(KILL_GRACE.multipliedBy(2));
  }

  private static Duration timeout(ServiceSpec service, ReplicaAction action) {
    Duration usual =
        switch (action) {
          case POSITION -> POSITION_TIMEOUT;
          case FOLLOW -> FOLLOW_TIMEOUT;
          case SYNC -> SYNC_TIMEOUT;
          case BACKUP -> BACKUP_TIMEOUT;
        };
    return service.options().timeout(action.word(), usual);
  }

  void launch(ServiceSpec service, ReplicaTask next, Moment now) {
    if (task != null) {
      throw new IllegalStateException(next + " while " + task + " runs");
    }
    task = next;
    signal = Signal.NONE;
    interrupted = false;
    progress = null;
    timeout = timeout(service, next.action());
    deadline = now.plus(timeout);
    out.accept(new ReplicaOutput.Launch(++id, service, next));
  }

  /** Restarts the time-out of a call that may have to recover or copy data. */
  void progressed(long launch, String text, Moment now) {
    boolean extensible =
        task instanceof ReplicaTask.Follow
            || task instanceof ReplicaTask.Final
            || task instanceof ReplicaTask.Backup;
    if (extensible && launch == id && signal == Signal.NONE) {
      progress = text;
      deadline = now.plus(timeout);
    }
  }

  /** What the script that runs has last reported as its progress; null if nothing. */
  @Nullable String progress() {
    return task == null ? null : progress;
  }

  /**
   * Ends the script; its result will not count. A monitoring call changes nothing, so nobody waits
   * for it.
   */
  void interrupt(Moment now) {
    if (task instanceof ReplicaTask.Monitor) {
      out.accept(new ReplicaOutput.Kill(id));
      task = null;
    } else if (task != null) {
      interrupted = true;
      if (signal == Signal.NONE) {
        escalate(now);
      }
    }
  }

  /**
   * Signals a script that is over its time. Returns its result if it has outlived SIGKILL, else
   * null.
   */
  @Nullable Result expire(Moment now) {
    if (task == null || now.isBefore(deadline)) {
      return null;
    }
    if (signal == Signal.KILL) {
      return ended(id, new Ending.Report(new Ending.Signalled(9), List.of()));
    }
    escalate(now);
    return null;
  }

  private void escalate(Moment now) {
    signal = signal == Signal.NONE ? Signal.TERM : Signal.KILL;
    out.accept(
        signal == Signal.TERM ? new ReplicaOutput.Terminate(id) : new ReplicaOutput.Kill(id));
    deadline = now.plus(KILL_GRACE);
  }

  /** The result of the script that runs; null if this is the end of another. */
  @Nullable Result ended(long launch, Ending.Report report) {
    ReplicaTask done = task;
    if (done == null || launch != id) {
      return null;
    }
    task = null;
    suspensions = interrupted ? suspensions : 0;
    if (signal == Signal.TERM) {
      out.accept(
          new ReplicaOutput.Kill(
              id)); // a copy that it started must not go on beside the next script
    }
    return new Result(done, interrupted ? null : outcome(report.ending()), report.lastLines());
  }

  private ScriptOutcome outcome(Ending ending) {
    if (signal != Signal.NONE) {
      return new ScriptOutcome.TimedOut(timeout);
    }
    return switch (ending) {
      case Ending.Exited e -> new ScriptOutcome.Exited(e.code());
      case Ending.Signalled s -> new ScriptOutcome.Signalled(s.signal());
      case Ending.NotBegun n -> new ScriptOutcome.NotBegun(n.why());
    };
  }

  /**
   * The script may be frozen: its time starts again, and a monitoring call does not count.
   *
   * @param begins whether this is the first step of the suspension
   */
  void suspended(boolean begins, Moment now) {
    if (begins && task != null) {
      suspensions++;
    }
    if (suspensions > MAX_SUSPENSIONS) {
      return;
    }
    if (task instanceof ReplicaTask.Monitor) {
      interrupt(now);
    } else if (signal == Signal.NONE) {
      deadline = now.plus(timeout);
    }
  }
}
