package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Claim;
import dev.koi.node.daemon.Inspection;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Nodes that fall silent are told by the leader; one may be lost together with them. */
class RollCallTest {

  @Test
  void whoIsLostTogetherWithTheLeaderIsToldOfByTheNextOne() {
    for (long seed = 0; seed < 10; seed++) {
      Distance far = new Distance(seed);
      SimNode leader = far.nodes.stream().filter(RollCallTest::leads).findFirst().orElseThrow();
      SimNode other = far.nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
      far.said.clear();
      other.crash();
      leader.crash();
      far.pass(Duration.ofSeconds(3));
      assertThat(far.said)
          .as("seed %d", seed)
          .anyMatch(line -> line.startsWith(other.name() + " is not heard: no message for"));
    }
  }

  private static boolean leads(SimNode node) {
    Inspection seen = node.inspect();
    return seen != null && seen.claim() instanceof Claim.Leading;
  }
}
