package dev.koi.core.replica;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Goal;
import dev.koi.core.message.Message;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.replication.DataRecord;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaReport.State;
import dev.koi.core.runner.ReplicatedService.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Which script runs when, and what the leader is told. */
class ReplicaRunnerTest extends ReplicaFixture {

  @Test
  void aVacancyIsAnsweredWithAFinalPositionAlsoByAStoppedService() {
    stage = Stage.DOWN;
    vacant(1);
    assertThat(task().variables()).containsEntry("KOI_POSITION", "final");
    assertThat(runner.held()).isEqualTo(DB);

    exit(0, "2 120", "warning: a line on standard error");

    assertThat(report().answer())
        .isEqualTo(new ReplicaReport.FinalAnswer(new Epoch(1), Position.of(2, 120)));
    assertThat(runner.held()).isNull();
  }

  @Test
  void aFinalAnswerNamesTheVersion() {
    vacant(1);
    exit(0, "KOI_VERSION 11.8", "7");

    assertThat(report().answer())
        .isEqualTo(new ReplicaReport.FinalAnswer(new Epoch(1), Position.of(7), null, 0, 11_008));
  }

  @Test
  void aFinalAnswerSaysHowMuchIsLeftToApply() {
    vacant(1);
    exit(0, "KOI_READABLE 2 100", "2 120");

    assertThat(report().answer())
        .isEqualTo(new ReplicaReport.FinalAnswer(new Epoch(1), Position.of(2, 120), null, 20));
  }

  @Test
  void outputThatIsNoPositionIsNoAnswerAndIsAskedAgain() {
    vacant(1);
    exit(0, "0/16B3748");

    assertThat(requireNonNull(report().answer()).position()).isNull();
    assertThat(runner.problems().getFirst().text())
        .contains("db/position failed", "last output: 0/16B3748");
    awaitWake();
    exit(0, "120");
    assertThat(runner.problems()).isEmpty();
  }

  @Test
  void followIsToldToKeepDataAfterAnAcceptedLoss() {
    granted(2, B, 0, 1);
    exit(0, "100");
    assertThat(task().variables()).containsEntry("KOI_KEEP_DATA", "1");
  }

  @Test
  void aStandbyIsFollowingOnlyOnceItsLineageIsOnDisk() {
    granted(2, B, 90, 1);
    exit(0, "100");
    assertThat(task().variables())
        .containsEntry("KOI_MASTER", "b")
        .containsEntry("KOI_EPOCH", "2")
        .containsEntry("KOI_KEEP_DATA", "0");

    diskHangs = true;
    exit(0);
    assertThat(report().state()).isEqualTo(State.JOINING);
    diskHangs = false;
    step();

    assertThat(report().follows(new Epoch(2))).isTrue();
    assertThat(durable).isEqualTo(new DataRecord(new Epoch(2), Position.of(100), false));
  }

  @Test
  void aLateVacancyDetachesOnlyUntilTheMasterIsKnownAgain() {
    follow(2);
    vacant(1);
    exit(0, "100");
    assertThat(report().state()).isEqualTo(State.IDLE);

    granted(2, B, 100, 1);

    assertThat(task()).isInstanceOf(ReplicaTask.Follow.class);
    assertThat(report().answer()).isNull();
  }

  @Test
  void aMasterWhoseEndWasAnsweredIsNotFollowedAgain() {
    follow(2);
    vacant(2);
    exit(0, "100");

    granted(2, B, 100, 1);

    assertThat(running).isNull();
  }

  @Test
  void aFinalCallThatProgressesIsNotEndedByItsTimeOut() {
    vacant(1);
    long id = requireNonNull(running).id();
    for (int segment = 0; segment < 5; segment++) {
      now = now.plus(Duration.ofSeconds(9));
      runner.progressed(id, "segment " + segment, now);
      step();
    }
    assertThat(outputs).doesNotContain(new ReplicaOutput.Terminate(id));
    assertThat(runner.problems().getFirst().text())
        .isEqualTo("db/position is in progress: segment 4");

    assertThat(awaitWake()).isEqualTo(Duration.ofSeconds(10));

    assertThat(outputs).contains(new ReplicaOutput.Terminate(id));
  }

