package dev.koi.core.replica;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.lease.Arming;
import dev.koi.core.lease.Profile;
import dev.koi.core.message.Action;
import dev.koi.core.message.Message;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.replication.DataRecord;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaReport.State;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.SyncAssignment;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.Goal;
import dev.koi.core.runner.ReplicatedService;
import dev.koi.core.runner.ReplicatedService.Stage;
import dev.koi.core.runner.Script;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.ReplicaAction;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The runner on node a, which was at position 100 of epoch 1. The other replica is b. */
class ReplicaRunnerTest {

  private static final Replica A = new Replica(new NodeId(new UUID(0, 1)), new NodeName("a"));
  private static final Replica B = new Replica(new NodeId(new UUID(0, 2)), new NodeName("b"));
  private static final ServiceName DB = new ServiceName("db");
  private static final ServiceSpec SPEC =
      new ServiceSpec(
          DB, null, false, "/db", Map.of(Action.PROMOTE, Script.whatever("/db/promote")), false);

  private DataRecord durable = new DataRecord(new Epoch(1), Position.of(100), false);
  private final ReplicaRunner runner = new ReplicaRunner(GroupName.DEFAULT, A, durable, 0);
  private final List<ReplicaOutput> outputs = new ArrayList<>();
  private ReplicaOutput.@Nullable Launch running;
  private Stage stage = Stage.READY;
  private Goal goal = new Goal.Up();
  private @Nullable GroupState group;
  private Epoch held = Epoch.NONE;
  private TreeSet<NodeName> members = new TreeSet<>(List.of(A.name(), B.name(), new NodeName("c")));
  private boolean diskHangs;
  private Moment now = Moment.ofMillis(0);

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
  void aStandbyIsFollowingOnlyOnceItsLineageIsOnDisk() {
    granted(2, B, 90, 1);
    exit(0, "100");
    assertThat(task().variables()).containsEntry("KOI_MASTER", "b").containsEntry("KOI_EPOCH", "2");

    diskHangs = true;
    exit(0);
    assertThat(report().state()).isEqualTo(State.JOINING);
    diskHangs = false;
    step();

    assertThat(report().follows(new Epoch(2))).isTrue();
    assertThat(durable).isEqualTo(new DataRecord(new Epoch(2), Position.of(90), false));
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

  private void follow(long epoch) {
    granted(epoch, B, 100, 1);
    exit(0, "100");
    exit(0);
    exit(0, "100");
    assertThat(report().follows(new Epoch(epoch))).isTrue();
  }

  private void promote() {
    vacant(1);
    exit(0, "100");
    held = new Epoch(2);
    granted(2, A, 100, 1);
    assertThat(runner.held()).isNull();
    assertThat(runner.promoteVariables(DB))
        .isEqualTo(
            Map.of(
                "KOI_SYNC_STANDBYS",
                "b",
                "KOI_SYNC_REPLICAS",
                "1",
                "KOI_SET_MEMBERS",
                "a b",
                "KOI_CLUSTER_MEMBERS",
                "a b c"));
    enter(Stage.PROMOTING);
    enter(Stage.PROMOTED);
    exit(0, "101");
    assertThat(report().isMasterOf(held)).isTrue();
  }

  private void vacant(long epoch) {
    agree(epoch, null, null);
  }

  private void granted(long number, Replica master, long start, long assignment) {
    Epoch epoch = new Epoch(number);
    ReplicaSet set =
        new ReplicaSet(
            assignment,
            epoch,
            master,
            Position.of(start),
            true,
            new TreeSet<>(List.of(A, B)),
            1,
            new SyncAssignment(assignment, new TreeSet<>(List.of(master.equals(A) ? B : A)), 1),
            List.of(new ReplicaSet.Branch(epoch, Position.of(start))));
    agree(
        number,
        new Holder(new Incarnation(master.id(), new UUID(0, 0), 1), Profile.FAST.lease()),
        set);
  }

  private void agree(long epoch, @Nullable Holder holder, @Nullable ReplicaSet set) {
    group =
        new GroupState(
            new Epoch(epoch),
            holder,
            null,
            false,
            null,
            Arming.ARMED,
            false,
            List.of(),
            false,
            new TreeSet<>(),
            set,
            false);
    step();
  }

  private void enter(Stage next) {
    stage = next;
    step();
  }

  private Duration awaitWake() {
    Moment before = now;
    now = requireNonNull(runner.nextWake());
    step();
    return now.since(before);
  }

  private void exit(int code, String... lines) {
    long id = requireNonNull(running, "no script runs").id();
    running = null;
    runner.ended(id, new Ending.Report(new Ending.Exited(code), List.of(lines)), now);
    step();
  }

  /** Steps until nothing changes; saves take no time. */
  private void step() {
    var settings = new ServiceOptions.Replicated(1, false, List.of(ReplicaAction.values()));
    boolean changed = true;
    while (changed) {
      var service = new ReplicatedService(SPEC, settings, stage, false);
      List<ReplicaOutput> fresh =
          runner.step(
              new ReplicaConditions(
                  service, goal, group, held, durable, Duration.ofSeconds(1), members),
              now);
      outputs.addAll(fresh);
      for (ReplicaOutput output : fresh) {
        running = output instanceof ReplicaOutput.Launch launch ? launch : running;
      }
      changed = !fresh.isEmpty() || (!diskHangs && !durable.equals(runner.record()));
      durable = diskHangs ? durable : runner.record();
    }
  }

  private ReplicaTask task() {
    return requireNonNull(running, "no script runs").task();
  }

  private ReplicaReport report() {
    return requireNonNull(runner.report());
  }

  private ReplicaOutput.Send lastSent() {
    return (ReplicaOutput.Send)
        outputs.stream().filter(ReplicaOutput.Send.class::isInstance).toList().getLast();
  }
}
