package dev.koi.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.lease.Profile;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.node.port.Event;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A database with a pooler and a virtual IP, on two nodes with a witness (SAFETY S1 to S7). */
class SuspendedMasterTest {

  private static final Duration WAIT = Profile.NORMAL.lease().electorWait();

  private ReplicaCluster cluster;
  private Stage stage;
  private SimNode master;
  private SimNode standby;
  private Epoch epoch;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void resumesAfterAShortCut(boolean leads) {
    start(leads);
    suspend();
    assertThat(master.scripts().isServiceRunning("db")).isFalse();
    assertThat(master.scripts().isServiceRunning("pooler")).isTrue();
    assertResumes();
  }

  @Test
  void keepsItsStandbyThroughATotalCutAndIsReplacedIfItIsLostJustAfterwards() {
    start(false);
    cutAll();
    cluster.pass(ofSeconds(10));
    assertResumes();

    cutAll();
    cluster.pass(ofSeconds(10));
    stage.heal();
    awaitMaster(master);
    cluster.write(1);
    master.crash();
    awaitMaster(standby);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void resumesAfterAPauseOfAllMachines(boolean leads) {
    start(leads);
    stage.nodes().forEach(SimNode::pauseWithGuards);
    cluster.pass(ofSeconds(3));
    assertResumes();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void resumesAfterAPauseOfItsMachine(boolean leads) {
    start(leads);
    master.pauseWithGuards();
    cluster.pass(ofSeconds(1));
    assertResumes();
  }

  @Test
  void aReplacedMasterIsKilledWithoutRunningAgain() {
    start(false);
    suspend();
    awaitMaster(standby);
    assertThat(master.scripts().isServicePromoted("db")).isTrue();
    stage.heal();
    assertKilledWithin(ofSeconds(1));
    cluster.await(
        "the old master follows",
        () -> {
          assertThat(master.scripts().isServiceRunning("pooler")).isTrue();
          return master.scripts().replica().streams();
        });
  }

  @Test
  void isKilledThirtySecondsAfterTheElectorsWait() {
    start(false);
    cutAll();
    cluster.pass(WAIT.plusSeconds(29));
    assertThat(master.scripts().isServicePromoted("db")).isTrue();
    assertKilledWithin(ofSeconds(2));
    cluster.heal();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneWayLossEndsTheEpochAboutAsSoonAsSilence(boolean sends) {
    start(false);
    int out = stage.outOf(master.index());
    stage.cut(sends ? stage.around(master.index()) & ~out : out);
    long began = cluster.scene.now();
    cluster.await("the epoch ends", () -> !epoch.equals(heldEpoch()));
    assertThat(since(began)).isLessThan(WAIT.plusMillis(sends ? 500 : 50));
    awaitMaster(standby);
  }

  @Test
  void aHandoverWaitsForTheResumptionAndTheSuccessorSuspendsToo() {
    start(false);
    suspend();
    stage.ask(master, Request.of(Command.HANDOVER));
    cluster.pass(ofMillis(500));
    assertThat(master.handedOver).isZero();
    assertResumes();
    assertThat(master.handedOver).isOne();
    suspend();
    assertResumes();
  }

  @Test
  void resumesAfterAPauseBeforeTheSuccessorsFirstCheckHasEnded() {
    start(false);
    stage.ask(master, Request.of(Command.HANDOVER));
    while (master.handedOver == 0 || master.inspect() == null) {
      cluster.pass(ofMillis(1));
    }
    master.pauseWithGuards();
    cluster.pass(ofSeconds(1));
    assertResumes();
  }

  @Test
  void isDemotedUntilAPoolerThatAnEarlierReleaseStartedIsRestarted() {
    start(false);
    master.hidesTrees = true;
    for (int handovers = 1; handovers <= 2; handovers++) {
      stage.ask(master, Request.of(Command.HANDOVER));
      cluster.pass(ofSeconds(3));
      assertThat(master.handedOver).isEqualTo(handovers);
      master.hidesTrees = false;
    }
    assertThat(status()).contains("koi restart pooler");

    stage.cut(stage.around(master.index()));
    awaitMaster(standby);
    assertThat(cluster.scene.tally().suspensions).isZero();

    cluster.heal();
    stage.order(standby, Command.STOP, master.name());
    cluster.await("the pooler stops", () -> !master.scripts().isServiceRunning("pooler"));
    stage.order(standby, Command.START, master.name());
    cluster.move(master.name());
    awaitMaster(master);
    cluster.pass(ofSeconds(3));
    assertThat(status()).doesNotContain("koi restart pooler");
    suspend();
  }

  @Test
  void isKilledWithItsDaemon() {
    start(false);
    suspend();
    master.killDaemon();
    assertKilledWithin(ofMillis(100));
    awaitMaster(standby);
    cluster.heal();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void resumesAfterAGuardWasKilled(int guard) {
    start(false);
    suspend();
    master.strikeGuard(guard, true);
    assertResumes();
  }

  @Test
  void getsItsAddressBackBeforeAMaintenanceBegins() {
    start(false);
    suspend();
    stage.ask(stage.leader(), Request.maintenance(true));
    cluster.pass(ofMillis(200));
    assertResumes();

    stage.cut(stage.around(master.index()));
    cluster.pass(WAIT.plusSeconds(1));
    assertThat(stage.master()).isSameAs(master);
    assertThat(cluster.scene.tally().suspensions).isOne();
  }

  @Test
  void isKilledAtAShutdown() {
    start(false);
    suspend();
    master.tell(new Event.Stop("simulated SIGTERM"));
    assertKilledWithin(ofMillis(100));
    cluster.await("the daemon ends", () -> master.inspect() == null);
    assertThat(master.scripts().isServiceRunning("pooler")).isFalse();
    cluster.heal();
  }

  @Test
  void isKilledIfItsAddressCannotBeRemoved() {
    start(false);
    master.scripts().removalFails = true;
    stage.cut(stage.around(master.index()));
    assertKilledWithin(Profile.NORMAL.lease().hard());
  }

  @Test
  void isDemotedBesideANodeOfLevel5() {
    start(false, FeatureLevel.SUSPENSION - 1);
    stage.cut(stage.around(master.index()));
    awaitMaster(standby);
    assertThat(master.scripts().isServicePromoted("db")).isFalse();
    assertThat(cluster.scene.tally().suspensions).isZero();
  }

  @Test
  void resumesOnceTheUpgradeIsFinalized() {
    start(true, FeatureLevel.SUSPENSION - 1);
    cluster.node("c").installation().install(FeatureLevel.SUPPORTED);
    cluster.node("c").killDaemon();
    stage.heal();
    cluster.pass(ofSeconds(2));
    stage.ask(master, Request.of(Command.UPGRADE_FINALIZE));
    cluster.pass(ofSeconds(1));
    suspend();
    assertThat(master.scripts().isServiceRunning("pooler")).isTrue();
    assertResumes();
  }

  @Test
  void keepsItsStandbyAfterATotalCutThatItsLeaseOutlasts() {
    start(false, FeatureLevel.SUPPORTED, Profile.PATIENT);
    cutAll();
    standby.scripts().replica().backsOff = true;
    cluster.pass(ofSeconds(20));
    cluster.node("c").killDaemon();
    stage.heal();
    for (int seconds = 1; seconds <= 18; seconds++) {
      cluster.pass(ofSeconds(1));
      assertThat(master.scripts().replica().syncCount()).as("after %d s", seconds).isOne();
    }
    assertThat(cluster.scene.tally().suspensions).isZero();
    cluster.await("it gives up the standby", () -> master.scripts().replica().syncCount() == 0);
  }

  @Test
  @Tag("slow")
  void randomDisturbancesBreakNoRule() {
    Tally total = new Tally();
    for (long seed = 1; seed <= 36; seed++) {
      World.Outcome outcome =
          World.of(seed, Shape.Scenario.SUSPENSIONS, null, null).run(ofSeconds(60));
      assertThat(outcome.violations()).as("seed %d", seed).isEmpty();
      total.add(outcome.tally());
    }
    assertThat(total.resumptions).isPositive().isLessThan(total.suspensions);
  }

  private void start(boolean masterLeads) {
    start(masterLeads, FeatureLevel.SUPPORTED);
  }

  private void start(boolean masterLeads, int level) {
    start(masterLeads, level, Profile.NORMAL);
  }

  private void start(boolean masterLeads, int level, Profile profile) {
    List<Shape.Service> services =
        List.of(
            SuspensionShape.replicated(Shape.Suspendable.DATABASE),
            SuspensionShape.POOLER,
            SuspensionShape.ADDRESS);
    cluster = new ReplicaCluster(SuspensionShape.of(2, profile, services, new Chance(1)), level);
    stage = cluster.stage;
    master = cluster.node(cluster.master());
    standby = stage.nodes().get(1 - master.index());
    awaitMaster(master);
    SimNode leader = masterLeads ? master : cluster.node("c");
    stage.order(leader, Command.MEMBER_TRANSFER, leader.name());
    cluster.await(leader.name() + " leads", () -> stage.leader() == leader);
    cluster.pass(ofMillis(500));
    epoch = heldEpoch();
  }

  private String status() {
    List<String> lines = new ArrayList<>();
    standby.clients = (_, line) -> lines.add(line);
    stage.ask(standby, Request.of(Command.STATUS));
    cluster.await("the answer", () -> !lines.isEmpty());
    return lines.getFirst();
  }

  private Epoch heldEpoch() {
    var group = standby.inspect().agreed().group(GroupName.DEFAULT);
    return group.holder() == null ? Epoch.NONE : group.epoch();
  }

  private void cutAll() {
    stage.cut(stage.around(0) | stage.around(1));
  }

  private void suspend() {
    stage.cut(stage.around(master.index()));
    cluster.pass(ofSeconds(1));
    assertThat(master.scripts().hasFrozenTree()).isTrue();
    assertThat(master.scripts().isServicePromoted("address")).isFalse();
  }

  private void awaitMaster(SimNode node) {
    cluster.await(node.name() + " is master", () -> stage.master() == node);
  }

  /** After the disturbance it serves within a second, and keeps its epoch, server and standby. */
  private void assertResumes() {
    stage.heal();
    for (int tenths = 1; tenths <= 30; tenths++) {
      cluster.pass(ofMillis(100));
      assertThat(heldEpoch()).isEqualTo(epoch);
      assertThat(master.scripts().isServicePromoted("db")).isTrue();
      assertThat(master.scripts().replica().syncCount()).isOne();
      assertThat(tenths < 10 || master.scripts().isMaster())
          .as("serves after %d00 ms", tenths)
          .isTrue();
    }
    assertThat(cluster.replicaSet().required()).isOne();
    cluster.write(1);
  }

  private void assertKilledWithin(Duration limit) {
    long began = cluster.scene.now();
    cluster.await("the server is dead", () -> !master.scripts().isServicePromoted("db"));
    assertThat(since(began)).isLessThan(limit);
    assertThat(cluster.scene.tally().resumptions).isZero();
  }

  private Duration since(long moment) {
    return Duration.ofNanos(cluster.scene.now() - moment);
  }
}