  @Test
  void aMasterIsUnprotectedUntilAMonitoringCallSaysOtherwise() {
    promote();
    awaitWake();
    exit(0, "KOI_UNPROTECTED", "102");
    assertThat(report().applied()).isEqualTo(ReplicaReport.Applied.UNPROTECTED);

    awaitWake();
    exit(1, "no answer");
    assertThat(report().applied()).isEqualTo(ReplicaReport.Applied.UNPROTECTED);

    awaitWake();
    exit(0, "103");
    assertThat(requireNonNull(report().applied()).number()).isEqualTo(1);
  }

  @Test
  void syncRunsAgainForEachNodeThatLeavesTheCluster() {
    promote();
    members = new TreeSet<>(List.of(A.name(), B.name()));
    step();
    assertThat(task().variables()).containsEntry("KOI_CLUSTER_MEMBERS", "a b");

    members = new TreeSet<>(List.of(A.name()));
    step();
    exit(0);
    assertThat(task().variables()).containsEntry("KOI_CLUSTER_MEMBERS", "a");
    exit(0);
    assertThat(task()).isInstanceOf(ReplicaTask.Monitor.class);
  }

  @Test
  void aFailedFollowIsRetriedWithBackOff() {
    granted(2, B, 100, 1);
    List<Long> waits = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      exit(0, "100");
      exit(1, "connection refused");
      assertThat(report().state()).isEqualTo(State.FOLLOW_FAILED);
      waits.add(awaitWake().toMillis());
    }
    assertThat(waits).containsExactly(200L, 400L, 800L);
  }

  @Test
  void aVacancyInterruptsFollowAndWaitsForItsEnd() {
    granted(2, B, 100, 1);
    exit(0, "100");
    long follow = requireNonNull(running).id();

    vacant(2);
    assertThat(outputs).endsWith(new ReplicaOutput.Terminate(follow));
    awaitWake();
    assertThat(outputs).endsWith(new ReplicaOutput.Kill(follow));
    exit(0);

    assertThat(task()).isEqualTo(new ReplicaTask.Final(new Epoch(2)));
    assertThat(report().lineage()).isEqualTo(new Epoch(1));
  }

  @Test
  void maintenanceInterruptsFollowAndRunsNoScript() {
    granted(2, B, 100, 1);
    exit(0, "100");
    goal = new Goal.Rest("maintenance is on");
    step();
    assertThat(outputs.getLast()).isInstanceOf(ReplicaOutput.Terminate.class);

    exit(143);
    vacant(2);

    assertThat(running).isNull();
    assertThat(runner.nextWake()).isNull();
  }

  @Test
  void status93AndARestartEachRunFollowAgain() {
    follow(2);
    for (Stage trouble : List.of(Stage.NOT_READY, Stage.DOWN)) {
      enter(trouble);
      enter(Stage.READY);
      exit(0, "100");
      assertThat(task()).isInstanceOf(ReplicaTask.Follow.class);
      exit(0);
      exit(0, "100");
    }
  }

  @Test
  void aWipedReplicaCountsAgainOnlyAtTheMastersPosition() {
    granted(2, B, 100, 1);
    exit(0, "0");
    assertThat(durable.lost()).isTrue();
    exit(0);
    exit(0, "110");
    assertThat(report().wiped()).as("above its own old mark").isTrue();

    var request = (Message.PositionRequest) lastSent().message();
    runner.replied(
        new Message.PositionReply(GroupName.DEFAULT, request.nonce() - 1, Position.of(105)));
    assertThat(report().wiped()).as("an older reply").isTrue();
    runner.replied(new Message.PositionReply(GroupName.DEFAULT, request.nonce(), Position.of(130)));
    assertThat(report().wiped()).isTrue();

    awaitWake();
    exit(0, "130");
    assertThat(report().wiped()).isFalse();
  }

  /** SAFETY D3: it may have acknowledged 130 in a {@code follow} whose end it has not stored. */
  @Test
  void aReplicaThatFollowRewindsCountsAgainOnlyWithAllThatTheMasterHasOfItsData() {
    granted(2, B, 100, 1);
    exit(0, "130");
    exit(0);
    exit(0, "110");
    assertThat(report().wiped()).isTrue();

    var request = (Message.PositionRequest) lastSent().message();
    runner.replied(new Message.PositionReply(GroupName.DEFAULT, request.nonce(), Position.of(120)));
    assertThat(report().wiped()).isTrue();

    awaitWake();
    exit(0, "120");
    assertThat(report().wiped()).isFalse();
  }

  @Test
  void aGranteeThatLostDataSinceItsAnswerGivesTheEpochBack() {
    vacant(1);
    exit(0, "100");
    group = null;
    enter(Stage.DOWN);
    enter(Stage.READY);
    held = new Epoch(2);
    granted(2, A, 100, 1);

    exit(0, "0");

    assertThat(runner.mustResign(held)).isTrue();
    assertThat(runner.held()).isEqualTo(DB);
  }

  @Test
  void aNewAssignmentIsAppliedBeforeThePositionIsRead() {
    promote();
    granted(2, A, 100, 2);
    assertThat(task()).isInstanceOf(ReplicaTask.Sync.class);

    exit(0);
    assertThat(report().applied()).isNull();
    exit(0, "140");

    assertThat(report().applied()).isEqualTo(new ReplicaReport.Applied(2, Position.of(140)));
  }

  @Test
  void aMasterThatHasLostAllDataConfirmsNoAssignmentAndAnswersNoStandby() {
    promote();
    granted(2, A, 100, 2);
    exit(0);
    runner.requested(B.id(), new Message.PositionRequest(GroupName.DEFAULT, held, 7));

    exit(0, "0");

    assertThat(report().applied()).isNull();
    assertThat(outputs).noneMatch(ReplicaOutput.Send.class::isInstance);
    assertThat(running).as("the next call waits").isNull();

    awaitWake();
    exit(0, "140");
    assertThat(report().applied()).isEqualTo(new ReplicaReport.Applied(2, Position.of(140)));
  }

  @Test
  void aMasterWhosePositionBeginsAnewBelowItsMarkStillConfirmsAnAssignment() {
    promote();
    granted(2, A, 100, 2);
    exit(0);

    exit(0, "7"); // as Redis, when its data comes from a group with higher epochs

    assertThat(report().applied()).isEqualTo(new ReplicaReport.Applied(2, Position.of(7)));
  }

  @Test
  void theMasterRepliesWithAPositionThatWasReadAfterTheRequest() {
    promote();
    awaitWake();
    runner.requested(B.id(), new Message.PositionRequest(GroupName.DEFAULT, held, 7));
    exit(0, "110");
    exit(0, "120");

    assertThat(outputs.stream().filter(ReplicaOutput.Send.class::isInstance))
        .containsExactly(
            new ReplicaOutput.Send(
                B.id(), new Message.PositionReply(GroupName.DEFAULT, 7, Position.of(120))));
  }

  @Test
  void aMasterThatStopsByItselfIsNotPromotedAgain() {
    promote();
    enter(Stage.DEMOTING);

    assertThat(runner.mustResign(held)).isTrue();
    assertThat(runner.held()).isEqualTo(DB);
  }

  @Test
  void aDemotedMasterAnswersBeforeItsReleaseIsCommitted() {
    promote();
    held = Epoch.NONE;
    enter(Stage.DEMOTING);
    assertThat(running).isNull();

    enter(Stage.DOWN);

    assertThat(task()).isEqualTo(new ReplicaTask.Final(new Epoch(2)));
  }
}
