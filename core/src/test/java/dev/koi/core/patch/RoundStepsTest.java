package dev.koi.core.patch;

import static dev.koi.core.name.Cast.node;
import static dev.koi.core.patch.PatchFixture.B;
import static dev.koi.core.patch.PatchFixture.C;
import static dev.koi.core.patch.PatchFixture.NO_HINDRANCE;
import static dev.koi.core.patch.PatchFixture.READY;
import static dev.koi.core.patch.PatchFixture.SETTLE;
import static dev.koi.core.patch.PatchFixture.TICK;
import static dev.koi.core.patch.PatchFixture.TIMEOUT;
import static dev.koi.core.patch.PatchFixture.problem;
import static dev.koi.core.patch.PatchFixture.reboot;
import static dev.koi.core.patch.PatchFixture.report;
import static dev.koi.core.patch.PatchFixture.service;
import static dev.koi.core.patch.PatchFixture.updated;
import static dev.koi.core.patch.PatchFixture.waitsFor;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.ServiceState;
import dev.koi.core.patch.Hindrance.Kind;
import dev.koi.core.patch.PatchAction.Call;
import dev.koi.core.patch.PatchCall.Action;
import dev.koi.core.patch.PatchReport.Command;
import dev.koi.core.patch.PatchReport.Machine;
import dev.koi.core.patch.PatchReport.Role;
import dev.koi.core.patch.PatchRound.Phase;
import dev.koi.core.patch.PatchRound.Step;
import dev.koi.core.patch.PatchSettings.Reboot;
import dev.koi.core.problem.Severity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The steps of a standby, from its update until it has settled. */
class RoundStepsTest {

  private final PatchFixture cluster = new PatchFixture();

  @Test
  void aNodeGetsThePermitAndIsDrainedBeforeItsUpdate() {
    cluster.begin(0);
    assertThat(cluster.decide()).isEqualTo(new Call(Action.UPDATE));
    assertThat(cluster.state.permit().node()).isEqualTo(B);
    assertThat(cluster.drained()).containsExactly(node("b"));
  }

  @Test
  void noUpdateBeginsWhileTheClusterNeedsTheNode() {
    cluster.reach(Step.UPDATE);
    cluster.check = (_, _) -> List.of("No quorum.");
    assertThat(cluster.decide()).isEqualTo(waitsFor(Kind.NEEDED, B, "No quorum."));
    cluster.assertFailsAfter(READY, "the cluster cannot do without b: No quorum");
  }

  @Test
  void aCommandThatOutlastsTheTimeoutFailsTheRound() {
    cluster.reach(Step.UPDATE);
    cluster.report = report(Command.RUNNING, 0);
    assertThat(cluster.decide()).isEqualTo(NO_HINDRANCE);
    cluster.assertFailsAfter(TIMEOUT, "patching.timeout");
  }

  @Test
  void theWaitBeforeTheCommandDoesNotShortenItsTimeout() {
    cluster.reach(Step.UPDATE);
    cluster.c.fallSilent();
    cluster.after(Duration.ofMinutes(10));
    cluster.c.silence = Duration.ZERO;
    assertThat(cluster.decide()).isEqualTo(new Call(Action.UPDATE));
    cluster.report = report(Command.RUNNING, 0);
    cluster.assertFailsAfter(TIMEOUT, "patching.timeout");
  }

  @Test
  void aNodeMayBeSilentDuringItsUpdateUntilTheTimeout() {
    cluster.reach(Step.UPDATE);
    cluster.b.fallSilent();
    assertThat(cluster.decide()).isEqualTo(waitsFor(Kind.SILENT, B, ""));
    cluster.assertFailsAfter(TIMEOUT, "b is not heard");
  }

  @ParameterizedTest
  @CsvSource({"ENDED, 100, exit code 100", "KILLED, 0, killed"})
  void aFailedCommandEndsTheRoundAndLeavesItsNodeDrained(Command end, int code, String cause) {
    cluster.reach(Step.UPDATE);
    cluster.report = report(end, code);
    cluster.decide();
    cluster.assertEnded(Phase.FAILED, cause);
    assertThat(cluster.drained()).containsExactly(node("b"));
  }

  @Test
  void aRebootDuringTheCommandFailsTheRound() {
    cluster.reach(Step.UPDATE);
    reboot(cluster.b);
    cluster.decide();
    cluster.assertEnded(Phase.FAILED, "rebooted before the command had ended");
  }

  @ParameterizedTest
  @CsvSource({
    "NEEDED, true, REBOOT",
    "NEEDED, false, RESTART",
    "ALWAYS, false, REBOOT",
    "NEVER, true, RESTART"
  })
  void afterTenGoodSecondsTheNodesSettingDecidesOnTheReboot(Reboot key, boolean asks, Action next) {
    cluster.reach(Step.VERIFY);
    cluster.report = new PatchReport(Role.READY, updated(asks), key, false, 1);
    assertThat(cluster.after(Duration.ofSeconds(10).minus(TICK))).isEqualTo(NO_HINDRANCE);
    assertThat(cluster.after(TICK)).isEqualTo(new Call(next));
  }

  @Test
  void aNewMajorVersionEndsTheRoundBeforeAnythingRestarts() {
    cluster.reach(Step.VERIFY);
    problem(cluster.b, "REDIS_UPGRADE_PENDING", Severity.NOTICE);
    cluster.decide();
    cluster.assertEnded(Phase.FAILED, "no major version");
  }

  @Test
  void aProblemThatTheUpdateCausesEndsTheRoundAfterAMinute() {
    cluster.reach(Step.VERIFY);
    problem(cluster.b, "BROKEN", Severity.WARNING);
    cluster.assertFailsAfter(Duration.ofMinutes(1), "b has a problem: text");
  }

