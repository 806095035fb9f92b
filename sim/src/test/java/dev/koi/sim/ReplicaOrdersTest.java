package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.ReplicationView;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an administrator sees of a replicated group, and the orders about it, on whole daemons. */
class ReplicaOrdersTest {

  private GroupCluster cluster;
  private SimReplication data;

  /** Three data nodes, of which c is master. */
  private void start(boolean syncScript) {
    create(syncScript, () -> {});
    await(Verdict.OK);
    cluster.move("default", "c");
    await(Verdict.OK);
  }

  private void create(boolean syncScript, Runnable beforeStart) {
    var replication = new Shape.Replication(1, false, syncScript, false);
    var service =
        new Shape.Service("db", null, false, Distance.ALL, Shape.Carrier.START, replication);
    cluster =
        new GroupCluster(
            new Site(3, List.of(service), true, false),
            world -> {
              data = new SimReplication(world.scene, world.nodes, world.network, new Chance(1));
              data.begin();
              beforeStart.run();
            });
  }

  @Test
  void aBlockedFailoverNamesWhomItWaitsForUntilTheLossIsAccepted() {
    start(true);
    assertThat(cluster.group("default").replication().replicas())
        .extracting(
            ReplicationView.Node::node,
            ReplicationView.Node::state,
            ReplicationView.Node::synchronous)
        .containsExactly(
            tuple("a", "following", true),
            tuple("b", "following", true),
            tuple("c", "master", false));

    replica("b").positionFails = true;
    cluster.node("c").crash();
    cluster.settle();
    StatusView.Problem problem = blockage();
    assertThat(problem.text())
        .contains(
            "1 of the 2 replicas needed",
            "b does not know how current its data is",
            "c is not heard");
    assertThat(problem.next()).contains("koi promote NODE --accept-data-loss");

    Request promote = Request.about(Command.PROMOTE, "a");
    assertRefused(cluster.ask(promote), Refusal.NOT_ELIGIBLE, "--accept-data-loss");
    assertRefused(cluster.ask(Request.of(Command.ELECT)), Refusal.FAILED, "c is not heard");
    assertRefused(cluster.ask(forget("c")), Refusal.NOT_ELIGIBLE, "has no master");
    assertThat(data.master()).isNull();

    assertThat(cluster.order(promote.acceptingDataLoss())).startsWith("default: a is master");
    assertThat(cluster.world.said).anyMatch(line -> line.contains("data loss accepted: a"));
    assertThat(cluster.problems()).anyMatch(line -> line.contains("may be on the master alone"));
  }

