package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whole daemons with a replicated service. Every step also checks that no acknowledged write is
 * lost.
 */
class ReplicaFailoverTest {

  private static final Shape.Replication CONTINUE = new Shape.Replication(1, false, true, false);
  private static final Shape.Replication BLOCK = new Shape.Replication(1, true, true, false);

  @Test
  void theReplicaThatWasCutOffDoesNotBecomeMaster() {
    ReplicaCluster cluster = new ReplicaCluster(3, CONTINUE);
    cluster.write(10);
    cluster.move("c");
    cluster.stage.cut(cluster.stage.around(cluster.node("a").index()));
    cluster.write(30);

    cluster.node("c").crash();
    cluster.stage.cut(Stage.WHOLE);
    cluster.write(10);

    assertThat(cluster.master()).isEqualTo("b");
    cluster.heal();
  }

  @Test
  @Tag("slow")
  void aMoveToAStandbyThatLagsIsUndone() {
    ReplicaCluster cluster = new ReplicaCluster(3, CONTINUE);
    cluster.move("a");
    cluster.replica("b").lags = true;
    cluster.write(10);

    cluster.orderMove("b");
    cluster.await("a is demoted", () -> cluster.master().isEmpty());
    cluster.write(10);

    assertThat(cluster.master()).isEqualTo("a");
  }

  @Test
  @Tag("slow")
  void twoDataNodesFailOverAndGoOnWithoutAStandby() {
    ReplicaCluster cluster = new ReplicaCluster(2, CONTINUE);
    cluster.move("a");

    cluster.node("a").crash();
    cluster.write(10);
    assertThat(cluster.master()).isEqualTo("b");

    cluster.node("b").crash();
    cluster.stage.start(cluster.node("a"));
    cluster.pass(Duration.ofSeconds(15));
    assertThat(cluster.master()).as("only b has the latest writes").isEmpty();

    cluster.heal();
    assertThat(cluster.master()).isEqualTo("b");
  }

  @Test
  @Tag("slow")
  void withBlockWritesWaitForTheLastStandby() {
    ReplicaCluster cluster = new ReplicaCluster(2, BLOCK);
    cluster.move("a");
    cluster.node("b").crash();
    int before = cluster.data.acknowledged();

    cluster.pass(Duration.ofSeconds(15));
    assertThat(cluster.data.acknowledged()).isEqualTo(before);

    cluster.heal();
    cluster.write(10);
  }

  @Test
  @Tag("slow")
  void noAcknowledgedWriteIsLostWithFixedSeeds() {
    Tally total = new Tally();
    for (long seed = 1; seed <= 12; seed++) {
      World.Outcome outcome =
          World.of(seed, Shape.Scenario.REPLICAS, null, null).run(Duration.ofMinutes(2));
      assertThat(outcome.violations()).as("bin/sim --scenario replicas --trace %d", seed).isEmpty();
      total.add(outcome.tally());
    }
    assertThat(total.acknowledged).isPositive();
    assertThat(total.failovers).isGreaterThan(12);
  }
}
