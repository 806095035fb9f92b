package dev.koi.core.patch;

import static dev.koi.core.patch.PatchFixture.A;
import static dev.koi.core.patch.PatchFixture.B;
import static dev.koi.core.patch.PatchFixture.C;
import static dev.koi.core.patch.PatchFixture.report;
import static dev.koi.core.patch.PatchFixture.settings;
import static dev.koi.core.patch.PatchFixture.waitsFor;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.patch.Hindrance.Kind;
import dev.koi.core.patch.PatchCall.Action;
import dev.koi.core.patch.PatchReport.Command;
import dev.koi.core.patch.PatchRound.Phase;
import dev.koi.core.patch.PatchRound.Start;
import dev.koi.core.patch.PatchRound.Step;
import dev.koi.core.patch.PatchScheduler.Subject;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When rounds begin and end as a whole. */
class PatchSchedulerTest {

  private final PatchFixture cluster = new PatchFixture();

  private PatchState skip(long closesMillis, Kind why) {
    var start = new Start(8, cluster.millis++, null, closesMillis, List.of(), List.of());
    return PatchScheduler.skip(cluster.state, start, why.of(C));
  }

  @Test
  void noNodeIsBegunAfterTheWindowHasClosed() {
    cluster.begin(cluster.millis);
    cluster.decide();
    cluster.assertEnded(Phase.SKIPPED, "the window has closed");
    assertThat(cluster.drained()).isEmpty();
  }

  @Test
  void aWindowHasOneRound() {
    long opens = cluster.millis;
    assertThat(PatchScheduler.isDue(cluster.state, opens)).isTrue();
    cluster.beginAtMaster(Long.MAX_VALUE);
    assertThat(PatchScheduler.isDue(cluster.state, opens + 1)).isFalse();
    cluster.state = cluster.state.withRound(cluster.state.round().patched(A, opens));
    assertThat(cluster.state.round().phase()).isEqualTo(Phase.DONE);
    assertThat(PatchScheduler.isDue(cluster.state, opens)).isFalse();
    assertThat(PatchScheduler.isDue(cluster.state, opens + 1)).isTrue();
  }

  @Test
  void aRoundThatCannotBeginStaysDueAndIsStoredOnceForEachCauseAndWindow() {
    cluster.state = skip(1, Kind.SILENT);
    cluster.assertEnded(Phase.SKIPPED, "c is not heard");
    assertThat(PatchScheduler.isDue(cluster.state, 0)).isTrue();
    assertThat(skip(1, Kind.SILENT)).isEqualTo(cluster.state);
    assertThat(skip(1, Kind.NO_SYSTEMD).round().cause()).isEqualTo("c does not run systemd");
    assertThat(skip(2, Kind.SILENT).round().start().closesMillis()).isEqualTo(2);
  }

  @Test
  void aSkippedWindowDoesNotHideAFailedRound() {
    cluster.reach(Step.UPDATE);
    cluster.report = report(Command.KILLED, 0);
    cluster.decide();
    assertThat(skip(1, Kind.SILENT).round().phase()).isEqualTo(Phase.FAILED);
  }

  @Test
  void aRoundWaitsForALeaderThatLacksTheSectionPatching() {
    cluster.begin(0);
    cluster.settings = null;
    assertThat(cluster.decide()).isEqualTo(waitsFor(Kind.NO_SETTINGS, A, ""));
  }

  @Test
  void anOrderNamesItsRoundAndTheBootOfItsNode() {
    cluster.reach(Step.UPDATE);
    Subject subject = PatchScheduler.subject(cluster.state);
    assertThat(subject.node()).isEqualTo(B);
    assertThat(subject.question().ordering(Action.UPDATE, 5))
        .isEqualTo(new PatchCall(Action.UPDATE, 7, cluster.b.run.boot().toString(), List.of(), 5));
  }

  @Test
  void theSettingsAreShownWithoutTheCommandWhichMayHoldAPassword() {
    assertThat(settings(false).toString()).contains("reboot").doesNotContain("password");
  }
}
