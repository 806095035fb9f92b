package dev.koi.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeName;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What the transcripts cannot show: the history, and nodes that change their id or name. */
class SetChangesTest {

  private static final Replica A = replica("a", "a");
  private static final Replica B = replica("b", "b");
  private static final Replica C = replica("c", "c");
  private static final ReplicationPolicy WITHOUT_SYNC =
      new ReplicationPolicy(1, false, false, true, null);
  private static final Epoch EPOCH = new Epoch(1);

  @Test
  void theEndOfFollowDoesNotShortenTheGraceOfAStandby() {
    assertThat(SetChanges.grace(new Condition.Pending()))
        .isEqualTo(SetChanges.grace(new Condition.NotFollowing(ReplicaReport.State.JOINING)))
        .isGreaterThan(SetChanges.grace(new Condition.NotHeard()));
  }

  @Test
  void aGrantWithoutProofPutsAllEarlierDataAtStake() {
    assertThat(grant(steady(), 2, 50).mayLackWritesOf(EPOCH)).isFalse();
    assertThat(steady().mayLackWritesOf(Epoch.NONE)).as("data from before koi").isTrue();
    for (var lossy :
        List.of(
            new Succession.Grant(A, Position.of(50), true),
            new Succession.Grant(A, Position.of(50), false, 0L))) {
      ReplicaSet set =
          SetChanges.granted(
              steady(), new Epoch(2), lossy, heard(Map.of(A, master(1))), true, Set.of());
      assertThat(grant(set, 3, 60).mayLackWritesOf(new Epoch(2))).isFalse();
      for (int epoch = 3; epoch < 20; epoch++) {
        assertThat(set.mayLackWritesOf(EPOCH)).as("%s before epoch %d", lossy, epoch).isTrue();
        set = grant(set, epoch, 47 + epoch);
      }
    }
  }

  @Test
  void belowLevel4TheLagLimitStandsInForTheMark() {
    var lagging = new Succession.Grant(A, Position.of(50), false, 7L);
    ReplicaSet set =
        SetChanges.granted(
                steady(), new Epoch(2), lagging, heard(Map.of(A, master(1))), false, Set.of())
            .with(new LagLimit(9, null));
    assertThat(set.history()).noneMatch(ReplicaSet.Branch::lossy);
    assertThat(set.mayLackWritesOf(EPOCH)).isTrue();
    assertThat(set.mayLackWritesOf(new Epoch(2))).isFalse();
  }

  @Test
  void aShortenedHistoryNeverRaisesALimit() {
    ReplicaSet set = null;
    for (int epoch = 1; epoch <= 30; epoch++) {
      set = grant(set, epoch, 10L * epoch);
    }
    assertThat(set.history()).hasSize(SetChanges.MAX_BRANCHES);
    for (int lineage = 0; lineage < 30; lineage++) {
      assertThat(set.limit(new Epoch(lineage)))
          .isLessThanOrEqualTo(Position.of(10L * (lineage + 1)));
    }
    assertThat(set.limit(new Epoch(28))).isEqualTo(Position.of(290));
    assertThat(set.limit(new Epoch(30))).isNull();
  }

  @Test
  void grantsThatWriteNothingPushNoStandbyOutOfTheHistory() {
    ReplicaSet set = grant(null, 1, 0);
    for (int epoch = 2; epoch <= 30; epoch++) {
      set = grant(set, epoch, 50);
    }
    assertThat(set.limit(EPOCH)).isEqualTo(Position.of(50));
    assertThat(set.limit(Epoch.NONE)).as("data from before koi").isEqualTo(Position.ZERO);
  }

  @Test
  void aReinstalledNodeReplacesItsPredecessorOnceItFollows() {
    Replica newB = replica("x", "b");
    ReplicaSet joined =
        next(steady(), Map.of(A, master(1), newB, report(ReplicaReport.State.IDLE, null)));
    assertThat(joined.sync().standbys()).containsExactlyInAnyOrder(B, newB, C);

    ReplicaReport follows = report(ReplicaReport.State.FOLLOWING, null);
    ReplicaSet leaving = next(joined, Map.of(A, master(2), newB, follows));
    assertThat(leaving.sync().standbys()).containsExactlyInAnyOrder(newB, C);
    assertThat(leaving.members()).contains(B);
    assertThat(next(leaving, Map.of(A, master(2), newB, follows))).as("before sync").isNull();
    assertThat(next(leaving, Map.of(A, master(3), newB, follows)).members())
        .containsExactly(A, newB, C);
  }