  @Test
  void noOrderIsGivenWhileAnotherNodeHasANewMajorVersion() {
    cluster.reach(Step.REBOOT);
    problem(cluster.c, "REDIS_UPGRADE_PENDING", Severity.NOTICE);
    assertThat(cluster.decide()).isEqualTo(waitsFor(Kind.MAJOR_VERSION, C, "text"));
  }

  @Test
  void aServiceThatFailsAgainAMinuteLaterEndsTheRound() {
    cluster.reach(Step.SETTLE);
    service(cluster.b, ServiceState.FAILED);
    cluster.decide();
    service(cluster.b, ServiceState.STARTING);
    assertThat(cluster.after(Duration.ofMinutes(1))).isEqualTo(waitsFor(Kind.NOT_READY, B, ""));
    service(cluster.b, ServiceState.FAILED);
    cluster.decide();
    cluster.assertEnded(Phase.FAILED, "a service has failed on b");
  }

  @Test
  void aNodeThatAFailedRoundHasLeftIsNotUndrainedWhenTheNextRoundIsCancelled() {
    cluster.reach(Step.UPDATE);
    cluster.report = report(Command.ENDED, 100);
    cluster.decide();
    cluster.report = report(Command.NOT_BEGUN, 0);
    // The check before the drain passes, and the one after it does not.
    cluster.check = (_, drainsFirst) -> drainsFirst ? List.of() : List.of("No quorum.");
    cluster.begin(0);
    cluster.decide();
    cluster.assertAt(B, Step.UPDATE);
    cluster.state = PatchScheduler.cancel(cluster.state, "by ann", cluster.millis);
    cluster.decide();
    assertThat(cluster.drained()).containsExactly(node("b"));
  }

  @Test
  void aNodeStaysDrainedUntilItsRestartedServicesAreHealthy() {
    cluster.reach(Step.RESTART);
    cluster.report = null;
    assertThat(cluster.decide()).isEqualTo(waitsFor(Kind.UNANSWERED, B, ""));
    cluster.report = new PatchReport(Role.READY, updated(false), Reboot.NEEDED, true, 1);
    service(cluster.b, ServiceState.STARTING);
    assertThat(cluster.decide()).isEqualTo(waitsFor(Kind.NOT_READY, B, ""));
    assertThat(cluster.drained()).containsExactly(node("b"));
    service(cluster.b, ServiceState.STARTED);
    cluster.decide();
    cluster.assertAt(B, Step.SETTLE);
    assertThat(cluster.drained()).isEmpty();
  }

  @Test
  void restartsThatFailEndTheRoundWithTheirCause() {
    cluster.reach(Step.RESTART);
    Machine failed = updated(false).failing("pg did not start");
    cluster.report = new PatchReport(Role.READY, failed, Reboot.NEVER, true, 1);
    cluster.decide();
    cluster.assertEnded(Phase.FAILED, "pg did not start");
  }

  @Test
  void restartsThatNeverEndFailTheRound() {
    cluster.reach(Step.RESTART);
    cluster.assertFailsAfter(READY, "b has not ended the step restart");
  }

  @Test
  void theRebootWaitsWhileAnotherNodeIsAway() {
    cluster.reach(Step.REBOOT);
    cluster.c.fallSilent();
    assertThat(cluster.decide()).isEqualTo(waitsFor(Kind.SILENT, C, ""));
  }

  @Test
  void aNodeThatDoesNotReturnFromItsRebootFailsTheRound() {
    cluster.reach(Step.REBOOT);
    cluster.report = report(updated(true).goingDown());
    assertThat(cluster.decide()).isEqualTo(NO_HINDRANCE);
    cluster.b.fallSilent();
    cluster.assertFailsAfter(READY, "not returned within patching.ready");
  }

  @ParameterizedTest
  @CsvSource({"VERIFY", "RESTART", "REBOOT"})
  void aRebootedNodeHasTheWholeTimeToCatchUp(Step step) {
    cluster.reach(step);
    reboot(cluster.b);
    problem(cluster.b, "BEHIND", Severity.WARNING);
    cluster.decide();
    cluster.assertAt(B, Step.RETURN);
    cluster.assertFailsAfter(READY, "b has a problem");
  }

  @Test
  void theNextNodeBeginsOnceThisOneHasStayedWellWithoutABreak() {
    cluster.reach(Step.SETTLE);
    cluster.after(SETTLE.minus(TICK));
    cluster.report = report(Command.RUNNING, 0);
    assertThat(cluster.decide()).isEqualTo(waitsFor(Kind.BUSY, B, ""));
    cluster.report = report(Command.NOT_BEGUN, 0);
    cluster.after(SETTLE.minus(TICK));
    cluster.assertAt(B, Step.SETTLE);
    cluster.after(TICK);
    cluster.assertAt(C, Step.UPDATE);
    assertThat(cluster.state.round().done()).containsExactly(B);
    assertThat(cluster.state.patched()).isEqualTo(Map.of("b", cluster.millis));
  }

  @Test
  void aNodeThatFailsAfterItsReturnIsDrainedAgainAndMayBeRepairedByTheNextUpdate() {
    cluster.reach(Step.SETTLE);
    service(cluster.b, ServiceState.FAILED);
    cluster.assertFailsAfter(Duration.ofMinutes(1), "a service has failed on b: pg: crashed");
    assertThat(cluster.drained()).containsExactly(node("b"));
    cluster.report = report(Command.NOT_BEGUN, 0);
    cluster.begin(0);
    assertThat(cluster.decide()).isEqualTo(new Call(Action.UPDATE));
    cluster.assertAt(B, Step.UPDATE);
  }
}
