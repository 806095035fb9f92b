package dev.koi.core.runner;

import dev.koi.core.message.Action;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.reason.RunnerReason;
import dev.koi.core.reason.RunnerWords;
import dev.koi.core.reason.ScriptOutcome;
import dev.koi.core.replication.ReplicaFacts;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Where a service goes when its script ends. */
final class Endings {

  /** What a script wants to have shown it says behind this word; without it its last line is shown. */
  private static final String REPORT = "KOI_REPORT";

  private Endings() {}

  static ServiceRun ended(
      Turn turn, ServiceRun service, Running running, Ending.Report report, ServerProcess.State server) {
    ServiceRun free = service.withRunning(null);
    for (String repair : ScriptLines.repairs(report.lastLines())) {
      turn.say(new RunnerReason.Repaired(service.name(), repair));
    }
    if (running.fate() == Running.Fate.DROPPED) {
      return free;
    }
    String line = lastLine(report.lastLines());
    End end = new End(running, outcome(running, report.ending()), line);
    if (end.outcome().succeeded()) {
      turn.say(new RunnerReason.Done(service.name(), running.action(), end.outcome()));
    }
    ServiceRun said = free.failure() == null ? free.withMessage(line) : free;
    return switch (said.phase()) {
      case Phase.Starting _ -> started(turn, said, end);
      case Phase.Asked asked -> StatusRule.answeredFromRest(turn, said, asked, end);
      case Phase.Started _, Phase.Promoted _ -> {
        CheckEvidence.Obstacle obstacle = CheckEvidence.judge(said, end, report.lastLines(), server);
        if (obstacle != null && !said.ranksOnly()) {
          yield StatusRule.unchecked(turn, free, end, obstacle);
        }
        List<ServiceProblem> reported = ScriptLines.findings(said.name(), report.lastLines());
        boolean freezable = report.lastLines().contains(ScriptLines.FREEZABLE);
        Findings found =
            said.findings()
                .withReported(reported, FactLines.read(report.lastLines()), freezable)
                .withLocalWrites(report.lastLines().contains(ScriptLines.LOCAL_WRITES))
                .with(CheckEvidence.counted(said, report.lastLines(), turn.now))
                .withLacks(Lack.read(report.lastLines()))
                .withCertificate(FactLines.last(ScriptLines.CERTIFICATE, report.lastLines()));
        yield said.ranksOnly()
            ? RankingRule.answered(turn, said.with(found), end)
            : StatusRule.answered(turn, said.with(found), end);
      }
      case Phase.Promoting _ ->
          promoted(turn, ScriptLines.asksForCheck(report.lastLines()) ? said.dueNow() : said, end);
      case Phase.Failing failing -> told(turn, said, failing, end);
      case Phase.Stopping stopping -> stopped(turn, said, stopping, end);
      case Phase.Orderly _ -> Demotion.ended(turn, said, end);
      case Phase.Rescuing rescuing -> Rescue.ended(turn, said, rescuing, end);
      case Phase.Stopped _, Phase.Failed _ ->
          throw new IllegalStateException(running.action() + " ended in rest: " + service);
    };
  }

  /** A script's end, once it is known that it counts. */
  record End(Running running, ScriptOutcome outcome, @Nullable String lastLine) {

    Action action() {
      return running.action();
    }

    boolean succeeded() {
      return outcome.succeeded();
    }

    /** It never got to its work. 126 and 127 are how a shell or {@code env} says so. */
    boolean couldNotRun() {
      return outcome instanceof ScriptOutcome.NotBegun || code() == 126 || code() == 127;
    }

    Promotion.Obstacle obstacle() {
      if (outcome instanceof ScriptOutcome.NotBegun notBegun) {
        return new Promotion.Obstacle(action(), "cannot be run", notBegun.why());
      }
      String said = lastLine == null ? "" : ": " + lastLine;
      return new Promotion.Obstacle(action(), "failed", RunnerWords.say(outcome) + said);
    }

    /** The exit code, -1 if it did not end by itself. */
    int code() {
      return outcome instanceof ScriptOutcome.Exited exited ? exited.code() : -1;
    }
  }

