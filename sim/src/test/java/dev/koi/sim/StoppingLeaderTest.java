package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.node.port.Event;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * Without a store, the agreed state is the leader's copy. It must outlast a clean stop of the
 * leader.
 */
class StoppingLeaderTest {

  private final GroupCluster cluster =
      new GroupCluster(
          4, false, _ -> GroupCluster.section("web", "runners d"), UnaryOperator.identity());

  private SimNode leader() {
    return cluster.node(requireNonNull(cluster.status().leader()));
  }

  @Test
  void itsLastChangeSurvivesTheLossOfItsLastHeartbeat() {
    cluster.settle();
    SimNode leader = leader();
    cluster.world.cut(leader, true);
    cluster.send(leader.name(), Request.ofGroup(Command.DEMOTE, "web", null));
    cluster.world.pass(Duration.ofMillis(1));
    assertThat(isManual(leader)).isTrue();
    leader.tell(new Event.Stop("asked"));
    cluster.world.pass(Duration.ofMillis(60));
    cluster.world.cut(leader, false);
    cluster.settle();

    assertThat(leader.inspect()).as("it has stopped").isNull();
    assertThat(isManual(cluster.node("d"))).isTrue();
  }

  @Test
  void itDoesNotWaitLongForASuccessorThatIsCutOff() {
    cluster.settle();
    SimNode leader = leader();
    cluster.world.cut(leader, true);
    cluster.send(leader.name(), Request.ofGroup(Command.DEMOTE, "web", null));
    leader.tell(new Event.Stop("asked"));
    cluster.world.pass(Duration.ofSeconds(1));

    assertThat(leader.inspect()).isNull();
  }

  private static boolean isManual(SimNode node) {
    return requireNonNull(node.inspect()).agreed().group(new GroupName("web")).manual();
  }
}
