package dev.koi.core.runner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Goal;
import dev.koi.core.message.Action;
import dev.koi.core.name.Epoch;
import dev.koi.core.runner.ServerProcess.State;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A check that has not judged its server is no evidence against it. */
class CheckEvidenceTest {

  private static final String ASKS = "KOI_SERVER 42";
  private static final String ANSWERED = "KOI_SERVER 42 answered";
  private static final Ending NO_FORK = new Ending.NotBegun("cannot fork");

  /** Stands for a check that runs until it is ended. */
  private static final Ending LATE = new Ending.Signalled(15);

  private final Stage stage = new Stage();

  record Outcome(Ending ending, List<String> lines, State server, String problem) {}

  static Stream<Outcome> excused() {
    return Stream.of(
        new Outcome(NO_FORK, List.of(), State.RUNNING, "cannot be started"),
        new Outcome(exit(126), List.of(ASKS), State.RUNNING, "cannot be started"),
        new Outcome(exit(2), List.of("Cannot fork"), State.RUNNING, "before it asks"),
        new Outcome(new Ending.Signalled(9), List.of(ASKS), State.RUNNING, "is killed"),
        new Outcome(LATE, List.of(), State.RUNNING, "hangs outside"),
        new Outcome(LATE, List.of(ASKS, ANSWERED), State.RUNNING, "hangs outside"),
        new Outcome(exit(1), List.of(ASKS), State.SHORT_OF_PROCESSES, "limit of processes"),
        new Outcome(exit(92), List.of(ASKS), State.SHORT_OF_OPEN_FILES, "limit of open files"),
        new Outcome(NO_FORK, List.of(), State.SHORT_OF_MEMORY, "out of memory"));
  }

  static Stream<Outcome> counted() {
    return Stream.of(
        new Outcome(exit(1), List.of(ASKS), State.RUNNING, ""),
        new Outcome(exit(1), List.of("KOI_SERVER 0"), State.RUNNING, ""),
        new Outcome(exit(1), List.of(ASKS, ANSWERED), State.RUNNING, ""),
        new Outcome(exit(92), List.of(), State.RUNNING, ""),
        new Outcome(LATE, List.of(ASKS), State.RUNNING, ""),
        new Outcome(LATE, List.of(ASKS), State.SHORT_OF_MEMORY, ""),
        new Outcome(NO_FORK, List.of(), State.NOT_RUNNING, ""));
  }

  @ParameterizedTest
  @MethodSource("excused")
  void theMasterStaysAndTheCauseIsNamedUntilACheckAnswers(Outcome outcome) {
    promote(ANSWERED);

    check(outcome);
    check(outcome);

    assertThat(stage.state.isMaster()).isTrue();
    assertThat(problems()).contains("STATUS_CANNOT_RUN", outcome.problem());
    check(new Outcome(exit(90), List.of(ANSWERED), State.RUNNING, ""));
    assertThat(problems()).isEqualTo("[]");
  }

  @ParameterizedTest
  @MethodSource("counted")
  void aVerdictOrTheEndOfTheServerCounts(Outcome outcome) {
    promote(ANSWERED);

    check(outcome);

    assertThat(isPromoted()).isFalse();
  }

  @ParameterizedTest
  @MethodSource("excused")
  void aStatusThatNamesNoServerKeepsItsMeaning(Outcome outcome) {
    promote("all is well");

    check(outcome);

    assertThat(isPromoted()).isFalse();
  }

  @Test
  void aCheckThatIsLateWhileADiskStallsCounts() {
    promote(ANSWERED);
    stage.step(new RunnerInput.DiskStalled(awaitCheck()));

    check(new Outcome(LATE, List.of(), State.RUNNING, ""));
    assertThat(isPromoted()).as("the disk is not the server's").isTrue();

    stage.step(new RunnerInput.DiskStalled(awaitCheck()));
    check(new Outcome(LATE, List.of(), State.WAITS_FOR_DISK, ""));
    assertThat(isPromoted()).isFalse();
  }

