package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.patch.PatchRound;
import dev.koi.core.patch.PatchRound.Phase;
import dev.koi.core.patch.PatchRound.Step;
import dev.koi.core.patch.PatchSettings;
import dev.koi.core.problem.ProblemKind;
import dev.koi.sim.SimUpdater.DaemonUpdate;
import dev.koi.sim.SimUpdater.Flaw;
import dev.koi.wire.api.ChangeAnswer;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.PatchOrder;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ordered rounds of patching with whole daemons, under the {@link PatchOracle}. */
class PatchRoundTest {

  private static final String NEW_VERSION = "KOI_NOTICE [DB_UPGRADE_PENDING] 18 is installed";
  private static final String BROKEN = "KOI_PROBLEM [DB_BROKEN] its program cannot run";

  @Test
  void theMasterGoesLastAndMovesOnceAlthoughTheLeaderAndKoinodeAreReplaced() {
    var cluster = new PatchCluster(2);
    String standby = cluster.first.name();
    String master = cluster.master.name();
    PatchOrder.Plan plan = cluster.plan();
    assertThat(plan.nodes())
        .extracting(PatchOrder.Turn::node)
        .containsExactly(standby, "c", master);
    assertThat(plan.nodes().getLast().moves())
        .containsExactly(new PatchOrder.Move("default", standby));
    assertThat(cluster.round()).as("a plan begins nothing").isNull();

    cluster.ask(Request.about(Command.MEMBER_TRANSFER, "c"));
    SimUpdater.of(cluster.first).daemonUpdate = DaemonUpdate.HANDOVER;
    SimUpdater.of(cluster.first).asksForReboot = false;
    SimUpdater.of(cluster.second).daemonUpdate = DaemonUpdate.RESTART;
    cluster.begin();
    cluster.awaitStep(cluster.first, Step.RESTART);
    cluster.await("the service stops", () -> !cluster.first.scripts().isStarted(GroupName.DEFAULT));

    assertThat(cluster.awaitEnd().phase()).isEqualTo(Phase.DONE);
    assertThat(cluster.touches())
        .containsExactly(
            "update " + standby,
            "restart " + standby,
            "update c",
            "reboot c",
            "update " + master,
            "reboot " + master);
    assertThat(cluster.first.handedOver).isOne();
    assertThat(cluster.site.oracle.moves).isEqualTo(Map.of(GroupName.DEFAULT, 1));
    assertThat(cluster.site.drained()).isEmpty();
    assertThat(cluster.holder()).isNull();
    assertThat(cluster.status().patching().nodes()).hasSize(3);
  }

  @Test
  void aNodeWithoutClusterScriptsIsNamedAndLeftOut() {
    var cluster = new PatchCluster(2, node -> PatchCluster.settings(node.isRunner(), null, false));
    assertThat(cluster.plan().leftOut()).containsExactly("a", "b");
    cluster.begin();

    assertThat(cluster.awaitEnd().phase()).isEqualTo(Phase.DONE);
    assertThat(cluster.touches()).containsExactly("update c", "reboot c");
  }

  @ParameterizedTest
  @CsvSource({
    "COMMAND_FAILS, UPDATE, exit code 100",
    "COMMAND_HANGS, UPDATE, left running",
    "COMMAND_KILLED, UPDATE, was killed",
    "BREAKS_RUNNING_SERVICE, VERIFY, ''",
  })
  void aFailedUpdateEndsTheRoundAndLeavesItsNodeDrained(Flaw flaw, Step step, String cause) {
    assertFails(flaw, step, cause);
  }

  @ParameterizedTest
  @Tag("long")
  @CsvSource({
    "REBOOT_REFUSED, REBOOT, inhibited",
    "NEVER_RETURNS, REBOOT, has not returned",
    "BREAKS_NEXT_START, RETURN, ''",
  })
  void soDoesAFailedReboot(Flaw flaw, Step step, String cause) {
    assertFails(flaw, step, cause);
  }

  private static void assertFails(Flaw flaw, Step step, String cause) {
    var cluster = new PatchCluster(2);
    String name = cluster.first.name();
    SimUpdater.of(cluster.first).flaw = flaw;
    cluster.begin();

    PatchRound round = cluster.awaitEnd();
    assertThat(round.phase()).isEqualTo(Phase.FAILED);
    assertThat(round.visit().step()).isEqualTo(step);
    assertThat(round.cause()).contains(cause);
    cluster.pass(Duration.ofSeconds(3));
    assertThat(cluster.site.drained()).containsExactly(name);
    assertThat(cluster.touches()).allMatch(touch -> touch.endsWith(" " + name));
    assertThat(cluster.site.oracle.moves).isEmpty();
    assertThat(cluster.status().patching().round().next().contains("koi logs"))
        .as("a node that may be off has no log to ask for")
        .isEqualTo(step != Step.REBOOT);
    assertThat(cluster.status().problems())
        .anyMatch(each -> each.is(ProblemKind.PATCH_FAILED) && !each.notice());
  }

