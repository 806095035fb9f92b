package dev.koi.core.elector;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.name.Cast;
import dev.koi.core.name.GroupName;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupSchedulerTest {

  private static GroupCluster settled(int groups) {
    GroupCluster cluster = new GroupCluster().run("nodes a b c");
    for (int i = 0; i < groups; i++) {
      cluster.run("group g" + i);
    }
    return cluster.run("+900");
  }

  private static long masters(GroupCluster cluster, String node) {
    return cluster.agreed.groups().values().stream()
        .filter(g -> g.isHeldBy(Cast.node(node)))
        .count();
  }

  @Test
  void theGroupsOfALostNodeLapseInOneTurnAndAreGrantedInTheNext() {
    GroupCluster cluster = settled(200);
    assertThat(masters(cluster, "b")).isEqualTo(67);
    cluster.turns.clear();

    cluster.run("b silent", "+900");

    assertThat(cluster.turns).hasSize(2);
    assertThat(cluster.turns.getFirst()).hasSize(67).hasOnlyElementsOfType(Change.Lapsed.class);
    assertThat(cluster.turns.getLast()).hasSize(67).hasOnlyElementsOfType(Change.Granted.class);
    assertThat(List.of(masters(cluster, "a"), masters(cluster, "c"))).containsOnly(100L);
  }

  @Test
  void anIdleGroupIsEvaluatedOncePerLease() {
    GroupCluster cluster = settled(20);
    long before = cluster.scheduler.evaluations();

    cluster.run("+2000"); // 100 decisions

    assertThat(cluster.scheduler.evaluations() - before).isBetween(20L * 2, 20L * 4);
  }

  @Test
  void aReportAffectsItsGroupAlone() {
    GroupCluster cluster = settled(20);
    long before = cluster.scheduler.evaluations();

    cluster.run("c g0 unready", "+20");

    assertThat(cluster.scheduler.evaluations() - before).isEqualTo(1);
  }

  @Test
  void aRunnerThatHasNoGroupCausesNoEvaluation() {
    GroupCluster cluster = settled(20);
    long before = cluster.scheduler.evaluations();

    cluster.run("runners d", "+20", "d late", "+20");

    assertThat(cluster.scheduler.evaluations() - before).isZero();
  }

  @Test
  void aRenewedLeaseDoesNotWakeTheLeaderButASilentHolderDoes() {
    GroupCluster cluster = settled(3);
    for (int i = 0; i < 100; i++) {
      Duration sleep =
          cluster.run("+20").scheduler.nextDeadline(cluster.now()).since(cluster.now());
      assertThat(sleep).isGreaterThan(Duration.ofMillis(40));
    }
    cluster.run("b silent", "+700");
    assertThat(cluster.scheduler.nextDeadline(cluster.now()).since(cluster.now()))
        .isBetween(Duration.ofMillis(20), Duration.ofMillis(21));
  }

  @Test
  void theLapseOfAGroupThatIsEvaluatedEveryTimeStillWakesTheLeader() {
    GroupCluster cluster = settled(1).run("a g0 stuck", "move g0 b", "+100", "a silent", "+700");
    assertThat(cluster.scheduler.nextDeadline(cluster.now()).since(cluster.now()))
        .isBetween(Duration.ofMillis(20), Duration.ofMillis(21));
  }

  @Test
  void aResourceLeavesDefaultWhenItsSettingsAreRemoved() {
    GroupCluster cluster =
        new GroupCluster().run("nodes a b", "group default resources=x", "group web", "+1000");

    cluster.run("remove default", "group web resources=x", "+1000");

    assertThat(cluster.agreed.group(GroupName.DEFAULT).holder().scope().resources()).isEmpty();
    assertThat(cluster.agreed.group(new GroupName("web")).holder().scope().resources())
        .containsExactly("x");
  }

  /** {@link GroupCluster} compares with a full scan after every step. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void randomEventsGiveWhatAFullScanGivesAndNoResourceIsGrantedTwice(long seed) {
    List<String> events =
        List.of(
            "N silent",
            "N heard",
            "N heard",
            "N heard",
            "N late",
            "N punctual",
            "N punctual",
            "N G unready",
            "N G ready",
            "N G ready",
            "N G failed",
            "N G stray",
            "N G tame",
            "N G tame",
            "N G stuck",
            "drain N",
            "undrain N",
            "undrain N",
            "move G N",
            "stop G N",
            "run G N",
            "remove G",
            "group G prefer=N failback=300",
            "group G resources=x",
            "group G resources=y runners=N",
            "group G profile=normal",
            "maintenance G on 30000",
            "maintenance G off",
            "maintenance N on",
            "maintenance N off",
            "maintenance N off");
    Random random = new Random(seed);
    GroupCluster cluster = settled(4);
    if (seed % 2 == 0) {
      cluster.run("runners b c");
    }
    for (int i = 0; i < 300; i++) {
      String event = events.get(random.nextInt(events.size()));
      String node = Character.toString('a' + random.nextInt(3));
      cluster.run(event.replace("N", node).replace("G", "g" + random.nextInt(4)));
      cluster.run("+" + random.nextInt(500));
      assertThat(
              cluster.agreed.groups().values().stream()
                  .map(GroupState::holder)
                  .filter(Objects::nonNull)
                  .flatMap(holder -> holder.scope().resources().stream()))
          .doesNotHaveDuplicates();
    }
    assertThat(cluster.turns).hasSizeGreaterThan(20);
  }
}
