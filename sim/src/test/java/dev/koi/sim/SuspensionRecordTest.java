package dev.koi.sim;

import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.cli.render.FailoversText;
import dev.koi.cli.render.LocalText;
import dev.koi.cli.render.Look;
import dev.koi.cli.render.StatusText;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.lease.Profile;
import dev.koi.node.metrics.Metrics;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.FailoversView;
import dev.koi.wire.api.LeaseView;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What status, metrics and {@code koi failovers} say of a suspended master. */
class SuspensionRecordTest {

  private static final Look LOOK = new Look(Instant.EPOCH, 100, false, false);

  private final ReplicaCluster cluster =
      new ReplicaCluster(
          SuspensionShape.of(
              2,
              Profile.NORMAL,
              List.of(
                  SuspensionShape.replicated(Shape.Suspendable.DATABASE), SuspensionShape.ADDRESS),
              new Chance(1)),
          FeatureLevel.SUPPORTED);
  private final Stage stage = cluster.stage;
  private final SimNode master = cluster.node(cluster.master());

  @Test
  void aSuspendedNodeDoesNotCallItselfMaster() {
    cutAll();
    StatusView status = requireNonNull(ask(master, Command.STATUS).status());
    assertThat(StatusText.render(status, LOOK))
        .contains("Waiting (" + master.name() + " is suspended)")
        .doesNotContain("Master");
    assertThat(LocalText.render(requireNonNull(ask(master, Command.LOCAL).local()), LOOK))
        .containsPattern("suspended +default")
        .doesNotContain("Master");
    byte[] metrics = new Metrics().text(master.name(), status, List.of(), List.of(), Instant.EPOCH);
    assertThat(new String(metrics, StandardCharsets.UTF_8))
        .contains(
            "koi_group_suspended{group=\"default\"} 1",
            "koi_group_has_master{group=\"default\"} 0");
  }

  /** The HTTP routes for load balancers answer 200 only for this role. */
  @Test
  void aSuspendedNodeHasNoRoleFromItsFreezingUntilItsAddressIsBack() {
    cluster.await("it is master", () -> stage.master() == master);
    assertThat(role()).isEqualTo(LeaseView.MASTER);
    stage.cut(stage.around(0) | stage.around(1));
    cluster.await("it is frozen", () -> master.scripts().hasFrozenTree());
    assertThat(role()).isNull();
    cluster.pass(ofSeconds(1));
    assertThat(role()).isNull();
    stage.heal();
    for (int i = 0; i < 500 && role() == null; i++) {
      cluster.pass(Duration.ofMillis(10));
    }
    assertThat(role()).isEqualTo(LeaseView.MASTER);
    assertThat(master.scripts().isServicePromoted("address")).isTrue();
    assertThat(cluster.scene.tally().resumptions).isOne();
  }

  private String role() {
    Response answer = ask(master, Request.ofGroup(Command.LOCAL, "default", null));
    return requireNonNull(requireNonNull(answer.local()).lease()).role();
  }

  @Test
  void aCutAndALaterPauseAreTwoSuspensionsAndNoFailover() {
    cutAll();
    heal();
    stage.nodes().forEach(SimNode::pauseWithGuards);
    cluster.pass(ofSeconds(3));
    heal();
    cluster.node("c").killDaemon();
    heal();
    FailoversView view = requireNonNull(ask(cluster.node("c"), Command.FAILOVERS).failovers());
    assertThat(view.failovers()).isEmpty();
    // The simulated time of day jumps, so their order is not known.
    assertThat(view.suspensions())
        .satisfiesExactlyInAnyOrder(
            pause -> assertThat(pause.outageMillis()).isBetween(2_800L, 4_000L),
            cut -> assertThat(cut.outageMillis()).isBetween(9_000L, 11_000L));
    assertThat(FailoversText.render(view, false, ZoneOffset.UTC, LOOK)).contains("RESUMED AFTER");
  }

  @Test
  void aSuspensionWithoutAResumptionIsPartOfTheFailover() {
    cutAll();
    cluster.pass(ofSeconds(30));
    heal();
    FailoversView view = requireNonNull(ask(cluster.node("c"), Command.FAILOVERS).failovers());
    assertThat(view.suspensions()).isEmpty();
    assertThat(view.failovers())
        .satisfiesExactly(
            failover -> assertThat(failover.outageMillis()).isBetween(39_000L, 45_000L));
  }

  private void cutAll() {
    cluster.pass(ofSeconds(2));
    stage.cut(stage.around(0) | stage.around(1));
    cluster.pass(ofSeconds(10));
  }

  private void heal() {
    stage.heal();
    cluster.pass(ofSeconds(5));
  }

  private Response ask(SimNode node, Command command) {
    return ask(node, Request.of(command));
  }

  private Response ask(SimNode node, Request request) {
    List<String> lines = new ArrayList<>();
    node.clients = (_, line) -> lines.add(line);
    stage.ask(node, request);
    cluster.await("the answer", () -> !lines.isEmpty());
    return GroupCluster.read(lines.getFirst());
  }
}