  @Test
  @Tag("long")
  void aNodeThatFailsAfterItsReturnIsDrainedAgainAndTheRoundContinuesThere() {
    var cluster = new PatchCluster(2);
    cluster.begin();
    cluster.awaitStep(cluster.second, Step.UPDATE);
    cluster.awaitStep(cluster.master, Step.SETTLE);
    cluster.master.crash();
    assertThat(cluster.awaitEnd().phase()).isEqualTo(Phase.FAILED);
    cluster.await("it is drained", () -> cluster.site.drained().contains(cluster.master.name()));

    cluster.stage.heal();
    cluster.await("it is well", () -> cluster.holder() == null);
    cluster.site.oracle.touches.clear();
    cluster.resume();
    assertThat(cluster.awaitEnd().phase()).isEqualTo(Phase.DONE);
    assertThat(cluster.touches())
        .containsExactly("update " + cluster.master.name(), "reboot " + cluster.master.name());
    assertThat(cluster.site.drained()).isEmpty();
  }

  @Test
  void cancelLetsTheCommandEndAndOnlyARunningRoundExcludesARollOut() {
    var cluster = new PatchCluster(2);
    SimUpdater machine = SimUpdater.of(cluster.first);
    machine.commandTakes = Duration.ofSeconds(5);
    cluster.begin();
    cluster.await("the command runs", machine::runsCommand);
    assertThat(rollOut(cluster)).isEqualTo(ChangeAnswer.State.REFUSED);

    cluster.ask(Request.of(Command.CANCEL));
    assertThat(cluster.round().phase()).isEqualTo(Phase.CANCELLED);
    assertThat(cluster.tryRound(true, List.of()).text()).contains("still runs");
    cluster.await("the permit returns", () -> cluster.holder() == null);
    assertThat(cluster.touches()).containsExactly("update " + cluster.first.name());
    assertThat(cluster.site.drained()).containsExactly(cluster.first.name());
    assertThat(rollOut(cluster)).isEqualTo(ChangeAnswer.State.STARTED);
  }

  @Test
  void cancellingAContinuedRoundNeverUndrainsTheNodeThatHasFailed() {
    var cluster = new PatchCluster(2);
    SimUpdater.of(cluster.first).flaw = Flaw.COMMAND_FAILS;
    cluster.begin();
    cluster.awaitEnd();

    for (int millis = 0; millis <= 1_000; millis += 200) {
      long delay = millis * Stage.MILLI;
      cluster.answer(then ->
          cluster.site.beginRound(
              true,
              List.of(),
              answer ->
                  cluster.stage.after(
                      delay,
                      () -> {
                        cluster.site.cancel();
                        then.accept(answer);
                      })));
      cluster.pass(Duration.ofSeconds(2));
      assertThat(cluster.site.drained()).containsExactly(cluster.first.name());
    }
  }

  private static ChangeAnswer.State rollOut(PatchCluster cluster) {
    RolloutOperator operator = cluster.site.operator;
    var change = operator.apply(cluster.site.log(), SimDefinition.Flaw.NONE, new Chance(1));
    return cluster.<ChangeAnswer>answer(then -> operator.run(change, then)).state();
  }

  @Test
  void aMajorVersionThatTheUpdateInstallsIsNeverStartedEvenIfChecksAreRare() {
    var cluster =
        new PatchCluster(2, _ -> PatchCluster.settings(false, null, false), Duration.ofMinutes(5));
    cluster.begin();
    cluster.await("the command runs", SimUpdater.of(cluster.first)::runsCommand);
    cluster.first.scripts().replica().finding = NEW_VERSION;

    assertThat(cluster.awaitEnd().cause()).contains("major version", "18 is installed");
    assertThat(cluster.touches()).containsExactly("update " + cluster.first.name());
    assertThat(cluster.tryRound(true, List.of()).text()).contains("major version");
  }

  @Test
  void nothingAdvisesAgainstTheRound() {
    var cluster = new PatchCluster(2);
    cluster.begin();
    cluster.await("the command runs", SimUpdater.of(cluster.first)::runsCommand);
    cluster.first.scripts().replica().finding = BROKEN;
    cluster.awaitStep(cluster.first, Step.VERIFY);
    cluster.pass(Duration.ofSeconds(2));

    var problems = cluster.status().problems();
    assertThat(problems).noneMatch(each -> each.is(ProblemKind.NODE_DRAINED));
    assertThat(problems)
        .anyMatch(each -> each.is(ProblemKind.PATCH_RUNNING) && each.node() == null);
    assertThat(problems)
        .filteredOn(each -> !each.notice() && each.next() != null)
        .isNotEmpty()
        .allMatch(
            each -> each.next().startsWith("wait, since patching") && each.commands().isEmpty());

    assertThat(cluster.awaitEnd().phase()).isEqualTo(Phase.FAILED);
    assertThat(cluster.status().problems()).noneMatch(each -> each.is(ProblemKind.NODE_DRAINED));
  }

