package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A fenced pair with koi's defaults, and power controllers that take 20 s a step. */
class SlowFenceTest {
  @Test
  void aPartitionLeavesTheMasterRunningAndRebootsTheStandbyOnce() {
    PairCluster pair = PairCluster.fenced("defaults { action reboot }");
    SimNode master = pair.master();
    SimNode standby = pair.standby();
    pair.world.cut(standby, true);
    pair.pass(50);
    assertThat(pair.agent.controllers.orders()).containsExactly("reboot " + standby.name());
    assertThat(pair.master()).isSameAs(master);
    assertThat(pair.problems(master)).contains("continues without");
  }

  @Test
  @Tag("long")
  void aSecondAttemptDoesNotOverlapThatOfThePeer() {
    PairCluster pair = PairCluster.fenced("");
    SimNode standby = pair.standby();
    pair.agent.controllers.failures = 1;
    pair.world.cut(standby, true);
    pair.pass(50);
    assertThat(pair.agent.controllers.orders()).hasSize(2);
    assertThat(pair.master()).isSameAs(standby);
  }

  @Test
  void aLeaderWhoseDaemonHasCrashedIsFencedInTheFirstTurnOfItsPeer() {
    PairCluster pair = PairCluster.fenced("");
    SimNode master = pair.master();
    master.killDaemon();
    pair.pass(27);
    assertThat(pair.agent.controllers.orders()).containsExactly("off " + master.name());
  }

  @Test
  void aDrainedStandbyNamesTheWayOutWhenItsMasterDies() {
    assertWayOut(Command.DRAIN, Command.UNDRAIN, "koi undrain ");
  }

  @Test
  @Tag("long")
  void aStoppedStandbyNamesTheWayOutWhenItsMasterDies() {
    assertWayOut(Command.STOP, Command.START, "koi start ");
  }

  private static void assertWayOut(Command order, Command undo, String advice) {
    PairCluster pair = PairCluster.fenced("");
    SimNode master = pair.master();
    SimNode standby = pair.standby();
    pair.order(master, Request.about(order, standby.name()));
    pair.pass(1);
    master.crash();
    pair.pass(5);
    String confirm = "koi confirm-dead " + master.name();
    Request request = Request.about(undo, standby.name());
    String problems = pair.problems(standby);
    assertThat(pair.ask(standby, request).message()).contains(confirm);
    assertThat(problems).containsSubsequence(confirm, "then `" + advice + standby.name());
    assertThat(pair.confirmDead(standby, master).code()).isZero();
    pair.order(standby, request);
    pair.await("the takeover", () -> standby.scripts().isMaster());
  }

  @Test
  void aMasterWhoseServiceFailsInTheCutLetsTheStandbyTakeOver() {
    PairCluster pair = PairCluster.fenced("");
    SimNode master = pair.master();
    SimNode standby = pair.standby();
    pair.agent.controllers.step = Duration.ofMillis(100);
    // A virtual IP fails in the instant in which its cable is pulled.
    pair.agent.unplugged.add(master.name());
    List<String> log = pair.world.said;
    for (int i = 0; i < 15_000 && !log.toString().contains("no link"); i++) {
      log.clear();
      pair.world.pass(Duration.ofMillis(1));
    }
    assertThat(log.toString()).contains("no link");
    assertThat(Members.leads(master)).isTrue();
    pair.world.cut(master, true);
    pair.pass(27);
    assertThat(pair.agent.controllers.orders()).containsExactly("off " + master.name());
    assertThat(pair.master()).isSameAs(standby);
  }

  @Test
  @Tag("long")
  void aRebootThatTakesTooLongIsNotRepeated() {
    PairCluster pair = PairCluster.fenced("timeout 30s\ndefaults { action reboot }");
    SimNode standby = pair.standby();
    standby.crash();
    pair.pass(70);
    assertThat(pair.agent.controllers.orders())
        .containsExactly("reboot " + standby.name(), "off " + standby.name());
    assertThat(pair.problems(pair.master())).contains("continues without");
  }
}
