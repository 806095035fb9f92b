package dev.koi.core.reason;

import dev.koi.core.message.Action;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.ServiceName;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Why a group's runner did something, or what it found out; {@link RunnerWords} says it. */
public sealed interface RunnerReason extends Reason {

  /** A script begins. */
  record Runs(ServiceName service, Action action, Why why) implements RunnerReason {}

  /** A script succeeded, is not there, or is a stop whose error is ignored. */
  record Done(ServiceName service, Action action, ScriptOutcome outcome) implements RunnerReason {}

  /**
   * A script failed, and so did its service.
   *
   * @param lastLine the last line of its output, null if it said nothing
   */
  record ScriptFailed(
      ServiceName service, Action action, ScriptOutcome outcome, @Nullable String lastLine)
      implements RunnerReason {}

  /** A script is ended because what it does is wanted no more. */
  record Interrupted(ServiceName service, Action action) implements RunnerReason {}

  /** A script overran its time: it is asked to end. */
  record OutOfTime(ServiceName service, Action action, Duration after) implements RunnerReason {}

  /** A script did not end when asked to: it is killed. */
  record KilledAtLast(ServiceName service, Action action) implements RunnerReason {}

  /** A script did not even end when it was killed: it is not waited for any more. */
  record OutlivesKill(ServiceName service, Action action) implements RunnerReason {}

  /** The status says that the service is master, and it was not promoted here (SAFETY R8). */
  record MasterWithoutLease(ServiceName service) implements RunnerReason {}

  /** The status says that a promoted service is slave. */
  record SlaveThoughPromoted(ServiceName service) implements RunnerReason {}

  /** The status says that a service is stopped. */
  record StoppedByItself(ServiceName service, @Nullable String cause) implements RunnerReason {}

  /** A script has failed, perhaps because of a service that this one starts after. */
  record StartsAgain(ServiceName service, Action action, ScriptOutcome outcome, @Nullable String lastLine)
      implements RunnerReason {}

  /** The status says that a service runs but cannot be promoted now. */
  record NotPromotable(ServiceName service) implements RunnerReason {}

  /** A status failed, but not yet {@code fall} times in a row. */
  record CheckFailed(
      ServiceName service, ScriptOutcome outcome, @Nullable String lastLine, int failures, int fall)
      implements RunnerReason {}

  /** Its status has failed without judging its server, which still runs. */
  record NotChecked(ServiceName service, ScriptOutcome outcome, @Nullable String lastLine, String cause)
      implements RunnerReason {}

  /** A status with {@code on_failure rank} failed; it counts once {@code failures} is {@code fall}. */
  record RankingCheckFailed(
      ServiceName service, ScriptOutcome outcome, @Nullable String lastLine, int failures, int fall)
      implements RunnerReason {}

  /** A ranking check that failed has passed {@code rise} times in a row. */
  record RankingCheckPasses(ServiceName service) implements RunnerReason {}

  /** A script has restored something that the service relies on. */
  record Repaired(ServiceName service, String what) implements RunnerReason {}

  /** It is stopped and started again, because its service.conf has changed. */
  record SettingsChanged(ServiceName service) implements RunnerReason {}

  /** The status says that a service that was not promotable is so now. */
  record Promotable(ServiceName service) implements RunnerReason {}

  /** The group gives the epoch up by itself. */
  record GivesUp(ServiceName service, Epoch epoch) implements RunnerReason {}

  /** What promote did is undone for certain. */
  record Confirmed(ServiceName service, Proof proof) implements RunnerReason {}

  /**
   * A demotion could not be confirmed this way.
   *
   * @param lastLine what the script said last, null if it is not about a script's answer
   */
  record Doubted(ServiceName service, Doubt doubt, @Nullable String lastLine)
      implements RunnerReason {}

  /** Sessions are looked at: does a process of them live? */
  record Looks(ServiceName service) implements RunnerReason {}

  /** What promote, or everything of the service, left behind is killed. */
  record KillsLeftovers(ServiceName service) implements RunnerReason {}

