package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.drill.Drill;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.rollout.DefinitionLog;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.Rollout;
import dev.koi.core.rollout.RolloutOptions;
import dev.koi.core.service.DrillFault;
import dev.koi.node.port.Event;
import dev.koi.wire.api.Bundle;
import dev.koi.wire.api.ChangeAnswer;
import dev.koi.wire.api.ChangeRequest;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Planned moves of a service with the script {@code prepare}, under writing clients. */
@Tag("long")
class PreparedMoveTest {

  private final ReplicaCluster cluster =
      new ReplicaCluster(3, new Shape.Replication(1, false, true, false, true));
  private final RolloutClient client = new RolloutClient(cluster.stage, new Chance(1));
  private final SimProbes probes = cluster.installRollouts(client);
  private final String home = cluster.master();
  private final String one = home.equals("a") ? "b" : "a";
  private final String other = home.equals("c") ? "b" : "c";
  private final long epoch = epoch();

  private <T> T answer(Consumer<Consumer<T>> question) {
    List<T> answers = new ArrayList<>();
    question.accept(answers::add);
    cluster.await("the leader answers", () -> !answers.isEmpty());
    return answers.getFirst();
  }

  private Response ask(Request request) {
    return answer(then -> client.ask(request, then));
  }

  private void order(Command command, String node, boolean force) {
    Request request =
        new Request(1, command, node, null, null, force, true, 0, null, null, null, null);
    assertThat(ask(request).message()).startsWith("accepted");
  }

  private long epoch() {
    return ask(Request.of(Command.STATUS)).status().groups().getFirst().epoch();
  }

  private String problems() {
    return ask(Request.of(Command.STATUS)).status().problems().toString();
  }

  private void pass(int seconds) {
    cluster.pass(Duration.ofSeconds(seconds));
  }

  private void assertUndisturbed() {
    cluster.write(5);
    assertThat(epoch()).isEqualTo(epoch);
  }

  private void beginWaitingMove() {
    cluster.replica(one).replays = true;
    order(Command.PROMOTE, one, false);
    pass(2);
  }

  private void start(DrillFault fault, Drill.Schedule schedule) {
    Operation drill =
        Operation.ofDrill(null, new NodeName(one), Drill.asked(fault, Drill.Scope.ALL, schedule));
    start(drill, false);
  }

  private void start(Operation operation, boolean inPlace) {
    var request =
        new ChangeRequest(
            ChangeRequest.Intent.COMMIT,
            1,
            0,
            -1,
            "",
            0,
            0,
            null,
            "",
            operation,
            RolloutOptions.of(inPlace, false, 300, 8_000),
            ChangeRequest.ANY);
    ChangeAnswer started = answer(then -> client.change(request, Bundle.EMPTY, then));
    assertThat(started.state()).isEqualTo(ChangeAnswer.State.STARTED);
  }

  private Rollout end() {
    DefinitionLog log = answer(client::readLog);
    for (int look = 0; look < 100 && log.isRollingOut(); look++) {
      pass(1);
      log = answer(client::readLog);
    }
    return log.rollout();
  }

  @Test
  void aMasterThatStopsSlowlyLeavesItsSuccessorFit() {
    cluster.data.writing = false;
    cluster.replica(home).stopsSlowly = true;
    pass(5); // The standbys' periodic status then falls into the demotion.
    order(Command.PROMOTE, one, false);
    pass(8);
    assertThat(cluster.master()).isEqualTo(one);
    assertThat(epoch()).isEqualTo(epoch + 1);
  }