  @Test
  void aMoveToALaggingStandbyIsUndoneAndOneToABrokenStandbyRefused() {
    start(true);
    replica("b").lags = true;
    cluster.settle();
    assertThat(cluster.group("default").replication().replicas().get(1).lag()).isGreaterThan(20);

    replica("b").followFails = true;
    Request move = Request.about(Command.PROMOTE, "b");
    assertRefused(cluster.ask(move), Refusal.FAILED, "undone and c stays master");
    cluster.settle();
    assertThat(data.master().name()).isEqualTo("c");

    assertRefused(cluster.ask(move), Refusal.NOT_ELIGIBLE, "b cannot be master now");
    assertThat(cluster.status().verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(cluster.problems()).anyMatch(line -> line.startsWith("b: The replica of default"));
  }

  @Test
  void withoutASyncScriptALostMemberStaysUntilItIsForgotten() {
    start(false);
    assertRefused(
        cluster.ask(forget("b")), Refusal.NOT_ELIGIBLE, "still has the replicated service");
    assertRefused(cluster.ask(forget("x")), Refusal.UNKNOWN_NODE, "not in the replica set");

    cluster.node("b").crash();
    cluster.settle();
    assertThat(cluster.problems())
        .anyMatch(line -> line.contains("A failover of default would wait for b"));

    assertThat(cluster.order(forget("b"))).endsWith("b is no longer in the replica set");
    assertThat(cluster.group("default").replication().quorum()).isEqualTo(1);
    assertThat(cluster.problems()).noneMatch(line -> line.contains("A failover of default"));
  }

  @ParameterizedTest
  @EnumSource(names = {"PROMOTE", "MOVE", "ELECT"})
  @Tag("long")
  void afterATotalPowerCutAcceptingTheLossTakesAnUnknownPosition(Command command) {
    start(false);
    data.writing = false;
    cluster.settle();
    cutThePowerAndLoseTheMaster();
    assertThat(blockage().next()).contains("`koi elect --accept-data-loss`");
    Request order =
        switch (command) {
          case ELECT -> Request.of(command);
          case MOVE -> Request.ofGroup(command, "default", "b");
          default -> Request.about(command, "b");
        };
    assertThat(cluster.ask(order).message()).contains("--accept-data-loss");
    assertThat(cluster.order(order.acceptingDataLoss()))
        .contains(command == Command.ELECT ? " is master" : "b is master");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void electPrefersARecentReplicaWithoutAPositionToAStaleOne(boolean staleKnowsItsPosition) {
    start(false);
    replica("a").lags = true;
    cluster.world.pass(Duration.ofSeconds(25)); // b saves a higher mark
    data.writing = false;
    cluster.settle();
    cutThePowerAndLoseTheMaster();
    replica("a").positionFails = !staleKnowsItsPosition;
    cluster.settle();
    assertThat(cluster.order(Request.of(Command.ELECT).acceptingDataLoss()))
        .contains("b is master");
  }

  @Test
  void electAnswersAtOnceIfNoReplicaCanBeMaster() {
    start(false);
    cluster.order(Request.about(Command.STOP, "a"));
    cluster.order(Request.about(Command.STOP, "b"));
    cluster.node("c").crash();
    cluster.settle();
    Request elect = Request.of(Command.ELECT).acceptingDataLoss();
    assertRefused(cluster.ask(elect), Refusal.FAILED, "no replica is ready (a: ");

    cluster.order(Request.of(Command.DEMOTE));
    cluster.order(Request.about(Command.START, "a"));
    cluster.settle();
    assertThat(data.master()).isNull();
  }

  @Test
  void confirmDeadSaysThatTheDataIsAwaited() {
    start(false);
    cutThePowerAndLoseTheMaster();
    Request confirm =
        new Request(
            1,
            Command.CONFIRM_DEAD,
            "c",
            null,
            "it burnt",
            false,
            false,
            0,
            null,
            null,
            null,
            null);
    assertThat(cluster.ask(confirm).message())
        .contains(
            "c need not be confirmed dead", "waits for its data", "koi elect --accept-data-loss");
  }

  @Tag("slow")
  @Test
  void aFirstGrantGoesOnWithoutANodeAsAdvised() {
    create(false, () -> data.replicas().get(1).positionFails = true);
    await("the first master is chosen when");
    assertThat(blockage().next()).contains("`koi promote NODE --accept-data-loss`");
    Request promote = Request.about(Command.PROMOTE, "a").acceptingDataLoss();
    assertThat(cluster.order(promote)).contains("a is master");
  }

  @Test
  @Tag("long")
  void aCompleteReplicaThatFailedIsNamedWithItsCauseAndNoLossIsAdvised() {
    leaveAllDataToB(() -> replica("b").promoteFails = true);
    assertThat(blockage().text()).contains("b has all the data, but has failed", "promote");
    assertThat(blockage().next()).contains("`koi recover b`").doesNotContain("accept-data-loss");
    replica("b").promoteFails = false;
    becomesMasterAfter(Request.about(Command.RECOVER, "b"));
  }

  @Tag("slow")
  @Test
  void aCompleteReplicaThatIsStoppedIsStartedAsAdvised() {
    leaveAllDataToB(() -> cluster.order(Request.about(Command.STOP, "b")));
    assertThat(blockage().next()).isEqualTo("run `koi start b`");
    becomesMasterAfter(Request.about(Command.START, "b"));
  }

  @Tag("slow")
  @Test
  void aDrainWaitsForStandbysThatAreLateWithTheirPositions() {
    start(true);
    long drain = cluster.send("a", Request.about(Command.DRAIN, "c"));
    for (int i = 0; i < 1000 && data.master() != null; i++) {
      cluster.world.pass(Duration.ofMillis(1));
    }
    List.of("a", "b").forEach(name -> replica(name).positionFails = true);
    cluster.world.pass(Duration.ofSeconds(3));
    List.of("a", "b").forEach(name -> replica(name).positionFails = false);
    assertThat(cluster.await(drain).message()).contains("c is drained", "moved to");
  }

  @Tag("slow")
  @Test
  void aCompleteReplicaThatIsDrainedIsUndrainedAsAdvised() {
    leaveAllDataToB(() -> cluster.order(Request.about(Command.DRAIN, "b")));
    assertThat(blockage().next()).isEqualTo("run `koi undrain b`");
    becomesMasterAfter(Request.about(Command.UNDRAIN, "b"));
  }

  @Tag("slow")
  @Test
  void anAwaitedReplicaInMaintenanceIsTakenOutOfItAsAdvised() {
    leaveAllDataToB(() -> cluster.order(Request.maintenance(true, null, "b", Duration.ZERO)));
    assertThat(blockage().next()).isEqualTo("run `koi maintenance off --node b`");
    becomesMasterAfter(Request.maintenance(false, null, "b", Duration.ZERO));
  }

  private void leaveAllDataToB(Runnable obstacle) {
    start(false);
    replica("a").lags = true;
    cluster.settle();
    obstacle.run();
    cluster.node("c").crash();
    cluster.settle();
  }

  private void becomesMasterAfter(Request order) {
    cluster.order(order);
    cluster.settle();
    assertThat(data.master().name()).isEqualTo("b");
  }

  /** As with Redis, a and b do not know their positions afterwards. */
  private void cutThePowerAndLoseTheMaster() {
    List.of("a", "b", "c").forEach(name -> cluster.node(name).crash());
    for (String name : List.of("a", "b")) {
      replica(name).positionFails = true;
      cluster.node(name).powerOn();
      cluster.node(name).startDaemon();
    }
    await("does not know how current");
  }

  private void await(String problem) {
    for (int i = 0;
        i < 40 && cluster.problems().stream().noneMatch(p -> p.contains(problem));
        i++) {
      cluster.world.pass(Duration.ofSeconds(1));
    }
    assertThat(blockage().text()).contains(problem);
  }

  private StatusView.Problem blockage() {
    return cluster.status().problems().stream()
        .filter(each -> each.text().contains("has no master"))
        .findFirst()
        .orElseThrow();
  }

  private void await(Verdict verdict) {
    for (int i = 0; i < 30 && cluster.status().verdict() != verdict; i++) {
      cluster.world.pass(Duration.ofSeconds(1));
    }
    assertThat(cluster.status().verdict()).as("%s", cluster.problems()).isEqualTo(verdict);
  }

  private SimReplica replica(String node) {
    return cluster.node(node).scripts().replica();
  }

  private static Request forget(String node) {
    return Request.ofGroup(Command.REPLICA_FORGET, "default", node);
  }

  private static void assertRefused(Response response, Refusal refusal, String text) {
    assertThat(response.message()).contains(text);
    assertThat(response.refusal()).isEqualTo(refusal);
  }
}
