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
 */
public record CheckEvidence(
    @Nullable ServerProcess server, boolean waitedForDisk, @Nullable Obstacle obstacle) {

  static final CheckEvidence NONE = new CheckEvidence(null, false, null);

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
        || (answer != Phase.Answer.READY && answer != Phase.Answer.LIVE)
        || service.findings().evidence().waitedForDisk()) {
      return null;
    }
    Obstacle byOutcome = ofOutcome(service, end, FactLines.last(ScriptLines.SERVER, lines));
    // A script may blame its server for a program that it could not start. koi-guard starts none.
    boolean doubted = byOutcome != null || !needsNoProcess(service);
    return switch (server) {
      case NOT_RUNNING -> null;
      case RUNNING -> byOutcome;
      case SHORT_OF_PROCESSES -> doubted ? Obstacle.PROCESSES : null;
      case SHORT_OF_OPEN_FILES -> doubted ? Obstacle.OPEN_FILES : null;
      case SHORT_OF_MEMORY -> byOutcome == null ? null : Obstacle.MEMORY;
    };
  }

  private static @Nullable Obstacle ofOutcome(
      ServiceRun service, Endings.End end, @Nullable String lastNamed) {
    boolean hasAsked = lastNamed != null || needsNoProcess(service);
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

  private static boolean needsNoProcess(ServiceRun service) {
    ServiceType type = service.spec().options().type();
    return type instanceof ServiceType.Vip || type instanceof ServiceType.Link;
  }

  /** After a check that counts. One that has not learned the pid leaves the known one. */
  static CheckEvidence counted(ServiceRun service, List<String> lines, Moment now) {
    ServerProcess known = service.findings().evidence().server();
    String named = FactLines.last(ScriptLines.SERVER, lines);
    if (needsNoProcess(service)) {
      return of(known == null ? new ServerProcess(0, now) : known);
    } else if (named == null) {
      return NONE;
    }
    String pid = named.split(" ", 2)[0];
    boolean isNew =
        pid.matches("[1-9]\\d{0,9}") && (known == null || known.pid() != Long.parseLong(pid));
    return of(isNew ? new ServerProcess(Long.parseLong(pid), now) : known);
  }

  private static CheckEvidence of(@Nullable ServerProcess server) {
    return new CheckEvidence(server, false, null);
  }

  CheckEvidence withDiskWait() {
    return new CheckEvidence(server, true, obstacle);
  }

  CheckEvidence with(Obstacle next) {
    return new CheckEvidence(server, false, next);
  }
}
