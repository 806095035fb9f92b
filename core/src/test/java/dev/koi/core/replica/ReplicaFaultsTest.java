package dev.koi.core.replica;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.lease.Goal;
import dev.koi.core.message.Message;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.replication.DataRecord;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.ReplicationPolicy;
import dev.koi.core.replication.SetChanges;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.ReplicatedService.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripts that fail or hang, data that is lost, and what the log says of them. */
class ReplicaFaultsTest extends ReplicaFixture {

  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration FIRST_RETRY = Duration.ofMillis(200);

  /** Suspends the master for a second, and lets it run for two. */
  private void suspend() {
    goal = new Goal.Master(held, false, true);
    step();
    now = now.plus(INTERVAL);
    goal = new Goal.Master(held, true);
    step();
    now = now.plus(INTERVAL.multipliedBy(2));
    step();
  }

  @Test
  void aMonitoringCallThatHangsTimesOutAlthoughSuspensionsRepeat() {
    promote();
    awaitWake();
    for (int i = 0; i < 4; i++) {
      assertThat(outputs).noneMatch(ReplicaOutput.Terminate.class::isInstance);
      suspend();
    }
    exit(0, "102");
    assertThat(report().position()).isEqualTo(Position.of(102));

    awaitWake();
    for (int i = 0; i < 6; i++) {
      assertThat(outputs).noneMatch(ReplicaOutput.Terminate.class::isInstance);
      suspend();
    }
    assertThat(outputs).contains(new ReplicaOutput.Terminate(launchId()));
  }

  @Test
  void suspensionsRestartTheTimeOutOfSyncOnlyThreeTimes() {
    promote();
    granted(2, A, 100, 2);
    assertThat(task()).isInstanceOf(ReplicaTask.Sync.class);
    for (int i = 0; i < 13; i++) {
      assertThat(outputs).noneMatch(ReplicaOutput.Terminate.class::isInstance);
      suspend();
    }
    assertThat(outputs).contains(new ReplicaOutput.Terminate(launchId()));
  }

  @Test
  void anErrorOfPositionEndsWhenTheServiceStartsAgain() {
    vacant(1);
    exit(1, "Connection refused");

    restart();

    assertThat(runner.problems()).isEmpty();
  }

  @Test
  void anErrorOfFollowIsNotShownDuringTheNextStartAndTheCallAfterIt() {
    granted(2, B, 100, 1);
    exit(0, "100");
    exit(1, "The server has exited");

    restart();
    assertThat(runner.problems()).hasSize(1);
    enter(Stage.READY);
    awaitWake();
    exit(0, "100");

    assertThat(task()).isInstanceOf(ReplicaTask.Follow.class);
    assertThat(runner.problems()).isEmpty();
  }

  @Test
  void anUnknownPositionIsNoProblemWhileFollowRuns() {
    granted(2, B, 100, 1);
    exit(1, "The server is still copying");

    assertThat(task()).isInstanceOf(ReplicaTask.Follow.class);
    assertThat(runner.problems()).isEmpty();
  }

  private void restart() {
    assertThat(runner.problems()).hasSize(1);
    starting = true;
    enter(Stage.DOWN);
    assertThat(runner.problems()).isEmpty();
    starting = false;
    enter(Stage.CHECKING);
  }

  @Test
  void aScriptOverItsTimeGetsSigtermAndWhatItLeavesSigkill() {
    vacant(1);
    long id = launchId();
    assertThat(awaitWake()).hasSeconds(10);
    assertThat(outputs).endsWith(new ReplicaOutput.Terminate(id));

    exit(0, "120");

    assertThat(outputs).contains(new ReplicaOutput.Kill(id));
    assertThat(report().answer().position()).as("a late answer").isNull();
    assertThat(runner.problems().getFirst().text()).contains("db/position failed", "10 s");
  }

  @Test
  void aScriptThatSurvivesSigkillIsGivenUpWithinTheAnnouncedTime() {
    assertThat(runner.longestDelayOfStop()).isZero();
    vacant(1);

    Duration took = awaitWake().plus(awaitWake()).plus(awaitWake());

    assertThat(took).isEqualTo(runner.longestDelayOfStop());
    assertThat(runner.held()).isNull();
    assertThat(report().answer().reached()).isEqualTo(Position.of(100));
  }

  @Test
  void aCheckIsKilledForAFinalCallAndItsLateAnswerIsIgnored() {
    follow(2);
    awaitWake();
    long check = launchId();

    vacant(2);
    runner.ended(check, new Ending.Report(new Ending.Exited(0), List.of("105")), now);

    assertThat(outputs).contains(new ReplicaOutput.Kill(check));
    assertThat(task()).isInstanceOf(ReplicaTask.Final.class);
    assertThat(report().answer()).isNull();
  }

  @Test
  void aCheckFromBeforeStatus93IsKilled() {
    follow(2);
    awaitWake();
    long check = launchId();

    enter(Stage.NOT_READY);

    assertThat(outputs).contains(new ReplicaOutput.Kill(check));
    assertThat(log()).last().asString().contains("status 93");
  }