  @Test
  void aNewLeaderContinuesTheWait() {
    SimNode leader = cluster.stage.leader();
    List<String> rest =
        Stream.of("a", "b", "c").filter(name -> !name.equals(leader.name())).toList();
    cluster.move(rest.getFirst());
    cluster.replica(rest.getLast()).replays = true;
    order(Command.PROMOTE, rest.getLast(), false);
    pass(2);
    leader.tell(new Event.Stop("SIGTERM"));
    pass(4);
    assertThat(cluster.master()).isEqualTo(rest.getFirst());
    assertThat(problems()).contains(rest.getLast() + " is not ready: it is busy");
    cluster.replica(rest.getLast()).replays = false;
    pass(3);
    assertThat(cluster.master()).isEqualTo(rest.getLast());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMoveIsAnsweredAfterAChangeOfTheLeader(boolean askedOnLeader) {
    SimNode leader = cluster.stage.leader();
    String target = leader.name().equals(one) ? other : one;
    SimNode asked = askedOnLeader ? leader : cluster.node(target);
    cluster.replica(target).replays = true;
    List<String> lines = new ArrayList<>();
    asked.clients = (_, line) -> lines.add(line);
    cluster.stage.ask(asked, Request.about(Command.PROMOTE, target));
    pass(1);
    cluster.stage.order(
        cluster.node(leader.name().equals(home) ? other : home), Command.MEMBER_TRANSFER, target);
    cluster.await("another node leads", () -> cluster.stage.leader() == cluster.node(target));
    pass(1);
    cluster.replica(target).replays = false;
    pass(5);
    assertThat(lines).anyMatch(line -> line.contains(target + " is master"));
  }

  @Test
  void aFormerLeaderDoesNotRepeatAMoveWhoseCommandHasEnded() {
    SimNode leader = cluster.stage.leader();
    String target = leader.name().equals(one) ? other : one;
    cluster.replica(target).replays = true;
    leader.tell(new Event.Asked(4711, Request.about(Command.PROMOTE, target)));
    pass(1);
    leader.tell(new Event.HungUp(4711));
    cluster.stage.cut(cluster.stage.around(leader.index()));
    cluster.await(
        "another node leads",
        () -> cluster.stage.leader() != null && cluster.stage.leader() != leader);
    client.askOnly(cluster.stage.leader());
    ask(Request.of(Command.DEMOTE));
    cluster.replica(target).replays = false;
    cluster.stage.heal();
    pass(8);
    assertThat(cluster.master()).isEmpty();
  }

  @Test
  void aMoveThatIsUnderWayIsNotRefusedWhileItsSuccessorIsSilent() {
    String target = cluster.stage.leader().name().equals(one) ? other : one;
    cluster.replica(target).replays = true;
    order(Command.PROMOTE, target, false);
    pass(2);
    cluster.stage.cut(cluster.stage.around(cluster.node(target).index()));
    pass(1);
    client.askOnly(cluster.stage.leader());
    order(Command.PROMOTE, target, false);
    cluster.stage.heal();
    cluster.replica(target).replays = false;
    pass(5);
    assertThat(cluster.master()).isEqualTo(target);
  }

  private void restartInPlace() {
    start(
        Operation.of(
            Operation.Verb.RESTART, new ServiceName("db"), GroupName.DEFAULT, new NodeName(home)),
        true);
  }

  @Test
  void aRestartInPlacePausesTheClientsBeforeTheMasterStops() {
    restartInPlace();
    cluster.await("the master stops", () -> cluster.master().isEmpty());
    assertThat(probes.clientsPaused).isTrue();
    assertThat(end().failure()).isNull();
    assertThat(cluster.master()).isEqualTo(home);
    assertThat(probes.clientsPaused).isFalse();
  }

  @Test
  void aRestartInPlaceGoesOnIfTheMasterDoesNotGetReady() {
    probes.dumping.add(home);
    restartInPlace();
    pass(3);
    assertUndisturbed();
    assertThat(end().failure()).isNull();
    assertThat(epoch()).isEqualTo(epoch + 1);
    assertThat(cluster.master()).isEqualTo(home);
    assertThat(probes.clientsPaused).isFalse();
  }

  @Test
  void aFailoverDuringTheWaitTakesTheStandbyThatIsReady() {
    cluster.data.writing = false;
    beginWaitingMove();
    cluster.node(home).crash();
    pass(5);
    assertThat(cluster.master()).isEqualTo(other);
  }

  @Test
  void theMasterUndoesItsPartWhenTheSuccessorIsLost() {
    probes.dumping.add(home);
    order(Command.PROMOTE, one, false);
    cluster.await("the master prepares", () -> cluster.replica(home).prepared);
    cluster.node(one).crash();
    pass(1);
    probes.dumping.clear();
    pass(5);
    assertThat(cluster.replica(home).prepared).isFalse();
    assertUndisturbed();
  }

  private void pauseClients() {
    probes.dumping.add(home);
    order(Command.PROMOTE, one, false);
    cluster.await("the master pauses its clients", () -> probes.clientsPaused);
  }

  @Test
  void theSuccessorOfALostMasterResumesItsClientsAsSoonAsItCan() {
    pauseClients();
    probes.poolerDown = true;
    cluster.node(home).crash();
    pass(30);
    assertThat(cluster.master()).isIn(one, other);
    assertThat(probes.clientsPaused).isTrue();
    probes.poolerDown = false;
    pass(6);
    assertThat(probes.clientsPaused).isFalse();
  }

  @Test
  void maintenanceKeepsNoClientPaused() {
    pauseClients();
    Request on =
        new Request(
            1, Command.MAINTENANCE, null, null, null, false, true, 0, true, null, null, null);
    assertThat(ask(on).refusal()).isNull();
    pass(6);
    assertThat(probes.clientsPaused).isFalse();
  }

  @Test
  void aCancelledMoveDoesNotHappenLater() {
    beginWaitingMove();
    assertThat(ask(Request.of(Command.CANCEL)).message())
        .endsWith("was stopped, and " + home + " is master");
    cluster.replica(one).replays = false;
    pass(5);
    assertUndisturbed();
    assertThat(probes.running()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"CANCEL", "PROMOTE", "DRAIN"})
  void anOrderEndsAPromotionThatReplays(Command command) {
    cluster.replica(one).replays = true;
    cluster.replica(other).replays = true;
    order(Command.PROMOTE, one, true);
    pass(12);
    assertThat(cluster.master()).isEmpty();
    assertThat(problems()).contains("`koi move default " + home + "`");
    String node = command == Command.CANCEL ? null : command == Command.DRAIN ? one : home;
    Response response = ask(Request.about(command, node));
    assertThat(response.refusal()).as(response.message()).isNull();
    assertThat(cluster.master()).isEqualTo(home);
    cluster.write(5);
  }

  @Test
  void aDrainThatGivesUpSaysWhenItTriesAgain() {
    probes.unfit.addAll(List.of(one, other));
    assertThat(ask(Request.about(Command.DRAIN, home)).message())
        .contains("tries again within a minute");
    probes.unfit.clear();
    pass(35);
    pass(30);
    assertThat(cluster.master()).isIn(one, other);
  }

  @Test
  void theWayBackFromAForcedDrainIsNamedAndWorks() {
    cluster.replica(one).replays = true;
    cluster.replica(other).replays = true;
    order(Command.DRAIN, home, true);
    pass(12);
    assertThat(problems())
        .contains("`koi undrain %s` and then `koi move default %1$s`".formatted(home));
    ask(Request.about(Command.UNDRAIN, home));
    ask(Request.about(Command.PROMOTE, home));
    assertThat(cluster.master()).isEqualTo(home);
  }

  @Test
  void aCancelledDrillTakesItsWaitingMoveWithIt() {
    cluster.replica(one).replays = true;
    start(DrillFault.MOVE, null);
    pass(4);
    ask(Request.of(Command.CANCEL));
    cluster.replica(one).replays = false;
    assertThat(end().failure()).startsWith("it was stopped");
    assertUndisturbed();
  }

  @Test
  void aShutdownWaitsUntilASuccessorIsReady() {
    stopWhileStandbysAreBehind();
    cluster.replica(other).replays = false;
    pass(4);
    assertThat(cluster.master()).isNotEqualTo(home);
  }

  @Test
  void aShutdownGoesOnAfterTheServicesTime() {
    stopWhileStandbysAreBehind();
    pass(4);
    assertThat(cluster.master()).isNotEqualTo(home);
  }

  @Test
  void aShutdownWaitsOnlyBrieflyForASuccessorThatFallsSilent() {
    cluster.replica(one).replays = true;
    probes.unfit.add(other);
    cluster.node(home).tell(new Event.Stop("SIGTERM"));
    pass(1);
    assertThat(cluster.master()).isEqualTo(home);
    cluster.node(one).crash();
    pass(7);
    assertThat(cluster.master()).isNotEqualTo(home);
  }

  private void stopWhileStandbysAreBehind() {
    cluster.replica(one).replays = true;
    cluster.replica(other).replays = true;
    cluster.node(home).tell(new Event.Stop("SIGTERM"));
    pass(7);
    assertThat(cluster.master()).isEqualTo(home);
  }

  @ParameterizedTest
  @ValueSource(strings = {"MOVE", "DAEMON", "SILENCE"})
  void aDrillStopsNoMasterForAStandbyThatIsBehind(DrillFault fault) {
    cluster.replica(one).replays = true;
    start(fault, null);
    assertThat(end().failure()).contains("failed on " + one, "is not ready: it is busy");
    assertUndisturbed();
  }

  @ParameterizedTest
  @ValueSource(strings = {"MOVE", "DAEMON"})
  void aDrillOfReadyStandbysPasses(DrillFault fault) {
    start(fault, null);
    assertThat(end().phase()).isEqualTo(Rollout.Phase.DONE);
    assertThat(probes.crashes > 0).isEqualTo(fault == DrillFault.DAEMON);
  }

  @Test
  void aShortWaitBringsNoAdviceToForceTheMove() {
    cluster.replica(one).replays = true;
    order(Command.PROMOTE, one, false);
    pass(2);
    assertThat(ask(Request.of(Command.STATUS)).status().problems().toString())
        .contains("MOVE_WAITING")
        .doesNotContain("--force");
  }

  @Test
  void aScheduledDrillWaitsForADumpBeforeItMovesBack() {
    probes.dumping.add(one);
    start(DrillFault.MOVE, new Drill.Schedule(0, Long.MAX_VALUE, 1_000_000));
    pass(25);
    assertThat(cluster.master()).isEqualTo(one);
    assertThat(problems()).contains("it waits for a dump");
    probes.dumping.clear();
    assertThat(end().phase()).isEqualTo(Rollout.Phase.DONE);
    assertThat(cluster.master()).isEqualTo(home);
  }

  @Test
  void aScheduledDrillWaitsForADumpOnEachStandbyThatItWillPromote() {
    probes.dumpingAsStandby.addAll(List.of(one, home));
    start(DrillFault.MOVE, new Drill.Schedule(0, Long.MAX_VALUE, 1_000_000));
    pass(10);
    assertUndisturbed();
    assertThat(problems()).contains("it waits for a dump on " + one);
    probes.dumpingAsStandby.remove(one);
    pass(30);
    assertThat(cluster.master()).isEqualTo(one);
    assertThat(problems()).contains("it waits for a dump on " + home);
    probes.dumpingAsStandby.clear();
    assertThat(end().phase()).isEqualTo(Rollout.Phase.DONE);
  }

  @Test
  void aScheduledDrillStopsWaitingWhenItsWindowHasClosed() {
    probes.dumping.add(home);
    start(DrillFault.MOVE, new Drill.Schedule(0, 1, 1_000_000));
    assertThat(end().failure()).isEqualTo("its window has closed while it waited for a dump");
    assertUndisturbed();
  }

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("koi.seeds", 5));
  }

  /**
   * The cluster checks all the time that there is one master at most, and that no write is lost.
   */
  @ParameterizedTest
  @MethodSource("seeds")
  void faultsDuringMovesLoseNothingAndLeaveNothingPrepared(int seed) {
    Chance chance = new Chance(seed);
    for (int step = 0; step < 60; step++) {
      disturb(chance.pick(cluster.stage.nodes()), chance);
      cluster.pass(Duration.ofNanos(chance.anyMillis(10, 4_000)));
    }
    cluster.stage.heal();
    probes.dumping.clear();
    probes.unfit.clear();
    cluster.data.replicas().forEach(replica -> replica.replays = false);
    pass(10);
    cluster.stage.heal();
    pass(5);
    cluster.stage.nodes().forEach(node -> order(Command.UNDRAIN, node.name(), false));
    pass(50);
    cluster.heal();
    cluster.write(5);
    assertThat(cluster.data.master().prepared).isFalse();
    assertThat(probes.clientsPaused).isFalse();
    assertThat(problems()).doesNotContain("waits to move");
  }

  private void disturb(SimNode node, Chance chance) {
    SimNode asked = chance.pick(cluster.stage.nodes());
    switch (chance.between(0, 15)) {
      case 0 -> node.crash();
      case 1 -> node.killDaemon();
      case 2 -> node.tell(new Event.Stop("SIGTERM"));
      case 3 -> cluster.stage.cut(cluster.stage.around(node.index()));
      case 4, 5 -> cluster.replica(node.name()).replays ^= true;
      case 6 -> (chance.once(0.7) ? probes.dumping : probes.unfit).add(node.name());
      case 7 -> cluster.stage.ask(asked, Request.of(Command.CANCEL));
      case 8 ->
          cluster.stage.order(
              asked, chance.once(0.4) ? Command.DRAIN : Command.UNDRAIN, node.name());
      case 9, 10, 11, 12 ->
          cluster.stage.ask(
              asked,
              new Request(
                  1,
                  Command.PROMOTE,
                  node.name(),
                  null,
                  null,
                  chance.once(0.3),
                  true,
                  0,
                  null,
                  null,
                  null,
                  null));
      default -> {
        cluster.stage.heal();
        probes.dumping.remove(node.name());
        probes.unfit.clear();
        pass(3);
      }
    }
  }
}