  @Test
  @Tag("long")
  void aProblemAfterTheUpdateEndsTheRoundWithinAMinuteAndWithoutAReboot() {
    Duration hour = Duration.ofHours(1);
    var settings =
        new PatchSettings(
            "update",
            false,
            null,
            PatchSettings.Reboot.ALWAYS,
            hour,
            hour,
            PatchCluster.SETTLE,
            false);
    var cluster = new PatchCluster(2, _ -> settings);
    cluster.begin();
    cluster.await("the command runs", SimUpdater.of(cluster.first)::runsCommand);
    cluster.first.scripts().replica().finding = BROKEN;

    assertThat(cluster.awaitEnd().cause()).contains("its program cannot run");
    assertThat(cluster.touches()).containsExactly("update " + cluster.first.name());
  }

  @Test
  @Tag("long")
  void afterAFailureOnTheNewMasterTheOthersAreUpdatedAgainBeforeTheNodeThatWorked() {
    var cluster = new PatchCluster(3);
    cluster.begin();
    cluster.awaitStep(cluster.master, Step.DRAIN);
    cluster.await(
        "the group has moved",
        () -> cluster.stage.master() != null && cluster.stage.master() != cluster.master);
    SimNode successor = cluster.stage.master();
    successor.installation().copy.broken = GroupName.DEFAULT;
    assertThat(cluster.awaitEnd().cause()).contains("a service has failed on " + successor.name());

    successor.installation().copy.broken = null;
    cluster.await("all is well", () -> cluster.site.trouble() == null && cluster.holder() == null);
    cluster.resume();
    assertThat(cluster.round().pending()).hasSize(3).last().hasToString(cluster.master.name());
  }

  @Test
  void theOnlyStandbyIsUndrainedWhenTheMasterIsLost() {
    var cluster = new PatchCluster(2);
    cluster.begin();
    cluster.awaitStep(cluster.first, Step.VERIFY);
    cluster.master.crash();

    cluster.await("it takes over", cluster.first.scripts()::isMaster);
    assertThat(cluster.awaitEnd().cause()).contains("had no master");
    assertThat(cluster.touches()).containsExactly("update " + cluster.first.name());
  }

  @ParameterizedTest
  @CsvSource({"true, reboot", "false, restart"})
  void theNodeIsCheckedAgainBeforeItGoes(boolean asksForReboot, String action) {
    var cluster = new PatchCluster(3);
    SimUpdater.of(cluster.first).asksForReboot = asksForReboot;
    cluster.begin();
    cluster.awaitStep(cluster.first, Step.VERIFY);
    cluster.pass(Duration.ofSeconds(6));
    cluster.second.crash();
    cluster.pass(Duration.ofSeconds(10));
    assertThat(cluster.touches()).containsExactly("update " + cluster.first.name());

    cluster.stage.heal();
    cluster.await("it goes on", () -> cluster.touches().size() > 1);
    assertThat(cluster.touches()).endsWith(action + " " + cluster.first.name());
  }

  @Test
  void theLeaderIsNotRebootedWhileTheOtherVotersDoNotHearEachOther() {
    var cluster = new PatchCluster(2);
    cluster.ask(Request.about(Command.MEMBER_TRANSFER, cluster.first.name()));
    cluster.begin();
    cluster.awaitStep(cluster.first, Step.VERIFY);
    int master = cluster.master.index();
    int witness = cluster.second.index();
    cluster.stage.cut(cluster.stage.bit(master, witness) | cluster.stage.bit(witness, master));

    cluster.pass(Duration.ofSeconds(14));
    assertThat(cluster.touches()).containsExactly("update " + cluster.first.name());
  }

  @Test
  void noCommandBeginsOnAMachineThatShutsDown() {
    var cluster = new PatchCluster(2);
    SimUpdater machine = SimUpdater.of(cluster.master);
    cluster.begin();
    cluster.awaitStep(cluster.master, Step.DRAIN);
    machine.shutdownWaits = Duration.ofSeconds(8);
    machine.reboot();

    assertThat(cluster.awaitEnd().cause()).contains("rebooted");
    assertThat(cluster.touches()).doesNotContain("update " + cluster.master.name());
  }

  @Test
  void aNodeThatReturnsIntoMaintenanceIsNotPatchedUntilItsServiceRuns() {
    var cluster = new PatchCluster(2);
    cluster.begin();
    cluster.await("it is off", () -> !cluster.first.isOn());
    cluster.ask(Request.maintenance(true));
    cluster.pass(Duration.ofSeconds(9));
    assertThat(cluster.round().done()).isEmpty();

    cluster.ask(Request.maintenance(false));
    cluster.await(
        "it is patched", () -> cluster.round().done().contains(new NodeName(cluster.first.name())));
  }
}