  @Test
  void onlyFollowAndAFinalCallGainTimeByProgress() {
    granted(2, B, 100, 1);
    runner.progressed(launchId(), "reading", now);
    assertThat(runner.problems()).isEmpty();
    exit(0, "100");

    runner.progressed(launchId(), "copied 5 %", now);

    assertThat(runner.problems().getFirst().text())
        .isEqualTo("db/follow is in progress: copied 5 %");
    assertThat(report().state()).isEqualTo(ReplicaReport.State.JOINING);
  }

  @Test
  void turningReplicationOffEndsItsScriptAndItsProblems() {
    vacant(1);
    exit(1);
    awaitWake();
    long id = launchId();

    replicated = false;
    step();

    assertThat(outputs).endsWith(new ReplicaOutput.Terminate(id));
    assertThat(runner.problems()).isEmpty();
    assertThat(runner.report(now)).isNull();
  }

  @Test
  void aStandbyFollowsAgainWhenReplicationIsTurnedOnAgain() {
    follow(2);
    replicated = false;
    step();
    replicated = true;
    step();

    exit(0, "100");

    assertThat(task()).isInstanceOf(ReplicaTask.Follow.class);
  }

  @Test
  void aRepeatedFailureOfFollowIsLoggedOnce() {
    granted(2, B, 100, 1);
    for (int attempt = 0; attempt < 2; attempt++) {
      exit(0, "100");
      exit(1, "KOI_LOG /var/clone.log", "refused");
      awaitWake();
    }
    exit(0, "100");
    exit(0);

    assertThat(log())
        .containsExactly(
            "Running db/follow: the master is b",
            "! db/follow failed: exit code 1; last output: refused (see /var/clone.log)",
            "db follows b");
  }

  @Test
  void aNewMasterIsFollowedWithoutTheOldBackOff() {
    granted(2, B, 100, 1);
    exit(0, "100");
    exit(1);

    granted(3, B, 100, 1);

    assertThat(runner.problems()).isEmpty();
    exit(0, "100");
    assertThat(task().variables()).containsEntry("KOI_EPOCH", "3");
  }

  @Test
  void aNewEpochInterruptsFollowAndReadsThePositionAgain() {
    follow(2);
    granted(3, B, 100, 1);
    assertThat(task()).isInstanceOf(ReplicaTask.Monitor.class);
    exit(0, "100");

    granted(4, B, 100, 1);
    exit(143);

    assertThat(log()).endsWith("Interrupted db/follow");
  }

  @Test
  void aStandbyRunsItsStatusSoonAfterItIsNamed() {
    follow(2);
    GroupState agreed = requireNonNull(group);
    ReplicaSet named = requireNonNull(agreed.replicas());
    var policy = new ReplicationPolicy(1, false, true, true, null);
    agree(2, agreed.holder(), SetChanges.forget(named, List.of(A), policy));
    exit(0, "100");
    agree(2, agreed.holder(), named);
    exit(0, "100");
    ReplicaOutput due = new ReplicaOutput.StatusDue(DB);
    assertThat(outputs).doesNotContain(due);

    assertThat(awaitWake()).hasMillis(100);
    assertThat(outputs).containsOnlyOnce(due);
    assertThat(awaitWake()).hasMillis(200);
    assertThat(awaitWake()).hasMillis(700);
    assertThat(outputs).filteredOn(due::equals).hasSize(2);
  }

  @Test
  void theStatusIsCheckedAfterAScriptThatMayHaveChangedIt() {
    ReplicaOutput recheck = new ReplicaOutput.Recheck(DB);
    vacant(1);
    exit(0, "100");
    assertThat(outputs).doesNotContain(recheck);

    enter(Stage.NOT_READY);
    awaitWake();
    exit(0, "100");
    assertThat(outputs).containsOnlyOnce(recheck);

    outputs.clear();
    enter(Stage.READY);
    granted(2, B, 100, 1);
    exit(0);
    assertThat(outputs).containsOnlyOnce(recheck);
  }

  @Test
  void aFinalPositionIsLoggedWhenItChangesAndALossIsAWarning() {
    vacant(1);
    for (String position : List.of("120", "120", "50")) {
      exit(0, position);
      awaitWake();
    }

    assertThat(log())
        .containsExactly(
            "The final position of db is 120",
            "! The final position of db is 50, but it has lost data (it had reached 120)");
    assertThat(report().wiped()).isTrue();
  }

  @Test
  void dataThatIsReplacedBeforeTheFirstGrantIsNotLost() {
    durable = DataRecord.NONE;
    runner = new ReplicaRunner(GroupName.DEFAULT, A, durable, 0);
    vacant(1);
    exit(0, "120");
    awaitWake();
    exit(0, "50");

    assertThat(report().wiped()).isFalse();
  }

  @Test
  void finalCallsSlowDownWithinAVacancyAndStartAfreshWithTheNext() {
    vacant(1);
    List<Long> waits = new ArrayList<>();
    for (int call = 0; call < 3; call++) {
      exit(0, "100");
      waits.add(awaitWake().toMillis());
    }
    exit(0, "100");
    vacant(2);
    exit(0, "100");
    waits.add(awaitWake().toMillis());

    assertThat(waits).containsExactly(200L, 400L, 800L, 200L);
  }

