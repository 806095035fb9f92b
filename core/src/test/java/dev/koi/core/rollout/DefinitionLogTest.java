package dev.koi.core.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.ServiceName;
import java.util.List;
import org.junit.jupiter.api.Test;

class DefinitionLogTest {

  private static final RolloutOptions OPTIONS = RolloutOptions.of(true, false, 10, 20);
  private static final Operation RESTART =
      Operation.of(Operation.Verb.RESTART, new ServiceName("web"), null, null);

  private static Revision revision(long number, int pieces, String text) {
    return new Revision(
        number, number, "b" + number, pieces, 1_000 + number, text, text, text, null);
  }

  private static Rollout.Start start(long number) {
    return new Rollout.Start(100 + number, OPTIONS, 1_000 + number, "root", null, "why");
  }

  private static DefinitionLog begun(DefinitionLog log, int pieces) {
    long next = log.highest() + 1;
    return log.begin(revision(next, pieces, "text"), start(next), true);
  }

  private static DefinitionLog withRevisions(int count, int pieces) {
    DefinitionLog log = DefinitionLog.EMPTY;
    for (int i = 0; i < count; i++) {
      log = begun(log, pieces).finished();
    }
    return log;
  }

  private static List<Long> numbers(DefinitionLog log) {
    return log.revisions().stream().map(Revision::number).toList();
  }

  @Test
  void anEmptyLogLeavesTheNodesAlone() {
    DefinitionLog log = DefinitionLog.EMPTY;

    assertThat(log.target()).isNull();
    assertThat(log.isRollingOut()).isFalse();
    assertThat(log.currentRevision()).isEqualTo(Revision.NONE);
    assertThat(log.revision(1)).isNull();
    assertThat(log.previous()).isNull();
  }

  @Test
  void aRevisionIsRolledOutAndThenCaughtUpWith() {
    DefinitionLog log = begun(withRevisions(1, 1), 3);

    assertThat(log.isRollingOut()).isTrue();
    assertThat(log.rollout())
        .isEqualTo(
            new Rollout(
                102, Rollout.Phase.RUNNING, 2, 1, null, OPTIONS, 1_002, "root", null, null, null));
    assertThat(log.rollout().words()).isEqualTo("the roll-out of revision 2");
    assertThat(log.target())
        .isEqualTo(new Target(Target.Mode.ROLL_OUT, 102, 2, 2, "b2", 3, 2, null, OPTIONS));

    DefinitionLog done = log.finished();

    assertThat(done.isRollingOut()).isFalse();
    assertThat(done.rollout().phase()).isEqualTo(Rollout.Phase.DONE);
    assertThat(done.target())
        .isEqualTo(
            new Target(Target.Mode.CATCH_UP, 0, 2, 2, "b2", 3, 2, null, RolloutOptions.DEFAULT));
  }

  @Test
  void aFailureRestoresTheFormerRevisionEvenIfThatInterruptsAMaster() {
    DefinitionLog log = begun(withRevisions(1, 1), 1).failed("web failed");

    assertThat(log.isRollingOut()).isTrue();
    assertThat(log.revisions()).extracting(Revision::failure).containsExactly("web failed", null);
    assertThat(log.target())
        .isEqualTo(
            new Target(
                Target.Mode.TAKE_BACK,
                -102,
                1,
                1,
                "b1",
                1,
                2,
                null,
                RolloutOptions.of(true, true, 10, 20)));
    assertThat(log.finished().rollout().phase().word()).isEqualTo("taken-back");
    assertThat(log.finished().rollout().failure()).isEqualTo("web failed");
    assertThat(begun(log.finished(), 1).current()).isEqualTo(3);
  }

  @Test
  void theFirstRevisionIsTakenBackToAnEmptyDefinition() {
    DefinitionLog log = begun(DefinitionLog.EMPTY, 1).failed("no").finished();

    assertThat(log.current()).isZero();
    assertThat(log.target().bundle()).isEmpty();
    assertThat(log.previous()).isNull();
  }

  @Test
  void aRevisionThatCannotBeTakenBackSpreadsNoFurtherAndIsNeverRestored() {
    DefinitionLog log = withRevisions(1, 1).begin(revision(2, 1, ""), start(2), false).failed("no");

    assertThat(log.current()).isEqualTo(2);
    assertThat(log.rollout().phase()).isEqualTo(Rollout.Phase.FAILED);
    assertThat(log.target()).isNull();
    assertThat(begun(log, 1).rollout().former()).isEqualTo(Rollout.NO_FORMER);
  }

