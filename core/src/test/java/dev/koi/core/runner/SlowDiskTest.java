package dev.koi.core.runner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.guard.Leftover;
import dev.koi.core.lease.Goal;
import dev.koi.core.message.Action;
import dev.koi.core.name.Epoch;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Scripts that wait for a disk, and that no signal ends meanwhile. */
class SlowDiskTest {

  private final Stage stage = new Stage();
  private final Set<Long> blocked = new TreeSet<>();

  @Test
  void aKilledDemoteIsAwaitedBeforeTheReleaseAndBeforeTheServiceBelow() {
    killDemote();

    pass(300);
    assertThat(stage.state.releasable()).isFalse();
    assertThat(problems()).contains("files/demote was killed").doesNotContain("is blocked");
    assertThat(stage.running("volumes", Action.DEMOTE)).isNull();

    blocked.clear();
    pass(1);
    end("volumes", Action.DEMOTE);
    assertThat(stage.state.releasable()).isTrue();
  }

  @Test
  void aKilledDemoteThatOutlastsTheTimeOfStopIsUnconfirmed() {
    killDemote();

    pass(361);

    assertThat(problems()).contains("is blocked: files/demote left a process");
  }

  @Test
  void aDemotionThatIsUnconfirmedWhileTheDiskStallsNamesTheDiskAndNoScript() {
    killDemote();
    assertThat(problemsWithStalledDisk()).isEqualTo(problems());

    pass(361);

    assertThat(problems()).contains("fix the script");
    assertThat(problemsWithStalledDisk())
        .containsOnlyOnce("is blocked")
        .contains("a process on a waits for a stalled disk")
        .doesNotContain("script");
  }

  @Test
  void aKilledDemoteGetsNoTimeWithoutALease() {
    killDemote();
    pass(10);

    stage.goal = new Goal.Down("the lease is lost", Duration.ofMillis(800));
    pass(1);

    assertThat(problems()).contains("is blocked: files/demote left a process");
  }

  @Test
  void progressRestartsTheTimeOutOfADemoteOnlyWhileTheLeaseLasts() {
    long demote = beginMove();
    for (int i = 0; i < 10; i++) {
      pass(20);
      stage.step(new RunnerInput.Progressed(demote, "unmounting"));
    }
    assertThat(stage.killed).isEmpty();

    stage.goal = new Goal.Down("the lease is lost", Duration.ofMillis(800));
    stage.step(new RunnerInput.Tick());
    stage.step(new RunnerInput.Progressed(demote, "unmounting"));
    pass(2);
    assertThat(stage.killed).contains(demote);
  }

  @Test
  void aStoppingDaemonAllowsForTheFlushOfAMount() {
    beginMove();

    assertThat(stage.state.longestTakeDown(Stage.SETTINGS)).isGreaterThan(Duration.ofMinutes(16));
  }

  @Test
  void ofNestedMountsWithOnePriorityTheOuterIsMountedFirstAndUnmountedLast() {
    grant(
        mount("inner", 20, "/srv/data/logs"),
        mount("outer", 20, "/srv/data"),
        mount("beside", 20, "/srv/data2"));
    assertThat(stage.running("inner", Action.PROMOTE)).isNull();
    List.of("beside", "outer", "inner").forEach(name -> end(name, Action.PROMOTE));

    stage.goal = new Goal.Up();
    pass(1);
    assertThat(stage.running("outer", Action.DEMOTE)).isNull();
    List.of("beside", "inner", "outer").forEach(name -> end(name, Action.DEMOTE));
    assertThat(stage.state.releasable()).isTrue();
  }

  @Test
  void aCheckGetsAMinuteOnAStalledDiskAndTheNextOneItsUsualTime() {
    long check = beginCheck(30);
    stall(check, 59);
    end("db", Action.STATUS);
    pass(10);
    assertThat(stage.state.isMaster()).isTrue();

    long next = stage.running("db", Action.STATUS).id();
    stall(check, 32);
    assertThat(stage.killed).contains(next).doesNotContain(check);
  }

