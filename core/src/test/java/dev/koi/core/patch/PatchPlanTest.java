package dev.koi.core.patch;

import static dev.koi.core.name.Cast.DB;
import static dev.koi.core.name.Cast.node;
import static dev.koi.core.patch.PatchFixture.A;
import static dev.koi.core.patch.PatchFixture.B;
import static dev.koi.core.patch.PatchFixture.C;
import static dev.koi.core.patch.PatchFixture.updated;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.Specs;
import dev.koi.core.impact.ImpactQuestion;
import dev.koi.core.impact.ImpactQuestion.Occasion;
import dev.koi.core.message.Evidence;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.patch.Hindrance.Kind;
import dev.koi.core.patch.PatchPlan.Move;
import dev.koi.core.patch.PatchPlan.Node;
import dev.koi.core.patch.PatchReport.Role;
import dev.koi.core.patch.PatchSettings.Reboot;
import dev.koi.core.patch.PatchState.Drain;
import dev.koi.core.status.ProofStanding;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The order of a round, and what keeps it from beginning. */
class PatchPlanTest {

  private final PatchFixture cluster = new PatchFixture();

  private List<NodeName> order() {
    return cluster.plan(false).nodes().stream().map(Node::name).toList();
  }

  private PatchPlan planWithRoleOfC(Role role) {
    var ofC = new PatchReport(role, updated(false), Reboot.NEEDED, false, 1);
    var reports = Map.of(A, cluster.report, B, cluster.report, C, ofC);
    return PatchPlan.of(cluster.state, cluster.facts(), reports, false);
  }

  private void lacksProof(String reporter, Evidence.Kind kind, String subject) {
    Evidence evidence = Evidence.unprovable(kind, DB, subject, "refused");
    cluster.proofs.add(
        new ProofStanding(node(reporter), evidence, ProofStanding.State.FAILED, null, true));
  }

  @Test
  void aStandbyGoesBeforeAWitnessAndTheMasterGoesLast() {
    cluster.b.runner = false;
    assertThat(order()).containsExactly(C, B, A);
  }

  @Test
  void theMasterOfADatabaseGoesAfterTheMastersOfOtherGroups() {
    cluster.grant(DB, null);
    cluster.commit(new Change.Granted(DB, new Epoch(2), Specs.holder("a"), Specs.replicas(2, 1)));
    cluster.grant(new GroupName("web"), cluster.b);
    cluster.grant(new GroupName("mail"), cluster.b);
    assertThat(order()).containsExactly(C, B, A);
  }

  @Test
  void theStandbyThatWasPatchedLongestAgoGoesFirst() {
    cluster.state = cluster.state.withPatched(B, 2).withPatched(C, 1);
    assertThat(order()).containsExactly(C, B, A);
  }

  @Test
  void theNodeOfAFailedRoundGoesFirst() {
    cluster.state = cluster.state.withDrain(new Drain(node("c"), C, Drain.Stage.HOLDS));
    assertThat(order()).containsExactly(C, B, A);
  }

  @Test
  void onlyAContinuedRoundLeavesOutThePatchedNodes() {
    cluster.beginAtMaster(0);
    assertThat(cluster.plan(true).nodes()).extracting(Node::name).containsExactly(A);
    assertThat(order()).containsExactly(B, C, A);
  }

  @ParameterizedTest
  @CsvSource({"b, c", "c, b"})
  void aGroupMovesToANodeThatIsPatchedAlready(NodeName patched, NodeName pending) {
    assertThat(PatchPlan.turn(cluster.facts(), A, List.of(patched, A, pending)).moves())
        .containsExactly(new Move(DB, patched));
  }

  @Test
  void thePlanAsksWhatTheMoveAndTheRestartWouldLose() {
    assertThat(new Node(A, List.of(new Move(DB, B))).ofAll(cluster.facts()).questions())
        .containsExactlyInAnyOrder(
            new ImpactQuestion(A, DB, Occasion.MOVE),
            new ImpactQuestion(B, DB, Occasion.SUCCESSOR),
            new ImpactQuestion(A, DB, Occasion.RESTART));
  }

  @Test
  void aNodeWithoutClusterScriptsIsLeftOut() {
    PatchPlan plan = planWithRoleOfC(Role.LEFT_OUT);
    assertThat(plan.leftOut()).containsExactly(C);
    assertThat(plan.nodes()).extracting(Node::name).containsExactly(B, A);
    assertThat(plan.hindrance()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"NO_SYSTEMD, NO_SYSTEMD", "NO_SETTINGS, NO_SETTINGS"})
  void noRoundBeginsIfALaterNodeCannotBePatched(Role role, Kind kind) {
    assertThat(planWithRoleOfC(role).hindrance()).isEqualTo(kind.of(C));
  }

  @Test
  void noRoundBeginsWhileANodeOrOneOfItsGroupsIsInMaintenance() {
    cluster.commit(new Change.NodeMaintained(node("c"), true, ClusterSpec.NO_END));
    assertThat(cluster.plan(false).hindrance()).isEqualTo(Kind.MAINTENANCE.of(C));
    cluster.commit(new Change.GroupMaintained(DB, true, ClusterSpec.NO_END));
    assertThat(cluster.plan(false).hindrance()).isEqualTo(Kind.MAINTENANCE.of(B));
  }

  @Test
  void aSilentNodeKeepsARoundFromBeginningUntilItIsRemoved() {
    cluster.c.fallSilent();
    cluster.members.remove(C);
    assertThat(cluster.plan(false).hindrance()).isEqualTo(Kind.SILENT.of(C));
    cluster.replaced.add(node("c"));
    assertThat(cluster.plan(false).hindrance()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"a, STANDBY, c, standby", "a, POOLER, c, pooler", "c, SUCCESSOR, '', successor"})
  void aMissingProofCountsForTheNodeThatItIsAbout(
      String reporter, Evidence.Kind kind, String subject, String word) {
    lacksProof(reporter, kind, subject);
    assertThat(cluster.plan(false).hindrance().words())
        .isEqualTo("c lacks the proof " + word + " of db: refused");
  }

  @Test
  void aNewRoundForgetsWhenRemovedNodesWerePatched() {
    cluster.state = cluster.state.withPatched(B, 1).withPatched(new NodeName("gone"), 1);
    cluster.begin(0);
    assertThat(cluster.state.patched()).containsOnlyKeys("b");
  }
}
