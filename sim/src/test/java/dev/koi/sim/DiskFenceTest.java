package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Claim;
import dev.koi.node.base.Settings;
import dev.koi.node.daemon.Inspection;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Real daemons with fence_scsi. They have no guards, so the services of a paused or killed daemon
 * stay promoted, as in a virtual machine that is resumed.
 */
class DiskFenceTest {

  private final SimScsiDisk disk = new SimScsiDisk("a", "b", "c");
  private final Distance far = start(disk, disk::configured);

  /** Two masters are no mistake here. */
  static Distance start(SimScsiDisk disk, UnaryOperator<Settings> settings) {
    List<Shape.Service> services = List.of(Distance.service("s", null, Distance.ALL));
    return new Distance(
        1,
        new Site(3, 3, services, true, false, false, false, 0),
        null,
        settings,
        disk::connected,
        world -> disk.later = effect -> world.timeline.after(Stage.MILLI, effect));
  }

  @AfterEach
  void nobodyRegisteredAsMaster() {
    assertThat(disk.registeredAsMaster).isEmpty();
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds * 50; i++) {
      far.pass(Duration.ofMillis(20));
      assertThat(masters().stream().filter(disk::mayWrite)).hasSizeLessThan(2);
    }
  }

  private List<SimNode> masters() {
    return far.nodes.stream().filter(node -> node.scripts().isMaster()).toList();
  }

  private SimNode standby() {
    return far.nodes.stream().filter(node -> !node.scripts().isMaster()).findFirst().orElseThrow();
  }

  private StatusView status() throws MalformedResponse {
    String line = Distance.line(far.ask(Request.of(Command.STATUS), far.addresses()));
    return requireNonNull(ApiJson.response(line).status());
  }

  private void promote(SimNode node) {
    far.ask(Request.about(Command.PROMOTE, node.name()), far.addresses());
  }

  @Test
  void aPausedMasterLosesTheDiskAndRegistersOnlyAfterItsDemotion() throws MalformedResponse {
    assertThat(status().verdict()).isEqualTo(Verdict.OK);
    SimNode old = far.master();
    old.pause();
    pass(4);
    assertThat(masters()).hasSize(2);
    assertThat(disk.mayWrite(old)).isFalse();

    old.resume();
    pass(3);
    assertThat(masters()).hasSize(1).doesNotContain(old);
    promote(old);
    assertThat(masters()).containsExactly(old);
    assertThat(disk.mayWrite(old)).isTrue();
  }

  @Test
  void aRestartedDaemonCleansUpBeforeItRegisters() {
    SimNode old = far.master();
    old.killDaemon();
    pass(4);
    assertThat(masters()).hasSize(2);
    old.startDaemon();
    pass(4);
    assertThat(masters()).hasSize(1);
    assertThat(disk.mayWrite(old)).isTrue();
  }

  @Test
  void aMasterWhoseKeyIsGoneGivesUp() {
    SimNode old = far.master();
    disk.removeKey(old);
    pass(7);
    assertThat(far.said).anyMatch(line -> line.startsWith("Giving up default on this node"));
    assertThat(masters()).singleElement().matches(disk::mayWrite);
    assertThat(far.nodes).allMatch(disk::mayWrite);
    assertThat(disk.calls).noneMatch(call -> call.endsWith("fence"));
  }

  @Test
  void noStandbyReservesTheDiskUnderAMasterThatIsNotRegistered() {
    SimNode old = far.master();
    disk.clear();
    disk.unplugged.add(old.name()); // so it does not notice
    pass(12);
    assertThat(masters()).containsExactly(old);
    assertThat(disk.mayWrite(old)).isTrue();

    old.crash();
    pass(14);
    assertThat(masters()).singleElement().matches(disk::mayWrite);
    assertThat(disk.mayWrite(old)).isFalse();
  }

  @Test
  void aNodeWithoutTheDeviceIsNoCandidateAndStatusSaysWhy() throws MalformedResponse {
    SimNode old = far.master();
    SimNode standby = standby();
    disk.unplugged.add(standby.name());
    pass(6);
    assertThat(status().verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(status().problems())
        .anyMatch(p -> p.text().contains("class fence: /dev/shared does not exist"));
    promote(standby);
    assertThat(masters()).containsExactly(old);

    disk.unplugged.clear();
    pass(6);
    promote(standby);
    assertThat(masters()).containsExactly(standby);
  }

  @Test
  void whileTheFenceFailsNobodyIsPromoted() throws MalformedResponse {
    disk.refusesFences = true;
    far.master().crash();
    pass(4);
    assertThat(masters()).isEmpty();
    assertThat(status().problems()).anyMatch(p -> p.text().contains("cannot remove the key"));
    disk.refusesFences = false;
    pass(6);
    assertThat(masters()).hasSize(1);
  }

  @Test
  void afterAPowerCutOfAllNodesAnyLeaderFences() {
    boolean itself = false;
    for (int round = 0; round < 12 && !itself; round++) {
      SimNode old = far.master();
      far.nodes.forEach(SimNode::crash);
      disk.calls.clear();
      for (SimNode node : far.nodes) {
        node.powerOn();
        node.startDaemon();
      }
      pass(5);
      assertThat(masters()).singleElement().matches(disk::mayWrite);
      Inspection seen = requireNonNull(old.inspect());
      itself = seen.claim() instanceof Claim.Leading;
      assertThat(disk.calls).anyMatch(call -> call.endsWith("fence"));
      assertThat(disk.calls.contains(old.name() + " fence")).isEqualTo(itself);
    }
    assertThat(itself).as("the former master led once").isTrue();
  }
}