  @Test
  void aFailedRepairOfTheCurrentRevisionDoesNotMarkIt() {
    DefinitionLog before = withRevisions(2, 1);

    DefinitionLog log = before.begin(revision(2, 1, "again"), start(9), true).failed("no");

    assertThat(log.revisions()).isEqualTo(before.revisions());
    assertThat(log.rollout().phase()).isEqualTo(Rollout.Phase.FAILED);
    assertThat(log.target().mode()).isEqualTo(Target.Mode.CATCH_UP);
  }

  @Test
  void aRestartChangesNoRevision() {
    DefinitionLog before = withRevisions(1, 1);

    DefinitionLog log = before.begin(RESTART, start(1));

    assertThat(log.target())
        .isEqualTo(
            new Target(Target.Mode.ROLL_OUT, 101, 0, 0, "", 0, Long.MAX_VALUE, RESTART, OPTIONS));
    assertThat(log.rollout().words()).isEqualTo("the restart of web");
    assertThat(Operation.Verb.RELOAD.word()).isEqualTo("reload");
    assertThat(log.failed("no").revisions()).isEqualTo(before.revisions());
    assertThat(log.failed("no").rollout().phase()).isEqualTo(Rollout.Phase.FAILED);
  }

  @Test
  void holdsOutlastEveryChangeOfPhase() {
    Holds holds = Holds.NONE.with(new Holds.Manual(Cast.DB, null, Epoch.NONE, 7));

    DefinitionLog log = begun(withRevisions(1, 1).with(holds), 1).failed("no").finished();

    assertThat(log.begin(RESTART, start(5)).holds()).isEqualTo(holds);
  }

  @Test
  void aRollbackSkipsFailedRevisions() {
    DefinitionLog log = begun(begun(withRevisions(2, 1), 1).failed("no").finished(), 1).finished();

    assertThat(log.previous().number()).isEqualTo(2);
    assertThat(withRevisions(1, 1).previous()).isEqualTo(Revision.NONE);
  }

  @Test
  void theOldestRevisionsAreDroppedByCountAndBySize() {
    assertThat(numbers(withRevisions(21, 1))).hasSize(20).startsWith(21L).endsWith(2L);
    assertThat(numbers(withRevisions(4, 32))).containsExactly(4L, 3L, 2L, 1L);
    assertThat(numbers(withRevisions(4, 33))).containsExactly(4L, 3L, 2L);
    assertThat(numbers(withRevisions(3, 100))).containsExactly(3L, 2L);
  }

  @Test
  void theRevisionToGoBackToOutlastsAnyNumberOfFailures() {
    DefinitionLog log = withRevisions(2, 1);
    for (int i = 0; i < 25; i++) {
      log = begun(log, 1).failed("no").finished();
    }

    assertThat(numbers(log)).hasSize(20).startsWith(27L).endsWith(9L, 2L);
    assertThat(log.currentRevision().bundle()).isEqualTo("b2");
    assertThat(log.previous()).isNull();
  }

  private static String stored(String text) {
    Revision kept =
        DefinitionLog.EMPTY.begin(revision(1, 1, text), start(1), true).currentRevision();
    assertThat(kept.by()).isEqualTo(kept.reason()).isEqualTo(kept.summary());
    return kept.summary();
  }

  @Test
  void textsAreCutByTheirSizeAsJson() {
    assertThat(stored("x".repeat(200))).isEqualTo("x".repeat(200));
    assertThat(stored("x".repeat(201))).isEqualTo("x".repeat(200) + "...");
    assertThat(stored("\"\\".repeat(51))).isEqualTo("\"\\".repeat(50) + "...");
    assertThat(stored("\u0080".repeat(51))).isEqualTo(" ".repeat(50) + "...");
    assertThat(stored("\uD83D\uDC1F".repeat(51))).isEqualTo("\uD83D\uDC1F".repeat(50) + "...");
    assertThat(stored("one\ntwo")).isEqualTo("one two");
    assertThat(begun(DefinitionLog.EMPTY, 1).failed("x".repeat(401)).rollout().failure())
        .hasSize(403);
  }

  @Test
  void aNodeIsBusyUntilItHasAPlanAndNoStepRuns() {
    NodeProgress idle = NodeProgress.of(NodePlan.of(0, List.of()));

    assertThat(idle.isBusy()).isFalse();
    assertThat(List.of(NodeProgress.UNKNOWN, idle.started(null), idle.started(Cast.DB)))
        .allMatch(NodeProgress::isBusy);
    assertThat(new NodePlan.Finding("db/web", "no such user")).hasToString("db/web: no such user");
  }
}
