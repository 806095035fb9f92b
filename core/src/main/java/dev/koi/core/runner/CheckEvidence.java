package dev.koi.core.runner;

import dev.koi.core.message.Action;
import dev.koi.core.reason.ScriptOutcome;
import dev.koi.core.service.ServiceType;
import dev.koi.core.time.Moment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a periodic check that has failed says anything about its server.
 *
 * <p>A status takes part by printing {@code KOI_SERVER PID} before it asks the server, and the same
 * with {@code answered} afterwards. Any other status keeps its meaning, and so does every status
 * that is to confirm a demotion (SAFETY R5).
 *
 * @param server null if no status has named one since the service was started
 * @param waitedForDisk whether a disk has stalled during the check that runs
 * @param obstacle why the latest check did not count; null if it did
 * @param doubtedVerdicts how many of the latest checks have given a verdict that did not count
 */
public record CheckEvidence(
    @Nullable ServerProcess server,
    boolean waitedForDisk,
    @Nullable Obstacle obstacle,
    int doubtedVerdicts) {

  /** A shortage excuses only so many in a row, because a server that leaks may have failed too. */
  private static final int MAX_DOUBTED_VERDICTS = 10;

  static final CheckEvidence NONE = new CheckEvidence(null, false, null, 0);

  /** Why a check has not judged its server. */
  public enum Obstacle {
    PROCESSES("the group or the machine is at its limit of processes"),
    OPEN_FILES("the machine is at its limit of open files"),
    MEMORY("the machine is out of memory"),
    NOT_STARTED("it cannot be started"),
    KILLED("it is killed"),
    HANGS("it hangs outside the server"),
    ENDS_EARLY("it fails before it asks the server");

    private final String words;

    Obstacle(String words) {
      this.words = words;
    }

    public String words() {
      return words;
    }
  }

  /** The server to look at because of this ending; null if it is not that of a failed check. */
  public static @Nullable ServerProcess inDoubt(RunnerState state, long launch, Ending ending) {
    for (ServiceRun service : state.services().values()) {
      Running running = service.running();
      if (running != null && running.id() == launch && running.action() == Action.STATUS) {
        boolean answers =
            running.fate() == Running.Fate.FREE
                && ending instanceof Ending.Exited(int code)
                && StatusRule.saysRunning(code);
        return answers ? null : service.findings().evidence().server();
      }
    }
    return null;
  }

  /** Null if the ending counts. */
  static @Nullable Obstacle judge(
      ServiceRun service, Endings.End end, List<String> lines, ServerProcess.State server) {
    Phase.Answer answer = service.health().answer();
    if (StatusRule.saysRunning(end.code())
        || (answer != Phase.Answer.READY && answer != Phase.Answer.LIVE)) {
      return null;
    }
    CheckEvidence before = service.findings().evidence();
    Obstacle byOutcome = ofOutcome(service, end, FactLines.last(ScriptLines.SERVER, lines));
    // A script may blame its server for a program that it could not start. koi-guard starts none.
    boolean doubted =
        byOutcome != null
            || (!isNative(service)
                && (!isVerdict(end) || before.doubtedVerdicts() < MAX_DOUBTED_VERDICTS));
    return switch (server) {
      case NOT_RUNNING -> null;
      case WAITS_FOR_DISK -> before.waitedForDisk() ? null : byOutcome;
      case RUNNING -> byOutcome;
      case SHORT_OF_PROCESSES -> doubted ? Obstacle.PROCESSES : null;
      case SHORT_OF_PROCESSES_AND_WAITS_FOR_DISK ->
          doubted && !before.waitedForDisk() ? Obstacle.PROCESSES : null;
      case SHORT_OF_OPEN_FILES -> doubted ? Obstacle.OPEN_FILES : null;
      case SHORT_OF_MEMORY -> byOutcome == null ? null : Obstacle.MEMORY;
    };
  }

  private static boolean isVerdict(Endings.End end) {
    return end.code() == 1 || end.code() == StatusRule.STOPPED;
  }

  private static @Nullable Obstacle ofOutcome(
      ServiceRun service, Endings.End end, @Nullable String lastNamed) {
    boolean hasAsked = lastNamed != null || isNative(service);
    boolean wasAnswered = lastNamed != null && lastNamed.endsWith(" answered");
    if (end.couldNotRun()) {
      return Obstacle.NOT_STARTED;
    } else if (end.outcome() instanceof ScriptOutcome.TimedOut) {
      return hasAsked && !wasAnswered ? null : Obstacle.HANGS;
    } else if (end.outcome() instanceof ScriptOutcome.Signalled) {
      return Obstacle.KILLED;
    }
    return hasAsked || end.code() == StatusRule.STOPPED ? null : Obstacle.ENDS_EARLY;
  }

  private static boolean isNative(ServiceRun service) {
    ServiceType type = service.spec().options().type();
    return type instanceof ServiceType.Vip || type instanceof ServiceType.Link;
  }

  /**
   * After a check that counts. One that has not learned the pid, and prints 0, leaves the known
   * one.
   */
  static CheckEvidence counted(ServiceRun service, List<String> lines, Moment now) {
    ServerProcess known = service.findings().evidence().server();
    String named = isNative(service) ? "none" : FactLines.last(ScriptLines.SERVER, lines);
    String word = named == null ? "" : named.split(" ", 2)[0];
    if (!word.matches("none|[1-9]\\d{0,9}")) {
      return named == null ? NONE : of(known);
    }
    long pid = word.equals("none") ? 0 : Long.parseLong(word);
    return of(known != null && known.pid() == pid ? known : new ServerProcess(pid, now));
  }

  private static CheckEvidence of(@Nullable ServerProcess server) {
    return new CheckEvidence(server, false, null, 0);
  }

  CheckEvidence withDiskWait() {
    return new CheckEvidence(server, true, obstacle, doubtedVerdicts);
  }

  /** After a check that does not count. */
  CheckEvidence with(Obstacle next, Endings.End end) {
    return new CheckEvidence(server, false, next, isVerdict(end) ? doubtedVerdicts + 1 : 0);
  }
}