  @Test
  void aStallThatLastsEndsTheCheck() {
    long check = beginCheck(30);
    stall(check, 62);
    assertThat(stage.killed).contains(check);
  }

  @Test
  void aStallShortensNoTimeOut() {
    stall(beginCheck(120), 119);
    assertThat(stage.killed).isEmpty();
  }

  @Test
  void aStallGivesADemoteNoTime() {
    long demote = beginMove();
    stall(demote, 32);
    assertThat(stage.killed).contains(demote);
  }

  @Test
  void aPeriodicCheckIsReportedOnlyWhenItIsSlow() {
    beginCheck(30);
    end("db", Action.STATUS);
    while (stage.running("db", Action.STATUS) == null) {
      pass(1);
    }
    assertThat(stage.state.report(Stage.SETTINGS, stage.now()).getFirst().action()).isNull();
    var slow = stage.state.reportValidUntil(stage.now());
    assertThat(slow).isEqualTo(stage.now().plus(Duration.ofMillis(500)));
    assertThat(stage.state.report(Stage.SETTINGS, slow).getFirst().action())
        .isEqualTo(Action.STATUS);
    assertThat(stage.state.reportValidUntil(slow)).isNull();
  }

  private void stall(long launch, int seconds) {
    for (int i = 0; i < seconds; i++) {
      pass(1);
      stage.step(new RunnerInput.DiskStalled(launch));
    }
  }

  private long beginCheck(int seconds) {
    var timeouts = Map.of("status", Duration.ofSeconds(seconds));
    var options =
        new ServiceOptions(
            new ServiceType.Scripts(), null, Map.of(), null, timeouts, null, 1, 1, null, List.of());
    grant(Stage.spec("db", 50, Map.of(Action.STATUS, "1"), false).with(options));
    end("db", Action.STATUS);
    pass(10);
    return stage.running("db", Action.STATUS).id();
  }

  private void killDemote() {
    blocked.add(beginMove());
    pass(32);
    end("files", Action.STOP);
  }

  private long beginMove() {
    grant(mount("volumes", 15, "/dev/data"), mount("files", 20, "/srv/data"));
    end("volumes", Action.PROMOTE);
    end("files", Action.PROMOTE);
    stage.goal = new Goal.Up();
    stage.step(new RunnerInput.Tick());
    return stage.running("files", Action.DEMOTE).id();
  }

  private void grant(ServiceSpec... services) {
    stage.goal = new Goal.Master(new Epoch(7), true);
    stage.step(new RunnerInput.Found(List.of(services)));
  }

  private void end(String service, Action action) {
    var report = new Ending.Report(new Ending.Exited(0), List.of());
    stage.step(new RunnerInput.Ended(stage.running(service, action).id(), report));
    answerSurveys();
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      stage.millis += 1000;
      stage.step(new RunnerInput.Tick());
      answerSurveys();
    }
  }

  private void answerSurveys() {
    while (!stage.surveys.isEmpty()) {
      stage.step(new RunnerInput.Surveyed(stage.surveys.getFirst().ticket(), blocked));
    }
  }

  private String problems() {
    return RunnerProblems.of(stage.state, Stage.SETTINGS, "a", stage.now()).list().toString();
  }

  private String problemsWithStalledDisk() {
    return RunnerProblems.of(stage.state, Stage.SETTINGS, "a", stage.now())
        .withStalledDisk(Stage.SETTINGS.group(), "a")
        .list()
        .toString();
  }

  private static ServiceSpec mount(String name, int priority, String path) {
    Map<Action, String> scripts = Map.of(Action.PROMOTE, "1", Action.DEMOTE, "1", Action.STOP, "1");
    List<Leftover> leftovers = List.of(Leftover.named(path));
    return Stage.spec(name, priority, scripts, false)
        .with(
            new ServiceOptions(
                new ServiceType.Scripts(),
                null,
                Map.of(),
                null,
                Map.of(),
                null,
                1,
                1,
                null,
                leftovers));
  }
}
