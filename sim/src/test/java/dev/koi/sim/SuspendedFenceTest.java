package dev.koi.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.lease.Profile;
import dev.koi.core.name.GroupName;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** An address in a group of class fence, with guards and a fence agent (SAFETY S9). */
class SuspendedFenceTest {

  private static final Duration WAIT = Profile.NORMAL.lease().electorWait();

  private final Agent agent = new Agent();
  private final Distance far =
      new Distance(
          31,
          new Site(
              3,
              3,
              List.of(SuspensionShape.ADDRESS),
              true,
              true,
              true,
              false,
              0,
              null,
              Profile.NORMAL),
          agent);

  @Test
  void aShortCutSuspendsTheMasterAndFencesNobody() {
    SimNode master = master();
    GroupState before = group(master);
    far.cut(master, true);
    far.pass(ofSeconds(1));
    assertThat(master.scripts().hasFrozenTree()).isTrue();
    far.cut(master, false);
    far.pass(ofSeconds(3));

    assertThat(far.master()).isSameAs(master);
    assertThat(group(master).epoch()).isEqualTo(before.epoch());
    assertThat(agent.asked).isEmpty();
  }

  @Test
  void afterACutOfAllNodesTheNewLeaderGivesItsGrace() {
    SimNode master = master();
    GroupState before = group(master);
    far.nodes.forEach(node -> far.cut(node, true));
    far.pass(ofSeconds(10));
    far.nodes.forEach(node -> far.cut(node, false));
    far.pass(ofSeconds(5));

    assertThat(far.master()).isSameAs(master);
    assertThat(group(master).epoch()).isEqualTo(before.epoch());
    assertThat(agent.asked).isEmpty();
  }

  @Test
  void theFencingBeginsAfterTheWaitAndTheMasterNeverResumes() {
    SimNode master = master();
    SimNode other = far.nodes.get((master.index() + 1) % 3);
    agent.works = false;
    far.cut(master, true);
    Duration silence = until(() -> group(other).fencing());
    assertThat(silence).isLessThan(WAIT.plusMillis(100));
    assertThat(master.scripts().hasFrozenTree()).isTrue();

    far.cut(master, false);
    Duration released = until(() -> !group(other).fencing());
    assertThat(released).isLessThan(WAIT.dividedBy(2));
    assertThat(far.scene.tally().resumptions).isZero();
  }

  @Test
  void aSuspendedMasterIsReplacedOnlyOnceItIsOff() {
    SimNode master = master();
    agent.works = false;
    far.cut(master, true);
    far.pass(ofSeconds(10));
    assertThat(far.nodes).noneMatch(node -> node.scripts().isMaster());

    agent.works = true;
    far.pass(ofSeconds(10));
    assertThat(far.master()).isNotSameAs(master);
    assertThat(agent.asked).containsOnly(master.name());
  }

  @Test
  void theGuardsOfAPausedDaemonReleaseTheGroupBeforeAFencing() {
    SimNode master = master();
    master.pause();
    far.pass(ofSeconds(3));
    master.resume();
    far.pass(ofSeconds(5));

    assertThat(agent.asked).isEmpty();
    assertThat(far.nodes).filteredOn(node -> node.scripts().isMaster()).hasSize(1);
  }

  @Test
  void aShortPauseOfTheDaemonOrOfTheMachineKeepsTheEpoch() {
    SimNode master = master();
    GroupState before = group(master);
    master.pause();
    far.pass(ofSeconds(1));
    master.resume();
    far.pass(ofSeconds(10));
    master.pauseWithGuards();
    far.pass(ofMillis(1700));
    master.resume();
    far.pass(ofSeconds(5));

    assertThat(far.master()).isSameAs(master);
    assertThat(group(master).epoch()).isEqualTo(before.epoch());
    assertThat(agent.asked).isEmpty();
  }

  private SimNode master() {
    far.pass(ofSeconds(10));
    return far.master();
  }

  private Duration until(BooleanSupplier condition) {
    Duration passed = Duration.ZERO;
    while (!condition.getAsBoolean() && passed.compareTo(ofSeconds(10)) < 0) {
      far.pass(ofMillis(10));
      passed = passed.plusMillis(10);
    }
    return passed;
  }

  private static GroupState group(SimNode node) {
    return node.inspect().agreed().group(GroupName.DEFAULT);
  }
}
