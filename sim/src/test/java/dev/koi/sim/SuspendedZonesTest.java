package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** A suspension does not end the protection by zones (SAFETY S7). */
class SuspendedZonesTest {

  private final ZoneCluster zones =
      new ZoneCluster(
          "east east west west north",
          SuspensionShape.replicated(Shape.Suspendable.DATABASE),
          UnaryOperator.identity());
  private final Distance world = zones.cluster.world;
  private final List<SimReplica> replicas = zones.data().replicas();
  private final SimReplica master = replicas.get(0);
  private final SimReplica neighbour = replicas.get(1);

  @Test
  void theNeighbourDoesNotAcknowledgeWhileTheOtherZoneReconnects() {
    zones.await(Verdict.OK);
    zones.moveTo("a");
    zones.await(Verdict.OK);

    world.nodes.forEach(node -> world.cut(node, true));
    replicas.subList(2, 4).forEach(west -> west.backsOff = true);
    assertProtectedFor(8);
    assertThat(zones.cluster.node("a").scripts().hasFrozenTree()).isTrue();

    world.nodes.forEach(node -> world.cut(node, false));
    assertProtectedFor(8);
    assertThat(master.isWritable()).isTrue();
    assertThat(neighbour.streams()).isTrue();

    world.pass(Duration.ofSeconds(10));
    assertThat(master.counts(neighbour)).as("the other zone has had its time").isTrue();
  }

  private void assertProtectedFor(int seconds) {
    for (int tenths = 0; tenths < 10 * seconds; tenths++) {
      world.pass(Duration.ofMillis(100));
      assertThat(master.counts(neighbour)).as("after %d00 ms", tenths).isFalse();
      assertThat(master.syncCount()).isOne();
    }
  }
}