  @Test
  void aRenamedOrReinstalledNodeDoesNotAnswerForTheMember() {
    var answer = new ReplicaReport.FinalAnswer(EPOCH, Position.of(100));
    ReplicaReport answers = report(ReplicaReport.State.IDLE, answer);
    for (Replica other : List.of(replica("b", "d"), replica("x", "b"))) {
      Survey survey =
          Survey.of(
              steady(), EPOCH, heard(Map.of(other, answers, C, answers)), new TreeMap<>(), false);
      assertThat(survey.threshold()).as("%s", other).isNull();
    }
    Survey survey =
        Survey.of(steady(), EPOCH, heard(Map.of(B, answers, C, answers)), new TreeMap<>(), false);
    assertThat(survey.threshold()).isEqualTo(Position.of(100));
  }

  @Test
  void anAnswerForAnEarlierVacancyDoesNotCount() {
    var old =
        report(
            ReplicaReport.State.IDLE, new ReplicaReport.FinalAnswer(Epoch.NONE, Position.of(100)));
    Survey survey =
        Survey.of(steady(), EPOCH, heard(Map.of(A, old, B, old, C, old)), new TreeMap<>(), false);
    assertThat(survey.threshold()).isNull();
    assertThat(survey.pending()).hasSize(3);
  }

  @Test
  void theLastMasterSufficesUnlessAStandbyHasMore() {
    var at100 =
        report(ReplicaReport.State.IDLE, new ReplicaReport.FinalAnswer(EPOCH, Position.of(100)));
    var at90 =
        report(ReplicaReport.State.IDLE, new ReplicaReport.FinalAnswer(EPOCH, Position.of(90)));
    assertThat(
            Survey.of(steady(), EPOCH, heard(Map.of(A, at90)), new TreeMap<>(), false).threshold())
        .isEqualTo(Position.of(90));
    Survey survey =
        Survey.of(steady(), EPOCH, heard(Map.of(A, at90, B, at100)), new TreeMap<>(), false);
    assertThat(survey.threshold()).isNull();
    assertThat(survey.ofLastMaster()).isEqualTo(new Condition.Wiped(Position.of(90)));
  }

  @Test
  void theLagLimitKeepsThePositionOfAMasterThatHasLostAllData() {
    ReplicaSet set = steady().with(new LagLimit(9, Position.of(90)));
    var emptied =
        new ReplicaReport(
            WITHOUT_SYNC, ReplicaReport.State.MASTER, EPOCH, Position.ZERO, true, null, null);

    assertThat(SetChanges.recorded(set, heard(Map.of(A, emptied)))).isNull();
    assertThat(SetChanges.recorded(set, heard(Map.of(A, master(1)))))
        .isEqualTo(set.with(new LagLimit(9, Position.of(100))));
  }

  @Test
  void aChangedLagLimitTakesNoPositionFromAMasterThatHasLostAllData() {
    var policy = new ReplicationPolicy(0, false, false, true, 5L);
    var emptied =
        new ReplicaReport(
            policy, ReplicaReport.State.MASTER, EPOCH, Position.ZERO, true, null, null);

    assertThat(next(steady(), Map.of(A, emptied)).lagLimit()).isEqualTo(new LagLimit(5, null));
    assertThat(next(steady().with(new LagLimit(9, Position.of(90))), Map.of(A, emptied)).lagLimit())
        .isEqualTo(new LagLimit(5, Position.of(90)));
  }

  @Test
  void standbysAloneProveNothingWhileTheMasterIsUnprotected() {
    var follows = report(ReplicaReport.State.FOLLOWING, null);
    var unprotected =
        new ReplicaReport(
            WITHOUT_SYNC,
            ReplicaReport.State.MASTER,
            EPOCH,
            Position.of(100),
            false,
            ReplicaReport.Applied.UNPROTECTED,
            null);
    Map<Replica, ReplicaReport> reports = Map.of(A, unprotected, B, follows, C, follows);
    ReplicaSet lowered = next(steady(), reports);
    assertThat(lowered).isNotNull();
    assertThat(next(lowered, reports)).isNull();

    var answers =
        report(ReplicaReport.State.IDLE, new ReplicaReport.FinalAnswer(EPOCH, Position.of(100)));
    Survey survey =
        Survey.of(lowered, EPOCH, heard(Map.of(B, answers, C, answers)), new TreeMap<>(), false);
    assertThat(survey.threshold()).isNull();
    assertThat(next(lowered, Map.of(A, master(1), B, follows, C, follows))).isNull();
    assertThat(next(lowered, Map.of(A, master(2), B, follows, C, follows)).required()).isEqualTo(1);
  }

