package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The steps of a move with a store that do not wait for each other. */
class PlannedMoveTest {

  private static final Duration STEP = Duration.ofNanos(50_000);

  @Test
  void theReleaseAndTheNextGrantAreCommittedTogether() {
    assertThat(vacancyOfAMove(withAddress())).isZero();
  }

  @Test
  void aReplicatedGroupIsGrantedOnlyAfterItsReleaseIsCommitted() {
    assertThat(vacancyOfAMove(GroupCluster.replicated(true))).isPositive();
  }

  @Test
  void theReleaseFollowsTheRemovalOfALeftoverWithoutAPause() {
    GroupCluster cluster = withAddress();
    SimNode master = cluster.world.master();
    cluster.world.said.clear();
    cluster.send("a", Request.ofGroup(Command.MOVE, "default", standby(cluster)));
    until(cluster, "is confirmed demoted");
    assertThat(until(cluster, "released by " + master.name())).isLessThan(Duration.ofMillis(20));
  }

  private static GroupCluster withAddress() {
    var services = List.of(Distance.service("s", null, Distance.ALL));
    return new GroupCluster(new Site(3, 3, services, true, true, true, true, 0), _ -> {});
  }

  private static String standby(GroupCluster cluster) {
    return cluster.masters("default").contains("a") ? "b" : "a";
  }

  private static Duration until(GroupCluster cluster, String logged) {
    Duration took = Duration.ZERO;
    while (cluster.world.said.stream().noneMatch(line -> line.contains(logged))) {
      cluster.world.pass(STEP);
      took = took.plus(STEP);
      assertThat(took).as("%s in %s", logged, cluster.world.said).isLessThan(Duration.ofSeconds(5));
    }
    return took;
  }

  /** For how long the leader's agreed state has no holder. */
  private static Duration vacancyOfAMove(GroupCluster cluster) {
    SimNode leader = cluster.node(requireNonNull(cluster.status().leader()));
    String target = standby(cluster);
    long order = cluster.send("a", Request.ofGroup(Command.MOVE, "default", target));
    Duration vacant = Duration.ZERO;
    while (!cluster.isAnswered(order)) {
      cluster.world.pass(STEP);
      if (leader.inspect().agreed().group(GroupName.DEFAULT).holder() == null) {
        vacant = vacant.plus(STEP);
      }
    }
    assertThat(cluster.masters("default")).containsExactly(target);
    return vacant;
  }
}
