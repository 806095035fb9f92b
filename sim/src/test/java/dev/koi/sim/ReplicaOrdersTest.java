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
import org.junit.jupiter.api.Test;

/** What an administrator sees of a replicated group, and the orders about it, on whole daemons. */
class ReplicaOrdersTest {

  private GroupCluster cluster;
  private SimReplication data;

  /** Three data nodes, of which c is master. */
  private void start(boolean syncScript) {
    var replication = new Shape.Replication(1, false, syncScript, false);
    var service =
        new Shape.Service("db", null, false, Distance.ALL, Shape.Carrier.START, replication);
    cluster =
        new GroupCluster(
            new Site(3, List.of(service), true, false),
            world -> {
              data = new SimReplication(world.scene, world.nodes, world.network, new Chance(1));
              data.begin();
            });
    await(Verdict.OK);
    cluster.move("default", "c");
    await(Verdict.OK);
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
    StatusView.Problem problem = cluster.status().problems().getFirst();
    assertThat(problem.text())
        .contains(
            "1 of the 2 replicas needed", "b has a position script that fails", "c is not heard");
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
