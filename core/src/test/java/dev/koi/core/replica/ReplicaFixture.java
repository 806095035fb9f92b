package dev.koi.core.replica;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.lease.Arming;
import dev.koi.core.lease.Goal;
import dev.koi.core.lease.Profile;
import dev.koi.core.message.Action;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.replication.DataRecord;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaFacts;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.SyncAssignment;
import dev.koi.core.runner.Ending;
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

/** The runner on node a, which was at position 100 of epoch 1. The other replica is b. */
abstract class ReplicaFixture {

  static final Replica A = new Replica(new NodeId(new UUID(0, 1)), new NodeName("a"));
  static final Replica B = new Replica(new NodeId(new UUID(0, 2)), new NodeName("b"));
  static final ServiceName DB = new ServiceName("db");
  static final ServiceSpec SPEC =
      new ServiceSpec(
          DB, null, false, "/db", Map.of(Action.PROMOTE, Script.whatever("/db/promote")), false);

  DataRecord durable = new DataRecord(new Epoch(1), Position.of(100), false);
  ReplicaRunner runner = new ReplicaRunner(GroupName.DEFAULT, A, durable, 0);
  final List<ReplicaOutput> outputs = new ArrayList<>();
  ReplicaOutput.@Nullable Launch running;
  Stage stage = Stage.READY;
  Goal goal = new Goal.Up();
  @Nullable GroupState group;
  Epoch held = Epoch.NONE;
  TreeSet<NodeName> members = new TreeSet<>(List.of(A.name(), B.name(), new NodeName("c")));
  boolean distant;
  ServiceOptions.Replicated settings =
      new ServiceOptions.Replicated(1, false, List.of(ReplicaAction.values()));
  ReplicaFacts facts = ReplicaFacts.NONE;

  /** The time of day when {@link #now} was 0. */
  long seconds;

  boolean starting;
  boolean checking;
  boolean diskHangs;
  boolean replicated = true;
  Moment now = Moment.ofMillis(0);

  void follow(long epoch) {
    granted(epoch, B, 100, 1);
    exit(0, "100");
    exit(0);
    exit(0, "100");
    assertThat(report().follows(new Epoch(epoch))).isTrue();
  }

  void promote() {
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

  void vacant(long epoch) {
    agree(epoch, null, null);
  }

  void granted(long number, Replica master, long start, long assignment) {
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

  void agree(long epoch, @Nullable Holder holder, @Nullable ReplicaSet set) {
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

  void enter(Stage next) {
    stage = next;
    step();
  }

  Duration awaitWake() {
    Moment before = now;
    now = requireNonNull(runner.nextWake());
    step();
    return now.since(before);
  }

  void exit(int code, String... lines) {
    long id = requireNonNull(running, "no script runs").id();
    running = null;
    runner.ended(id, new Ending.Report(new Ending.Exited(code), List.of(lines)), now);
    step();
  }

  /** Steps until nothing changes; saves take no time. */
  void step() {

    boolean changed = true;
    while (changed) {
      var service =
          replicated
              ? new ReplicatedService(SPEC, settings, stage, starting || checking, starting, facts)
              : null;
      List<ReplicaOutput> fresh =
          runner.step(
              new ReplicaConditions(
                  service,
                  goal,
                  group,
                  held,
                  durable,
                  Duration.ofSeconds(1),
                  members,
                  new ReplicaConditions.WallTime(
                      seconds + now.since(Moment.ofMillis(0)).toSeconds(), 0),
                  distant),
              now);
      outputs.addAll(fresh);
      for (ReplicaOutput output : fresh) {
        running = output instanceof ReplicaOutput.Launch launch ? launch : running;
      }
      changed = !fresh.isEmpty() || (!diskHangs && !durable.equals(runner.record()));
      durable = diskHangs ? durable : runner.record();
    }
  }

  ReplicaTask task() {
    return requireNonNull(running, "no script runs").task();
  }

  ReplicaReport report() {
    return requireNonNull(runner.report(now));
  }

  ReplicaOutput.Send lastSent() {
    return (ReplicaOutput.Send)
        outputs.stream().filter(ReplicaOutput.Send.class::isInstance).toList().getLast();
  }

  /** The log, with "!" before each warning. */
  List<String> log() {
    return outputs.stream()
        .filter(ReplicaOutput.Log.class::isInstance)
        .map(ReplicaOutput.Log.class::cast)
        .map(line -> (line.warning() ? "! " : "") + line.text())
        .toList();
  }

  long launchId() {
    return requireNonNull(running, "no script runs").id();
  }
}