  private static ScriptOutcome outcome(Running running, Ending ending) {
    if (running.fate() == Running.Fate.OVERDUE) {
      return new ScriptOutcome.TimedOut(running.given());
    }
    return switch (ending) {
      case Ending.Exited exited -> new ScriptOutcome.Exited(exited.code());
      case Ending.Signalled signalled -> new ScriptOutcome.Signalled(signalled.signal());
      case Ending.NotBegun notBegun ->
          new ScriptOutcome.NotBegun(Objects.requireNonNullElse(running.script().defect(), notBegun.why()));
    };
  }

  private static @Nullable String lastLine(List<String> lines) {
    String last = null;
    String report = null;
    for (String line : lines) {
      last = line.isBlank() || ScriptLines.isFinding(line) ? last : line;
      report = line.startsWith(REPORT) ? line.substring(REPORT.length()) : report;
    }
    return report == null ? last : report.replaceFirst("^[:= ]+", "").strip();
  }

  static ServiceRun fail(Turn turn, ServiceRun service, End end) {
    return Faults.scriptFailed(turn, service, end.action(), end.outcome(), end.lastLine());
  }

  private static ServiceRun started(Turn turn, ServiceRun service, End end) {
    if (end.succeeded()) {
      Findings unasked =
          service.findings().withReported(List.of(), ReplicaFacts.NONE, false).with(CheckEvidence.NONE);
      return service.with(new Phase.Started()).with(ServiceRun.Health.UNKNOWN).with(unasked);
    }
    return DependencyRules.afterFailedStart(turn, service, end);
  }

  private static ServiceRun promoted(Turn turn, ServiceRun service, End end) {
    if (!end.succeeded()) {
      return DependencyRules.afterFailedStart(turn, service, end);
    }
    ServiceRun promoted = service.with(new Phase.Promoted());
    // Until a check has found the running unit in its slice, a short disturbance would end it.
    // A roll-out waits for the check after that.
    return service.isUnit()
        ? promoted.with(new ServiceRun.Health(service.health().answer(), turn.now))
        : promoted;
  }

  /** {@code failed} only tells people: how it ends changes nothing. */
  private static ServiceRun told(
      Turn turn, ServiceRun service, Phase.Failing failing, End end) {
    if (!end.succeeded()) {
      turn.say(
          new RunnerReason.ScriptFailed(
              service.name(), end.action(), end.outcome(), end.lastLine()));
    }
    return service.withFailure(new ServiceRun.Failure(true)).with(failing.then());
  }

  private static ServiceRun stopped(Turn turn, ServiceRun service, Phase.Stopping stopping, End end) {
    if (end.succeeded()) {
      return down(service);
    }
    if (mayBeDeadAlready(turn, service, stopping) && end.code() > 0 && !end.couldNotRun()) {
      turn.say(new RunnerReason.Done(service.name(), Action.STOP, end.outcome()));
      return down(service);
    }
    if (service.gone() && (end.outcome() instanceof ScriptOutcome.NotBegun || service.spec().isCopy())) {
      // Whoever removes a service from a master shall not lose the master by it.
      turn.say(new RunnerReason.ScriptFailed(service.name(), Action.STOP, end.outcome(), end.lastLine()));
      return down(service);
    }
    return Faults.tell(fail(turn, service, end), new Phase.Failed(true));
  }

  /**
   * Many a stop ({@code nginx -s stop}) fails when there is nothing to stop. As a failure that would keep the
   * service down for ever, since only a start can change it.
   */
  private static boolean mayBeDeadAlready(Turn turn, ServiceRun service, Phase.Stopping stopping) {
    return stopping.after() == RunnerReason.Why.TO_RECOVER
        ? turn.wantsRunning(service)
        : stopping.after() != null;
  }

  /** A stop succeeded, of a service that is not promoted. */
  static ServiceRun down(ServiceRun service) {
    ServiceRun unasked = service.with(ServiceRun.Health.UNKNOWN);
    return service.failure() == null
        ? unasked.with(new Phase.Stopped())
        : Faults.tell(unasked, new Phase.Failed(false));
  }

  /** A service that failed, or whose start is broken off, goes down: by demotion if it may be promoted. */
  static ServiceRun takeDown(ServiceRun service) {
    Promotion promotion = service.promotion();
    if (promotion == null || promotion.bare()) {
      return Faults.tell(service.withPromotion(null), new Phase.Stopping());
    }
    return service.with(new Phase.Demoting());
  }
}
