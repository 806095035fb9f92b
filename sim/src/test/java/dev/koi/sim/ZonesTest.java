package dev.koi.sim;

import static dev.koi.sim.ZoneCluster.replication;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.replication.OtherZone;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.ExplainRequest;
import dev.koi.wire.api.LossView;
import dev.koi.wire.api.ReplicationView;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.SimulationView;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Zones on whole daemons: the verdict, the forecast, the orders, and seeded losses. */
@Tag("long")
class ZonesTest {

  private static final Shape.Replication DEFAULT = replication(1, true, OtherZone.PREFER);

  @Test
  void theForecastOfAZoneComesTrue() {
    ZoneCluster zones = withMasterA(DEFAULT);
    StatusView status = zones.await(Verdict.OK);
    assertThat(status.nodes())
        .extracting(StatusView.Node::zone)
        .containsExactly("east", "east", "west", "west", "north");
    assertThat(acknowledging(zones)).containsExactly("c", "d");
    assertThat(loss(zones, "east").service()).isEqualTo("interrupted");
    for (String zone : List.of("east", "west", "north")) {
      assertThat(loss(zones, zone).stoppedGroups()).isZero();
      assertThat(loss(zones, zone).writesAtRisk()).isEqualTo("none");
    }
    SimulationView east = requireNonNull(zones.cluster.ask(kill("east")).simulate());
    assertThat(east.summary()).isEqualTo("If zone east failed, 1 group would move.");
    assertThat(east.moves().getFirst().to()).isIn("c", "d");
    assertThat(zones.cluster.ask(kill("esat")).message())
        .contains("the zones are east, north, west");

    List.of("a", "b").forEach(node -> zones.cluster.node(node).crash());
    zones.cluster.settle();
    assertThat(zones.master()).isIn("c", "d");
  }