  @Test
  void aStoppedServiceAnswersAgainAtOnce() {
    vacant(1);
    exit(0, "100");

    enter(Stage.DOWN);

    assertThat(task()).isInstanceOf(ReplicaTask.Final.class);
  }

  /** SAFETY D3. */
  @Test
  void aStandbyThatLosesDataWhileItRunsStopsCountingAndFollowsAgain() {
    follow(2);
    assertThat(awaitWake()).isEqualTo(INTERVAL);
    exit(0, "130");
    assertThat(report().position()).isEqualTo(Position.of(130));
    assertThat(report().wiped()).isFalse();
    awaitWake();

    exit(0, "50");

    assertThat(report().follows(new Epoch(2))).isFalse();
    assertThat(report().wiped()).isTrue();
    assertThat(task()).isInstanceOf(ReplicaTask.Follow.class);
  }

  @Test
  void aFailedCheckIsRepeatedSoonAndAChangedSetIsCheckedAtOnce() {
    follow(2);
    awaitWake();
    exit(1);
    assertThat(awaitWake()).isEqualTo(FIRST_RETRY);
    exit(0, "100");
    assertThat(running).isNull();

    granted(2, B, 100, 2);

    assertThat(task()).isInstanceOf(ReplicaTask.Monitor.class);
  }

  /** SAFETY D4. */
  @Test
  void aFailedSyncIsNotAppliedAndIsRetriedAtOnceForANewAssignment() {
    promote();
    granted(2, A, 100, 2);
    exit(1);
    exit(0, "110");
    assertThat(report().applied()).isNull();
    assertThat(running).isNull();

    granted(2, A, 100, 3);
    exit(0);

    assertThat(log()).endsWith("db acknowledges a write when 1 of [b] hold it");
  }

  /** SAFETY D4: standbys could never reach a position that moves with every write. */
  @Test
  void theAppliedPositionIsTheFirstOneAfterTheAssignment() {
    promote();
    awaitWake();

    exit(0, "500");

    assertThat(report().applied()).isEqualTo(new ReplicaReport.Applied(1, Position.of(101)));
    assertThat(runner.mustResign(held)).isFalse();
  }

  @Test
  void aStandbysRequestIsAnsweredOnce() {
    promote();
    runner.requested(B.id(), new Message.PositionRequest(GroupName.DEFAULT, held, 7));
    step();
    exit(0, "110");
    awaitWake();
    exit(0, "120");

    assertThat(outputs).filteredOn(ReplicaOutput.Send.class::isInstance).hasSize(1);
    assertThat(running).isNull();
  }

  /** SAFETY D6. */
  @Test
  void theStartAndTheEndOfUnprotectedWritesAreLoggedOnce() {
    promote();
    outputs.clear();
    for (String said : List.of("", "KOI_UNPROTECTED", "KOI_UNPROTECTED", "", "")) {
      awaitWake();
      exit(0, said, "110");
    }

    assertThat(log())
        .containsExactly(
            "! db has acknowledged writes that its standbys may lack: a failover needs this node",
            "The standbys of db hold all acknowledged writes again");
  }

  @Test
  void afterMaintenanceAMasterAppliesItsAssignmentAgain() {
    promote();

    maintenance();

    assertThat(task()).isInstanceOf(ReplicaTask.Sync.class);
    assertThat(report().applied()).isNull();
  }

  /** SAFETY R1 and D3. */
  @Test
  void aGranteeIsPromotedOnlyOnceItsLineageIsOnDisk() {
    vacant(1);
    exit(0, "100");
    diskHangs = true;
    held = new Epoch(2);
    granted(2, A, 100, 1);
    assertThat(runner.held()).isEqualTo(DB);

    diskHangs = false;
    step();

    assertThat(runner.held()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"90, 90", "broken, an unknown one"})
  void aGranteeBelowItsStartSaysWhyItGivesUp(String printed, String position) {
    held = new Epoch(2);
    granted(2, A, 100, 1);

    exit(0, printed);

    assertThat(log())
        .containsOnlyOnce(
            "! Giving up epoch 2 because of db: it was chosen at position 100, and is now at "
                + position);
  }

  /** SAFETY D1. */
  @Test
  void aPromotedMasterNoLongerReportsItsOldAnswer() {
    promote();

    assertThat(report().answer()).isNull();
  }

  @Test
  void aDemotedMasterIsHeldForItsFinalCallButNotKeptFromItsStatus() {
    promote();
    held = Epoch.NONE;
    enter(Stage.CHECKING);
    assertThat(runner.held()).isNull();

    enter(Stage.READY);
    assertThat(runner.held()).isEqualTo(DB);

    exit(0, "110");
    assertThat(runner.held()).isNull();
  }

  private void maintenance() {
    goal = new Goal.Rest("maintenance is on");
    step();
    goal = new Goal.Up();
    step();
  }
}