  @Test
  void aShortageExcusesTheCheckOfABusyServerUnlessItsDiskStalls() {
    promote(ANSWERED);
    State busy = State.SHORT_OF_PROCESSES_AND_WAITS_FOR_DISK;

    check(new Outcome(LATE, List.of(ASKS), busy, ""));
    assertThat(isPromoted()).isTrue();

    stage.step(new RunnerInput.DiskStalled(awaitCheck()));
    check(new Outcome(LATE, List.of(ASKS), busy, ""));
    assertThat(isPromoted()).isFalse();
  }

  @Test
  void aShortageDoesNotExcuseAVerdictForEver() {
    promote(ANSWERED);
    var verdict = new Outcome(exit(1), List.of(ASKS), State.SHORT_OF_PROCESSES, "");

    for (int i = 0; i < 10; i++) {
      check(verdict);
    }
    assertThat(isPromoted()).isTrue();

    check(verdict);
    assertThat(isPromoted()).isFalse();
  }

  @Test
  void aServiceWithoutAProcessTakesPartToo() {
    promote("KOI_SERVER none");

    check(new Outcome(NO_FORK, List.of(), State.RUNNING, ""));

    assertThat(isPromoted()).isTrue();
  }

  @Test
  void aCheckThatDidNotRunConfirmsNoDemotion() {
    promote(ANSWERED);
    stage.goal = new Goal.Up();
    stage.step(new RunnerInput.Tick());
    end(Action.DEMOTE, exit(0), List.of(), State.RUNNING);

    end(Action.STATUS, NO_FORK, List.of(), State.RUNNING);

    end(Action.STOP, exit(0), List.of(), State.RUNNING);
    while (!stage.surveys.isEmpty()) {
      stage.step(new RunnerInput.Surveyed(stage.surveys.getFirst().ticket(), Set.of()));
    }
    end(Action.STATUS, exit(126), List.of(), State.RUNNING);

    assertThat(service().phase()).isInstanceOf(Phase.Unconfirmed.class);
  }

  private void promote(String line) {
    stage.goal = new Goal.Master(new Epoch(7), true);
    var scripts =
        Map.of(Action.STATUS, "1", Action.PROMOTE, "1", Action.DEMOTE, "1", Action.STOP, "1");
    stage.step(new RunnerInput.Found(List.of(Stage.spec("db", 50, scripts, false))));
    end(Action.STATUS, exit(91), List.of(line), State.RUNNING);
    end(Action.PROMOTE, exit(0), List.of(), State.RUNNING);
    assertThat(isPromoted()).isTrue();
  }

  private boolean isPromoted() {
    return service().phase() instanceof Phase.Promoted;
  }

  private ServiceRun service() {
    return stage.state.services().values().iterator().next();
  }

  private void check(Outcome outcome) {
    awaitCheck();
    while (outcome.ending().equals(LATE) && service().running().fate() == Running.Fate.FREE) {
      tick();
    }
    end(Action.STATUS, outcome.ending(), outcome.lines(), outcome.server());
  }

  private long awaitCheck() {
    for (int i = 0; i < 1000 && stage.running("db", Action.STATUS) == null; i++) {
      tick();
    }
    return stage.running("db", Action.STATUS).id();
  }

  private void tick() {
    stage.millis += 100;
    stage.step(new RunnerInput.Tick());
  }

  /** As the daemon does, it looks only at a server that is in doubt. */
  private void end(Action action, Ending ending, List<String> lines, State server) {
    long launch = stage.running("db", action).id();
    boolean doubted = CheckEvidence.inDoubt(stage.state, launch, ending) != null;
    var report = new Ending.Report(ending, lines);
    stage.step(new RunnerInput.Ended(launch, report, doubted ? server : State.NOT_RUNNING));
  }

  private static Ending exit(int code) {
    return new Ending.Exited(code);
  }

  private String problems() {
    return RunnerProblems.of(stage.state, Stage.SETTINGS, "a", stage.now()).list().toString();
  }
}