  @Test
  void withoutTheOtherZoneTheNeighbourAcknowledgesAndStatusSaysSo() {
    ZoneCluster zones = withMasterA(DEFAULT);
    List.of("c", "d").forEach(node -> zones.cluster.order(Request.about(Command.STOP, node)));
    zones.cluster.world.pass(Duration.ofSeconds(8));
    assertThat(acknowledging(zones)).containsExactly("b");
    assertThat(zones.cluster.status().verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(zones.cluster.problems())
        .contains("No standby outside zone east can take over default");
    assertThat(loss(zones, "east").writesAtRisk()).isEqualTo("unlimited");
    List.of("c", "d").forEach(node -> zones.cluster.order(Request.about(Command.START, node)));
    zones.await(Verdict.OK);
  }

  @Test
  void aRequiredZoneBlocksWritesAndTheForecastSaysSo() {
    ZoneCluster zones = withMasterA(replication(1, true, OtherZone.REQUIRE));
    zones.await(Verdict.OK);
    for (String zone : List.of("east", "west")) {
      assertThat(loss(zones, zone).why())
          .filteredOn(sentence -> !sentence.startsWith("koi does not know what data"))
          .containsExactly("Writes to default would wait for a standby.");
    }
    List.of("c", "d").forEach(node -> zones.cluster.node(node).crash());
    zones.cluster.world.pass(Duration.ofSeconds(8));
    assertThat(zones.cluster.problems())
        .contains(
            "Writes to default wait for a standby outside zone east, because of `other_zone"
                + " require`");
  }

  @Test
  void turnedOffItIsANotice() {
    ZoneCluster zones = new ZoneCluster(replication(1, true, OtherZone.OFF));
    zones.await(Verdict.OK, "WRITES_IN_ONE_ZONE");
    assertThat(acknowledging(zones)).hasSize(3);
  }

  @Test
  void withoutASyncScriptClientsMustWaitForAsManyReplicasAsTheZoneHas() {
    StatusView status =
        new ZoneCluster(replication(1, false, OtherZone.PREFER))
            .await(Verdict.DEGRADED, "WRITES_IN_ONE_ZONE");
    assertThat(status.problems().getFirst().next()).contains("`sync_replicas 2`");
    new ZoneCluster(replication(2, false, OtherZone.PREFER)).await(Verdict.OK);
  }

  /** SAFETY Z3: without a {@code sync} script, a drained standby still acknowledges. */
  @Test
  void aRemoteMemberThatCannotTakeOverIsNamed() {
    ZoneCluster zones = withMasterA(replication(2, false, OtherZone.PREFER));
    zones.cluster.order(Request.about(Command.DRAIN, "d"));
    zones.cluster.settle();
    assertThat(zones.cluster.status().verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(zones.cluster.problems())
        .contains(
            "After the loss of zone east, the last writes to default may be only on d, which cannot"
                + " take over");
    zones.cluster.order(Request.about(Command.UNDRAIN, "d"));
    zones.await(Verdict.OK);
  }

  @Test
  void aMissingLabelAndTheVotersOfOneZoneAreNamed() {
    ZoneCluster zones = new ZoneCluster("east east west west -", DEFAULT, UnaryOperator.identity());
    assertThat(zones.await(Verdict.DEGRADED, "ZONE_NOT_SET").problems().getFirst().text())
        .startsWith("No zone is set on e,");
    assertThat(requireNonNull(zones.cluster.ask(LossForecastTest.ALL).simulate()).summary())
        .endsWith("No zone is set on e, so the rows of the zones may be wrong.");
    zones.relabel("e", "West");
    assertThat(zones.await(Verdict.DEGRADED, "QUORUM_NEEDS_ZONE").problems().getFirst().text())
        .startsWith("Zone west has 3 of the 5 voters (c, d, e)");
    assertThat(loss(zones, "west").service()).isEqualTo("stops");
    zones.relabel("e", "north");
    zones.await(Verdict.OK);
  }

  @Test
  void labelsDoNotCountBeforeTheUpgradeIsFinalized() {
    ZoneCluster zones =
        new ZoneCluster(
            "east east west west west", DEFAULT, all -> all.supporting(FeatureLevel.ZONES - 1));
    zones.await(Verdict.OK, "UPGRADE_NOT_FINALIZED");
    assertThat(acknowledging(zones)).hasSize(3);
  }

  @Test
  void aDrainedZoneGivesUpItsGroupsAndAPreferredOneGetsThemBack(@TempDir Path folder) {
    String section = GroupCluster.section("default", "prefer_zone west", "failback \"after 1s\"");
    ZoneCluster zones =
        new ZoneCluster(
            "east east west west north", DEFAULT, all -> GroupCluster.withGroups(all, section));
    zones.await(Verdict.OK);
    zones.cluster.settle();
    assertThat(zones.master()).isIn("c", "d");

    CommandLineBridge koi = new CommandLineBridge(zones.cluster, folder);
    assertThat(koi.run("koi drain --zone west").output())
        .contains("zone west (c, d) is drained and takes no group until `koi undrain --zone west`");
    assertThat(zones.master()).isIn("a", "b");
    zones.cluster.world.pass(Duration.ofSeconds(12));
    assertThat(acknowledging(zones)).singleElement().isIn("a", "b");
    assertThat(koi.run("koi drain --zone north").output()).contains("has no runner");

    assertThat(koi.run("koi undrain --zone west").code()).isZero();
    zones.cluster.settle();
    zones.await(Verdict.OK);
    assertThat(zones.master()).isIn("c", "d");
  }

  @Test
  @Tag("slow")
  void noAcknowledgedWriteIsLostWithFixedSeeds() {
    Tally total = new Tally();
    for (long seed = 1; seed <= 8; seed++) {
      World.Outcome outcome =
          World.of(seed, Shape.Scenario.ZONES, null, null).run(Duration.ofMinutes(3));
      assertThat(outcome.violations()).as("bin/sim --scenario zones --trace %d", seed).isEmpty();
      total.add(outcome.tally());
    }
    assertThat(total.acknowledged).isPositive();
    assertThat(total.failovers).isGreaterThan(16);
  }

  private static ZoneCluster withMasterA(Shape.Replication replication) {
    ZoneCluster zones = new ZoneCluster(replication);
    zones.await(Verdict.OK);
    zones.moveTo("a");
    zones.await(Verdict.OK);
    return zones;
  }

  private static Request kill(String zone) {
    return Request.ofZone(Command.SIMULATE, zone, new ExplainRequest(null, ExplainRequest.KILL));
  }

  private static LossView loss(ZoneCluster zones, String zone) {
    return LossForecastTest.losses(zones.cluster.ask(LossForecastTest.ALL)).stream()
        .filter(loss -> loss.kind().equals(LossView.ZONE) && loss.lost().equals(zone))
        .findFirst()
        .orElseThrow();
  }

  private static List<String> acknowledging(ZoneCluster zones) {
    return requireNonNull(zones.cluster.group("default").replication()).replicas().stream()
        .filter(ReplicationView.Node::synchronous)
        .map(ReplicationView.Node::node)
        .toList();
  }
}
