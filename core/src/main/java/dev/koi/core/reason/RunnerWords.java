package dev.koi.core.reason;

import dev.koi.core.message.Action;
import dev.koi.core.name.ServiceName;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A runner's reasons in English. */
public final class RunnerWords {

  private RunnerWords() {}

  /** One line, without a period at its end. */
  public static String say(RunnerReason reason) {
    return switch (reason) {
      case RunnerReason.Runs r -> script(r.service(), r.action()) + ": " + r.why().words();
      case RunnerReason.Done r when !r.outcome().succeeded() ->
          script(r.service(), r.action()) + " failed (" + say(r.outcome())
              + "); ignored, since the service may have been down already";
      case RunnerReason.Done r when r.outcome() instanceof ScriptOutcome.Absent ->
          r.service() + " has no " + r.action().word() + " script; skipped";
      case RunnerReason.Done r when r.action() == Action.FAILED ->
          "ran the `failed` hook of " + r.service() + " (" + say(r.outcome()) + ")";
      case RunnerReason.Done r -> script(r.service(), r.action()) + ": " + say(r.outcome());
      case RunnerReason.ScriptFailed r ->
          script(r.service(), r.action()) + " failed: " + withLine(say(r.outcome()), r.lastLine());
      case RunnerReason.Interrupted r ->
          script(r.service(), r.action()) + " is interrupted: it is no longer needed";
      case RunnerReason.OutOfTime r ->
          script(r.service(), r.action()) + " timed out after " + say(r.after()) + ": SIGTERM";
      case RunnerReason.KilledAtLast r ->
          script(r.service(), r.action()) + " did not exit after SIGTERM: SIGKILL";
      case RunnerReason.OutlivesKill r ->
          script(r.service(), r.action()) + " survived SIGKILL; it may be blocked on disk I/O";
      case RunnerReason.MasterWithoutLease r ->
          r.service() + " reports master (status 90), but was not promoted: demoting it now";
      case RunnerReason.SlaveThoughPromoted r ->
          r.service() + " reports standby (status 91), but was promoted";
      case RunnerReason.StoppedByItself r ->
          r.service() + " reports stopped (status 92)" + (r.cause() == null ? "" : ": " + r.cause());
      case RunnerReason.StartsAgain r ->
          "%s/%s failed: %s%s. A service that it needs may be the cause, so it starts again on this node"
              .formatted(
                  r.service(),
                  r.action().word(),
                  say(r.outcome()),
                  r.lastLine() == null ? "" : "; last output: " + r.lastLine());
      case RunnerReason.NotPromotable r ->
          r.service() + " is running, but cannot be promoted now (status 93)";
      case RunnerReason.CheckFailed r ->
          "%s/status failed (%s in a row; the service fails at %s): %s"
              .formatted(r.service(), r.failures(), r.fall(), withLine(say(r.outcome()), r.lastLine()));
      case RunnerReason.NotChecked r ->
          "%s/status has not checked the service, which is left running (%s): %s"
              .formatted(r.service(), r.cause(), withLine(say(r.outcome()), r.lastLine()));
      case RunnerReason.RankingCheckFailed r when r.failures() < r.fall() ->
          "%s/status failed (%s in a row; the node ranks lower at %s): %s"
              .formatted(r.service(), r.failures(), r.fall(), withLine(say(r.outcome()), r.lastLine()));
      case RunnerReason.RankingCheckFailed r ->
          "the ranking check " + r.service() + " fails: " + withLine(say(r.outcome()), r.lastLine());
      case RunnerReason.RankingCheckPasses r -> "the ranking check " + r.service() + " passes again";
      case RunnerReason.Repaired r -> r.service() + " was repaired: " + r.what();
      case RunnerReason.SettingsChanged r -> "Restarting " + r.service() + ": its service.conf has changed";
      case RunnerReason.Promotable r -> r.service() + " can be promoted";
      case RunnerReason.GivesUp r -> "epoch " + r.epoch() + " is given up because of " + r.service();
      case RunnerReason.Confirmed r ->
          r.service() + " is confirmed demoted: " + r.proof().words();
      case RunnerReason.Doubted r ->
          r.service() + " may still be promoted: " + withLine(r.doubt().words(), r.lastLine());
      case RunnerReason.Looks r -> r.service() + ": checking for processes left by its scripts";
      case RunnerReason.KillsLeftovers r -> "killing the processes that " + r.service() + " left behind";
      case RunnerReason.Unconfirmed r ->
          r.service() + " may still be promoted: retrying the demotion in "
              + say(r.retryAfter());
      case RunnerReason.CutNow r -> "every process of the group is killed: " + r.why();
      case RunnerReason.CleansUp r ->
          r.service() + " is demoted and stopped first: the previous run did not end cleanly";
      case RunnerReason.RecoversLater r ->
          "the group failed; retry in " + say(r.after())
              + " (attempt " + r.attempt() + (r.isLimited() ? " of " + r.attempts() : "") + ")";
      case RunnerReason.FailedForGood r when r.attempts() == 0 ->
          "the group failed, and is not started here again until `koi recover`";
      case RunnerReason.FailedForGood r ->
          "the group still fails after " + r.attempts() + " attempts: fix the cause, then run `koi recover`";
      case RunnerReason.Recovers r ->
          r.asked() ? "recovery was requested: the group tries again" : "the group tries again";
      case RunnerReason.HandsOff r -> r.why();
      case RunnerReason.Rests r -> "scripts are paused: " + r.why();
      case RunnerReason.RestIsOver _ -> "scripts are resumed: checking the status of every service";
      case RunnerReason.Joined r -> r.service() + " is new";
      case RunnerReason.Vanished r -> r.service() + " is not in the folder any more";
      case RunnerReason.Forgotten r -> r.service() + " is stopped and no longer managed";
      case RunnerReason.Disabled r ->
          r.service() + (r.disabled() ? " is disabled: the group stops" : " is enabled again");
    };
  }

  /** What became of a script, in a few words. */
  public static String say(ScriptOutcome outcome) {
    return switch (outcome) {
      case ScriptOutcome.Absent _ -> "no such script";
      case ScriptOutcome.Exited e -> "exit code " + e.code();
      case ScriptOutcome.Signalled s -> "killed by signal " + s.signal();
      case ScriptOutcome.NotBegun n -> "could not be started: " + n.why();
      case ScriptOutcome.TimedOut t -> "not done within " + say(t.after());
    };
  }

  private static String script(ServiceName service, Action action) {
    return service + " " + action.word();
  }

  private static String withLine(String text, @Nullable String lastLine) {
    return lastLine == null ? text : text + "; last output: " + lastLine;
  }

  private static String say(Duration duration) {
    long millis = duration.toMillis();
    return millis % 1000 == 0 ? millis / 1000 + " s" : millis + " ms";
  }
}