  /** Nothing proves the demotion: the epoch must not be given up. */
  record Unconfirmed(ServiceName service, Duration retryAfter) implements RunnerReason {}

  /** The group is cut: all of its processes are killed. */
  record CutNow(String why) implements RunnerReason {}

  /** Nothing is begun here until the guards, or the death of what was left, have ended an epoch. */
  record HandsOff(String why) implements RunnerReason {}

  /** The run before did not end cleanly: every service is demoted and stopped first. */
  record CleansUp(ServiceName service) implements RunnerReason {}

  /** The group failed and tries again later. */
  record RecoversLater(Duration after, int attempt, int attempts) implements RunnerReason {

    boolean isLimited() {
      return attempts < Integer.MAX_VALUE;
    }
  }

  /** The group failed too often: only a person brings it back. */
  record FailedForGood(int attempts) implements RunnerReason {}

  /** The failures are forgotten and the services begin again. */
  record Recovers(boolean asked) implements RunnerReason {}

  /** No script begins any more. */
  record Rests(String why) implements RunnerReason {}

  /** Scripts run again: every service is asked how it is. */
  record RestIsOver() implements RunnerReason {}

  /** A service was found. */
  record Joined(ServiceName service) implements RunnerReason {}

  /** A service is not in the folder any more. */
  record Vanished(ServiceName service) implements RunnerReason {}

  /** A service that vanished is down and forgotten. */
  record Forgotten(ServiceName service) implements RunnerReason {}

  /** A service was disabled by its folder, or is no more. */
  record Disabled(ServiceName service, boolean disabled) implements RunnerReason {}

  /** Why a script is run. */
  enum Why {
    TO_START("the group is starting"),
    FIRST_STATUS("checking whether it is running"),
    STATUS_DUE("periodic check"),
    TO_PROMOTE("this node is master"),
    TO_DEMOTE("this node is not master any more"),
    LEASE_LOST("the lease is lost"),
    GAVE_UP("the group gives up being master"),
    WITHOUT_LEASE("it reports master, but has no lease"),
    SUSPECTED("it may have been promoted in maintenance, and has no lease"),
    TO_STOP("the group is stopping"),
    VANISHED("it is removed or restarted"),
    DISABLED("a service is disabled"),
    GROUP_FAILED("the group failed"),
    TO_CONFIRM("confirming the demotion"),
    NOT_CONFIRMED("its demotion is not confirmed"),
    CUT("the group's processes were killed"),
    CLEAN_UP("the previous run did not end cleanly"),
    TO_RECOVER("no stop has succeeded since it failed");

    private final String words;

    Why(String words) {
      this.words = words;
    }

    String words() {
      return words;
    }
  }

  /** What proves a demotion (SAFETY R5, G4). */
  enum Proof {
    DEMOTED("demote succeeded, status agrees, and promote left no process"),
    STOPPED("stop succeeded, status does not report master, and promote left no process"),
    KILLED("there is no stop script: its processes are dead, and status does not report master"),
    SAYS_SO("its processes are dead, and status says that it is not master");

    private final String words;

    Proof(String words) {
      this.words = words;
    }

    String words() {
      return words;
    }
  }

  /** What spoils such a proof. */
  enum Doubt {
    NO_DEMOTE("there is no demote script, so it is stopped"),
    DEMOTE_FAILED("demote failed"),
    DEMOTE_NOT_RUN("demote cannot be run, and there is no stop"),
    DEMOTE_REPLACED("demote succeeded, but was added after promote or edited while it ran"),
    STATUS_VANISHED("the status script that was there at promote is gone"),
    STATUS_UNFIT("status does not confirm it"),
    STILL_MASTER("status still reports master"),
    PROCESS_LIVES("a process started by promote is still running"),
    DEMOTE_LIVES("a process of the killed demote is still running"),
    STOP_FAILED("stop failed");

    private final String words;

    Doubt(String words) {
      this.words = words;
    }

    String words() {
      return words;
    }
  }
}
