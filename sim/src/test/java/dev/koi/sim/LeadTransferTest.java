package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** A failover while the leader transfers its lead, when the store refuses every proposal. */
class LeadTransferTest {

  @Test
  void aFailoverIsLoggedOnceAfterTheTransferHasFailed() {
    GroupCluster cluster = new GroupCluster(4, true, _ -> "", UnaryOperator.identity());
    cluster.ask(Request.about(Command.MEMBER_TRANSFER, "a"));
    cluster.settle();
    cluster.move("default", "d");
    cluster.settle();
    cluster.world.said.clear();

    cluster.node("d").crash();
    cluster.world.pass(Duration.ofMillis(550));
    cluster.node("c").pause();
    cluster.send("a", Request.about(Command.MEMBER_TRANSFER, "c"));
    cluster.settle();

    assertThat(cluster.world.said)
        .filteredOn(line -> line.matches(".*(hands over|remains leader|expired|granted).*"))
        .satisfiesExactly(
            line -> assertThat(line).isEqualTo("hands over to c"),
            line -> assertThat(line).startsWith("remains leader"),
            line -> assertThat(line).contains("expired: no lease renewal from d"),
            line -> assertThat(line).contains("granted to"));
    assertThat(cluster.masters("default")).hasSize(1).doesNotContain("d");
  }
}
