package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.Request;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All machines lose power, and one of them was off when maintenance began or ended: it remembers wrong. */
@Tag("long")
class RememberedMaintenanceTest {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatIsOverDoesNotComeBack(boolean store) {
    for (int off = 0; off < 3; off++) {
      Distance far = new Distance(3, store);
      far.ask(Request.maintenance(true), far.addresses());
      assertThat(powerCut(far, off, false)).as("a master, after " + off + " was off").isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatIsNotOverGoesOn(boolean store) {
    for (int off = 0; off < 3; off++) {
      Distance far = new Distance(3, store);
      assertThat(powerCut(far, off, true)).as("a master, after " + off + " was off").isFalse();
    }
  }

  /** Who remembers wrong is back long before the others, and one of these before the other. */
  @Test
  void machinesThatBootOneByOneAreWaitedFor() {
    for (int off = 0; off < 3; off++) {
      Distance far = new Distance(3, false);
      far.ask(Request.maintenance(true), far.addresses());
      lose(far, off, false);
      for (int next = 0; next < 3; next++) {
        far.nodes.get((off + next) % 3).startDaemon();
        far.pass(Duration.ofSeconds(next == 0 ? 20 : 1));
      }
      far.pass(Duration.ofSeconds(10));
      assertThat(far.nodes).as(off + " was off").anyMatch(node -> node.scripts().isMaster());
    }
  }

  /** Whether there is a master afterwards. */
  private static boolean powerCut(Distance far, int off, boolean maintenance) {
    lose(far, off, maintenance);
    far.nodes.forEach(SimNode::startDaemon); // whoever ranks first leads, and one time that is who was off
    far.pass(Duration.ofSeconds(10));
    return far.nodes.stream().anyMatch(node -> node.scripts().isMaster());
  }

  private static void lose(Distance far, int off, boolean maintenance) {
    far.nodes.get(off).killDaemon();
    far.pass(Duration.ofSeconds(2));
    far.ask(Request.maintenance(maintenance), far.addresses());
    far.pass(Duration.ofSeconds(2));
    far.nodes.forEach(SimNode::crash);
    far.nodes.forEach(SimNode::powerOn);
  }
}
