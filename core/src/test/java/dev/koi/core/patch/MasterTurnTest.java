package dev.koi.core.patch;

import static dev.koi.core.message.ReportBuilder.PG;
import static dev.koi.core.name.Cast.DB;
import static dev.koi.core.name.Cast.node;
import static dev.koi.core.patch.PatchFixture.A;
import static dev.koi.core.patch.PatchFixture.B;
import static dev.koi.core.patch.PatchFixture.C;
import static dev.koi.core.patch.PatchFixture.NO_HINDRANCE;
import static dev.koi.core.patch.PatchFixture.READY;
import static dev.koi.core.patch.PatchFixture.SETTLE;
import static dev.koi.core.patch.PatchFixture.TICK;
import static dev.koi.core.patch.PatchFixture.reboot;
import static dev.koi.core.patch.PatchFixture.service;
import static dev.koi.core.patch.PatchFixture.settings;
import static dev.koi.core.patch.PatchFixture.waitsFor;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Change;
import dev.koi.core.impact.Impact;
import dev.koi.core.impact.ImpactQuestion;
import dev.koi.core.message.ServiceState;
import dev.koi.core.name.ServiceName;
import dev.koi.core.patch.Hindrance.Kind;
import dev.koi.core.patch.PatchAction.Call;
import dev.koi.core.patch.PatchCall.Action;
import dev.koi.core.patch.PatchPlan.Node;
import dev.koi.core.patch.PatchRound.Phase;
import dev.koi.core.patch.PatchRound.Step;
import dev.koi.core.patch.PatchState.Drain;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a round moves a group off its master, and what it does if the move goes wrong. */
class MasterTurnTest {

  private final PatchFixture cluster = new PatchFixture();

  private Impact moveWould(Impact.Kind kind) {
    Impact impact = new Impact(A, DB, PG, kind, "a table");
    cluster.survey = (_, _, _) -> List.of(impact);
    return impact;
  }

  private void beginMove() {
    cluster.beginAtMaster(0);
    cluster.decide();
  }

  @Test
  void theOldMasterIsUpdatedOnlyAfterItsGroupHasWorkedElsewhere() {
    cluster.beginAtMaster(0);
    assertThat(cluster.decide()).isEqualTo(waitsFor(Kind.STILL_MASTER, A, "db"));
    assertThat(cluster.agreed.group(DB).target()).isIn(node("b"), node("c"));
    cluster.grant(DB, cluster.b);
    assertThat(cluster.after(SETTLE.minus(TICK))).isEqualTo(NO_HINDRANCE);
    assertThat(cluster.after(TICK)).isEqualTo(new Call(Action.UPDATE));
  }

  @Test
  void aRoundKeepsTheTargetThatAnAdministratorHasChosen() {
    cluster.commit(new Change.Steered(DB, false, node("b")));
    cluster.begin(0);
    var drain = new Drain(node("a"), A, Drain.Stage.BEGINS);
    assertThat(PatchPlan.drain(cluster.state, cluster.facts(), drain))
        .containsExactly(new Change.Drained(node("a"), true));
  }

  @Test
  void afterAFailureOnTheNewMasterTheOthersAreUpdatedAgainFirst() {
    beginMove();
    cluster.grant(DB, cluster.b);
    service(cluster.b, ServiceState.FAILED);
    cluster.decide();
    cluster.assertEnded(Phase.FAILED, "a service has failed on b");
    assertThat(cluster.drained()).isEmpty();
    assertThat(cluster.plan(true).nodes()).extracting(Node::name).containsExactly(C, B, A);
    assertThat(cluster.state.withPatched(B, 1).last()).isEqualTo(A);
    assertThat(cluster.state.withPatched(A, 1).last()).isNull();
  }

  @Test
  void aFailureOnAPatchedStandbyAlsoKeepsTheUpdateFromTheOldMaster() {
    beginMove();
    cluster.grant(DB, cluster.b);
    service(cluster.c, ServiceState.FAILED);
    cluster.decide();
    cluster.assertEnded(Phase.FAILED, "a service has failed on c");
    assertThat(cluster.drained()).isEmpty();
  }

  @Test
  void aRebootDuringTheDrainFailsTheRound() {
    beginMove();
    reboot(cluster.a);
    cluster.decide();
    cluster.assertEnded(Phase.FAILED, "rebooted");
  }

  @Test
  void cancellingBeforeTheUpdateUndrainsTheNode() {
    beginMove();
    cluster.state = PatchScheduler.cancel(cluster.state, "by ann", cluster.millis);
    cluster.decide();
    cluster.assertEnded(Phase.CANCELLED, "by ann");
    assertThat(cluster.drained()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"LOSES", "ENDANGERS", "UNANSWERED"})
  void aMasterWhoseMoveRisksDataIsSkippedWithoutConsentToThatRisk(Impact.Kind kind) {
    Impact other = new Impact(A, DB, new ServiceName("cache"), kind, "a table");
    Impact impact = moveWould(kind);
    cluster.beginAtMaster(0, PatchRound.consentTo(other));
    cluster.decide();
    cluster.assertEnded(Phase.SKIPPED, impact.words());
    assertThat(cluster.drained()).isEmpty();
  }

  @Test
  void consentHoldsForTheSameLossInOtherWords() {
    moveWould(Impact.Kind.LOSES);
    cluster.beginAtMaster(0, PatchRound.consentTo(new Impact(B, DB, PG, Impact.Kind.LOSES, "x")));
    cluster.decide();
    cluster.assertAt(A, Step.DRAIN);
  }

  @ParameterizedTest
  @CsvSource({"LOSES, true, ''", "LOSES, false, *", "UNKNOWN, false, ''", "INTERRUPTS, false, ''"})
  void anOrderedRoundMovesAtOnceUnlessItLacksConsent(Impact.Kind kind, boolean key, String flag) {
    moveWould(kind);
    cluster.settings = settings(key);
    cluster.beginAtMaster(0, flag);
    cluster.decide();
    cluster.assertAt(A, Step.DRAIN);
  }

  @Test
  void inAWindowTheMoveWaitsForABackupUpToTheReadyTime() {
    String backup = moveWould(Impact.Kind.INTERRUPTS).words();
    cluster.beginAtMaster(Long.MAX_VALUE);
    assertThat(cluster.after(READY.minus(TICK))).isEqualTo(waitsFor(Kind.LONG_WORK, A, backup));
    cluster.after(TICK);
    cluster.assertAt(A, Step.DRAIN);
  }

  @Test
  void theMoveWaitsForTheAnswersOfTheServicesAndAsksAgainWhenTheyAreOld() {
    Set<Moment> asked = new LinkedHashSet<>();
    cluster.survey =
        (_, since, _) -> {
          asked.add(since);
          return null;
        };
    cluster.beginAtMaster(0);
    assertThat(cluster.after(ImpactQuestion.LONGEST_WAIT)).isEqualTo(NO_HINDRANCE);
    assertThat(asked).hasSize(1);
    cluster.after(Duration.ofMinutes(1));
    assertThat(asked).hasSize(2);
    cluster.assertAt(A, Step.CHECK);
  }
}
