package dev.koi.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.replication.ReplicaFacts;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.ReplicatedService;
import dev.koi.core.service.BackupSchedule;
import dev.koi.core.service.ReplicaAction;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupRunnerTest {
  private static final long START = 1_000_000;

  private final List<ReplicaOutput> outputs = new ArrayList<>();
  private final BackupRunner runner = new BackupRunner(outputs::add);
  private Moment now = Moment.ofMillis(0);
  private Long lastBackup = START - 3_000;
  private BackupSchedule schedule = new BackupSchedule(Duration.ofHours(1), null);
  private boolean wantsFirst;

  private void step(boolean master) {
    var settings =
        new ServiceOptions.Replicated(
            1, false, List.of(ReplicaAction.values()), true, true, null, schedule);
    var facts =
        new ReplicaFacts(
            null, false, null, lastBackup, null, List.of(), List.of(), false, wantsFirst, null);
    var service =
        new ReplicatedService(
            ReplicaFixture.SPEC, settings, ReplicatedService.Stage.PROMOTED, false, false, facts);
    runner.step(master ? service : null, new ReplicaConditions.WallTime(START + seconds(), 0), now);
  }

  private long seconds() {
    return now.since(Moment.ofMillis(0)).toSeconds();
  }

  /** Returns at which second it began. */
  private long awaitLaunch() {
    for (step(true); runner.isIdle(); step(true)) {
      now = runner.nextWake();
    }
    return seconds();
  }

  private void exit(int code, String... lines) {
    var launch = (ReplicaOutput.Launch) outputs.getLast();
    runner.ended(launch.id(), new Ending.Report(new Ending.Exited(code), List.of(lines)), now);
  }

  private List<String> problems() {
    return runner.problems(ReplicaFixture.DB).stream()
        .map(p -> p.impact() + " " + p.text())
        .toList();
  }

  @Test
  void withoutAScheduleOnlyAServiceThatAsksGetsABackupAndOnlyWhileItHasNone() {
    schedule = null;
    lastBackup = 0L;
    step(true);
    assertThat(runner.isIdle()).isTrue();
    wantsFirst = true;
    assertThat(awaitLaunch()).isZero();
    exit(0);
    lastBackup = START;
    now = now.plus(Duration.ofDays(400));
    step(true);
    assertThat(runner.isIdle()).isTrue();
    lastBackup = 0L;
    step(true);
    assertThat(runner.isIdle()).isFalse();
  }

  @Test
  void aNewMasterGoesByTheLastBackupOfAnyNodeAndThenByItsOwn() {
    assertThat(awaitLaunch()).isEqualTo(600);
    assertThat(problems()).containsExactly("NOTICE db/backup is in progress");
    exit(0);
    assertThat(awaitLaunch()).isEqualTo(4_200);
  }

  @Test
  void aFailureIsAProblemUntilAnotherBackupExists() {
    awaitLaunch();
    exit(1, "no space");
    assertThat(problems())
        .singleElement()
        .asString()
        .startsWith("DEGRADED db/backup failed")
        .endsWith("no space");
    assertThat(awaitLaunch()).isEqualTo(660);
    exit(1);
    lastBackup = START + seconds();
    step(true);
    assertThat(problems()).isEmpty();
  }

  @Test
  void aStatusThatNamesNoBackupDelaysTheFirstOneOnly() {
    lastBackup = null;
    assertThat(awaitLaunch()).isEqualTo(120);
  }

  @Test
  void aRepositoryWithoutBackupsGetsOneAtOnceButNotAgainAndAgain() {
    awaitLaunch();
    exit(0);
    lastBackup = 0L;
    assertThat(awaitLaunch()).isEqualTo(660);
    exit(0);
    assertThat(awaitLaunch()).isEqualTo(4_260);
  }

  @Test
  void aDemotionEndsIt() {
    awaitLaunch();
    long id = ((ReplicaOutput.Launch) outputs.getLast()).id();
    step(false);
    assertThat(outputs.getLast()).isEqualTo(new ReplicaOutput.Terminate(id));
    runner.ended(id, new Ending.Report(new Ending.Signalled(15), List.of()), now);
    assertThat(runner.isIdle()).isTrue();
    assertThat(problems()).isEmpty();
  }
}
