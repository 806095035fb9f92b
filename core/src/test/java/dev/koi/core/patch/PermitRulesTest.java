package dev.koi.core.patch;

import static dev.koi.core.patch.PatchFixture.B;
import static dev.koi.core.patch.PatchFixture.C;
import static dev.koi.core.patch.PatchFixture.NO_HINDRANCE;
import static dev.koi.core.patch.PatchFixture.SETTLE;
import static dev.koi.core.patch.PatchFixture.TICK;
import static dev.koi.core.patch.PatchFixture.TIMEOUT;
import static dev.koi.core.patch.PatchFixture.reboot;
import static dev.koi.core.patch.PatchFixture.report;
import static dev.koi.core.patch.PatchFixture.updated;
import static dev.koi.core.patch.PatchFixture.waitsFor;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.NodeName;
import dev.koi.core.patch.Hindrance.Kind;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only one node at a time may be away. */
class PermitRulesTest {

  private final PatchFixture cluster = new PatchFixture();

  private void take(NodeName node, boolean held, long pid) {
    cluster.state = PermitRules.take(cluster.state, cluster.facts(), node, "ann", held, pid);
  }

  private @Nullable Hindrance refusal(NodeName node) {
    return PermitRules.refusal(cluster.state, cluster.facts(), node);
  }

  @Test
  void othersAreRefusedAndTheHolderIsCheckedAgain() {
    take(B, true, 0);
    assertThat(refusal(C)).isEqualTo(Kind.PERMIT_TAKEN.of(B));
    assertThat(refusal(B)).isNull();
    cluster.check = (_, _) -> List.of("No quorum.");
    assertThat(refusal(B)).isEqualTo(Kind.NEEDED.of(B, "No quorum."));
    cluster.b.fallSilent();
    assertThat(refusal(B)).isEqualTo(Kind.SILENT.of(B));
  }

  @Test
  void aRoundReservesThePermitForItsNodeAndRefusesEveryTool() {
    cluster.begin(0);
    assertThat(PermitRules.reservation(cluster.state, B)).isNull();
    assertThat(PermitRules.reservation(cluster.state, C)).isEqualTo(Kind.ROUND_RUNNING.of(B));
    assertThat(refusal(B)).isEqualTo(Kind.ROUND_RUNNING.of(B));
  }

  @ParameterizedTest
  @CsvSource({"c, false, PERMIT_TAKEN", "b, true, PERMIT_HELD"})
  void aRoundWaitsForThePermitOfATool(NodeName holder, boolean held, Kind kind) {
    take(holder, held, 0);
    cluster.begin(0);
    assertThat(cluster.decide()).isEqualTo(waitsFor(kind, holder, ""));
  }

  @Test
  void aTakenPermitWaitsForItsReleaseAlsoAfterACommandUnderIt() {
    take(B, true, 0);
    take(B, false, 41);
    assertThat(cluster.after(TIMEOUT)).isEqualTo(waitsFor(Kind.PERMIT_HELD, B, ""));
    assertThat(PatchScheduler.subject(cluster.state).held()).isTrue();
    cluster.state = PermitRules.release(cluster.state);
    cluster.after(SETTLE);
    assertThat(cluster.state.permit()).isNull();
  }

  @Test
  void withoutTheSectionPatchingThePermitReturnsOnceTheNodeIsIdleAndHasStayedWell() {
    cluster.settings = null;
    take(B, false, 41);
    cluster.report = null;
    assertThat(cluster.after(TIMEOUT)).isEqualTo(waitsFor(Kind.UNANSWERED, B, ""));
    cluster.report = report(updated(true).goingDown());
    assertThat(cluster.after(TIMEOUT)).isEqualTo(waitsFor(Kind.SHUTTING_DOWN, B, ""));
    cluster.report = report(updated(false));
    cluster.after(SETTLE.minus(TICK));
    assertThat(cluster.state.permit()).isNotNull();
    assertThat(cluster.after(TICK)).isEqualTo(NO_HINDRANCE);
    assertThat(PatchScheduler.subject(cluster.state)).isNull();
  }

  @Test
  void theLeaderWatchesEachProcessUnderThePermitUntilTheNodeReboots() {
    long since = cluster.millis;
    LongStream.of(41, 0, 42, 41).forEach(pid -> take(B, false, pid));
    assertThat(PatchScheduler.subject(cluster.state).question().pids()).containsExactly(41L, 42L);
    reboot(cluster.b);
    cluster.after(TICK);
    take(B, false, 43);
    assertThat(cluster.state.permit().pids()).containsExactly(43L);
    assertThat(cluster.state.permit().sinceMillis()).isEqualTo(since);
  }
}