  @Test
  void aCrashedMasterThatKnowsOnlyALowerBoundDoesNotCompleteALaterQuorum() {
    Epoch second = new Epoch(2);
    var standbys = Map.of(B, answering(EPOCH, 150), C, answering(EPOCH, 120));
    var all = new TreeMap<>(standbys);
    all.put(A, answering(EPOCH, 100));
    var grant = new Succession.Grant(B, Position.of(150), false);
    var withoutB = heard(Map.of(A, answering(second, 100), C, answering(second, 120)));
    for (var reports : List.of(standbys, all)) {
      ReplicaSet set = SetChanges.granted(steady(), second, grant, heard(reports), true, Set.of());
      assertThat(Survey.of(set, second, withoutB, new TreeMap<>(), false).threshold()).isNull();
    }

    all.put(A, answering(EPOCH, 150));
    assertThat(SetChanges.granted(steady(), second, grant, heard(all), true, Set.of()).required())
        .isEqualTo(1);
  }

  @Test
  void aLastMasterThatHasLostWritesAboveItsMarkDoesNotCompleteALaterQuorum() {
    Epoch second = new Epoch(2);
    var withSync =
        new ReplicaReport(
            new ReplicationPolicy(1, false, true, true, null),
            ReplicaReport.State.IDLE,
            EPOCH,
            Position.of(150),
            false,
            null,
            new ReplicaReport.FinalAnswer(EPOCH, Position.of(150)));
    var reports = new TreeMap<>(Map.of(B, withSync, C, answering(EPOCH, 120)));
    var grant = new Succession.Grant(B, Position.of(150), false);
    assertThat(
            SetChanges.granted(steady(), second, grant, heard(reports), true, Set.of()).required())
        .as("a silent master has what it wrote")
        .isEqualTo(1);

    reports.put(A, answering(EPOCH, 100));
    ReplicaSet set = SetChanges.granted(steady(), second, grant, heard(reports), true, Set.of());

    var withoutB = heard(Map.of(A, answering(second, 100), C, answering(second, 120)));
    assertThat(Survey.of(set, second, withoutB, new TreeMap<>(), false).threshold()).isNull();
  }

  private static ReplicaReport answering(Epoch vacancy, long position) {
    return report(
        ReplicaReport.State.IDLE, new ReplicaReport.FinalAnswer(vacancy, Position.of(position)));
  }

  private static ReplicaSet steady() {
    return new ReplicaSet(
        1,
        EPOCH,
        A,
        Position.ZERO,
        true,
        new TreeSet<>(List.of(A, B, C)),
        1,
        new SyncAssignment(1, new TreeSet<>(List.of(B, C)), 1),
        List.of(new ReplicaSet.Branch(EPOCH, Position.ZERO)));
  }

  private static ReplicaSet grant(ReplicaSet before, int epoch, long start) {
    var grant = new Succession.Grant(A, Position.of(start), false);
    return SetChanges.granted(
        before, new Epoch(epoch), grant, heard(Map.of(A, master(1))), true, Set.of());
  }

  private static ReplicaSet next(ReplicaSet set, Map<Replica, ReplicaReport> reports) {
    return SetChanges.next(set, heard(reports), Set.of(), Set.of()).next();
  }

  private static HeardReplicas heard(Map<Replica, ReplicaReport> reports) {
    return new HeardReplicas(
        new TreeMap<>(reports), new TreeSet<>(), new TreeMap<>(), new TreeMap<>());
  }

  private static ReplicaReport master(long applied) {
    Position at = Position.of(100);
    return new ReplicaReport(
        WITHOUT_SYNC,
        ReplicaReport.State.MASTER,
        EPOCH,
        at,
        false,
        new ReplicaReport.Applied(applied, at),
        null);
  }

  private static ReplicaReport report(ReplicaReport.State state, ReplicaReport.FinalAnswer answer) {
    return new ReplicaReport(WITHOUT_SYNC, state, EPOCH, Position.of(100), false, null, answer);
  }

  private static Replica replica(String id, String name) {
    return new Replica(Cast.node(id), new NodeName(name));
  }
}
