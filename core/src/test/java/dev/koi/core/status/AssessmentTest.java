package dev.koi.core.status;

import static dev.koi.core.agreed.Specs.declared;
import static dev.koi.core.name.Cast.DB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.Proof;
import dev.koi.core.agreed.Specs;
import dev.koi.core.agreed.Wish;
import dev.koi.core.heard.NodeBuilder;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.message.Held;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.ReportBuilder;
import dev.koi.core.message.Seat;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.Risk;
import dev.koi.core.status.Assessment.Cause;
import dev.koi.core.status.Assessment.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** "Verdicts" in docs/reference/status.md. */
class AssessmentTest {

  private static final NodeId A = Cast.node("a");
  private static final NodeId B = Cast.node("b");
  private static final NodeId C = Cast.node("c");
  private static final NodeId D = Cast.node("d");
  private static final Epoch ONE = new Epoch(1);
  private static final Wish STOPPED = new Wish(true, 0);
  private static final Change MAINTENANCE = new Change.Maintained(true);
  private static final Change DB_MAINTENANCE = new Change.GroupMaintained(DB, true, 0);
  private static final Change MANUAL = new Change.Steered(DB, true, null);
  private static final Change RELEASED =
      new Change.Released(DB, ONE, Cast.run("a"), new Proof.Demoted(), 0);
  private static final Change FINALIZED = new Change.LevelRaised(FeatureLevel.DERIVED_VERDICT);
  private static final Cause FOLLOWER = new Cause.ViewUnconfirmed();

  @Test
  void theFirstVerdictThatAppliesCounts() {
    assertLevel(Level.NO_QUORUM, k -> k.with(MAINTENANCE).standbys(NodeBuilder::fallSilent));
    assertLevel(Level.NO_QUORUM, k -> k.founding = true);
    assertLevel(Level.MAINTENANCE, k -> k.with(MAINTENANCE).withoutMaster().c.fallSilent());
    assertLevel(Level.NO_MASTER, k -> k.withoutMaster().c.fallSilent());
    assertLevel(Level.DEGRADED, k -> k.with(DB_MAINTENANCE).c.fallSilent());
    assertLevel(Level.MAINTENANCE, k -> k.with(DB_MAINTENANCE).withoutMaster());
    assertLevel(Level.MAINTENANCE, k -> k.with(new Change.NodeMaintained(C, true, 0)));
    assertOk(_ -> {});
  }

  @Test
  void everyGroupNeedsAMasterUnlessAnAdministratorArrangedOtherwise() {
    GroupName web = new GroupName("web");
    assertLevel(Level.NO_MASTER, k -> k.with(new Change.GroupDeclared(web, Specs.ANY_RUNNER)));
    assertLevel(Level.NO_MASTER, k -> k.with(RELEASED, declared(Specs.ANY_RUNNER.asRemoved())));
    assertOk(k -> k.with(new Change.GroupDeclared(web, Specs.PACKAGE)));
    assertOk(k -> k.with(MANUAL, RELEASED).withoutMaster());
    assertOk(k -> k.with(MANUAL));
    assertDegraded(k -> k.with(MANUAL).withoutMaster(), new Cause.NotReleased(DB, A));
  }

  @Test
  void aViewWithoutTheLeaderIsNeverOk() {
    assertDegraded(k -> k.seenByFollower().hasLeader = false, new Cause.NoLeader());
    assertDegraded(ObservedCluster::seenByFollower, FOLLOWER);
  }

  @Test
  void aSilentNodeCountsUnlessItIsReplacedOrInMaintenanceAndNoElector() {
    Cause missing = new Cause.ElectorsMissing(2, 3);
    assertDegraded(k -> k.c.fallSilent(), missing, new Cause.NodeUnavailable(C));
    assertDegraded(k -> k.with(new Change.NodeMaintained(C, true, 0)).c.fallSilent(), missing);
    assertDegraded(k -> k.runner(NodeBuilder::fallSilent), new Cause.NodeUnavailable(D));
    assertOk(k -> k.runner(NodeBuilder::fallSilent).replaced.add(D));
    assertLevel(
        Level.MAINTENANCE,
        k -> k.runner(NodeBuilder::fallSilent).with(new Change.NodeMaintained(D, true, 0)));
  }

  @Test
  void aNodeThatHasJustStartedIsUnavailable() {
    assertDegraded(k -> k.c.reported = false, new Cause.NodeUnavailable(C));
    assertDegraded(k -> k.c.mute = Duration.ofSeconds(1), new Cause.NodeUnavailable(C));
    assertOk(k -> k.runner(d -> d.mute = Duration.ofSeconds(1)));
  }

  @Test
  void aGroupInTroubleMakesItsNodeUnavailableExceptInMaintenance() {
    List<Consumer<ReportBuilder>> troubles =
        List.of(
            report -> report.state = NodeState.FAILED,
            report -> report.cleaning = true,
            report -> report.stray = true,
            report -> report.holds(Held.Phase.UNCONFIRMED),
            report -> report.hasProblem(ServiceProblem.Impact.DEGRADED));
    for (Consumer<ReportBuilder> trouble : troubles) {
      assertDegraded(k -> trouble.accept(k.c.group(DB)), new Cause.NodeUnavailable(C));
      assertLevel(Level.MAINTENANCE, k -> trouble.accept(k.with(DB_MAINTENANCE).c.group(DB)));
      assertOk(k -> trouble.accept(k.c.group(new GroupName("undeclared"))));
    }
    assertOk(k -> k.c.group(DB).hasProblem(ServiceProblem.Impact.NOTICE));
  }

  @Test
  void theQuorumMustSurviveTheLossOfTheMaster() {
    Cause needsMaster = new Cause.QuorumNeedsMaster(DB);
    assertDegraded(k -> k.keepOnly(k.a, k.b), new Cause.TwoElectors(), needsMaster);
    assertDegraded(k -> k.standbys(node -> node.elector = false), needsMaster);
    assertDegraded(k -> k.needsAllElectors = true, needsMaster);
    assertOk(k -> k.keepOnly(k.a));
    assertOk(k -> k.standbys(node -> node.runner = false));
    assertOk(k -> k.runner(_ -> {}).standbys(node -> node.runner = false).a.elector = false);
  }

  @Test
  void oneStandbyThatCouldTakeOverIsEnough() {
    Fitness unready = new Fitness.NotReady("Slave");
    assertOk(k -> k.b.group(DB).ready = false);
    assertOk(k -> k.c.group(DB).ready = false);
    assertDegraded(k -> k.standbys(node -> node.group(DB).ready = false), noStandby(DB, unready));
  }

  @Test
  void whatOnlyThePredictionFindsIsANoticeUntilTheUpgradeIsFinalized() {
    Change[] drains = {new Change.Drained(B, true), new Change.Drained(C, true)};
    assertNew(k -> k.with(drains), noStandby(DB, new Fitness.Drained()));
    assertNew(
        k -> k.with(new Change.GroupWished(DB, B, STOPPED), new Change.GroupWished(DB, C, STOPPED)),
        noStandby(DB, new Fitness.Stopped(false)));
    assertNew(
        k -> k.runner(_ -> {}).standbys(node -> node.runner = false).a.elector = false,
        new Cause.QuorumNeedsNode(B),
        new Cause.QuorumNeedsNode(C));
    assertNew(
        k -> k.c.group(DB).resting = true,
        new Cause.GrantBlocked(DB, new ElectorReason.Obstacle.PromotedElsewhere(C)));
  }

  @Test
  void whatTheUserChoseStaysOkAfterTheUpgrade() {
    assertOk(k -> k.with(FINALIZED));
    assertOk(k -> k.with(FINALIZED, new Change.Drained(B, true)));
    assertOk(k -> k.with(FINALIZED).keepOnly(k.a));
    assertOk(k -> k.with(FINALIZED, declared(Specs.runners("a"))).standbys(n -> n.groups.clear()));
    assertOk(k -> {
      k.tiebreak = Tiebreak.MANUAL;
      k.with(FINALIZED).keepOnly(k.a, k.b);
    });
    assertLevel(
        Level.MAINTENANCE,
        k -> k.with(FINALIZED, new Change.Drained(B, true), new Change.NodeMaintained(C, true, 0)));
  }

  private static void assertNew(Consumer<ObservedCluster> change, Cause... causes) {
    assertOk(change);
    assertThat(assess(change).notices()).containsExactlyInAnyOrder(causes);
    Assessment finalized = assess(change.andThen(k -> k.with(FINALIZED)));
    assertThat(finalized.causes()).containsExactlyInAnyOrder(causes);
    assertThat(finalized.level()).isEqualTo(Level.DEGRADED);
  }

  @Test
  void drainedAndStoppedStandbysDoNotStopAnUpgrade() {
    Change[] excuses = {new Change.Drained(B, true), new Change.Wished(C, STOPPED)};
    assertOk(k -> k.with(excuses).standbys(node -> node.group(DB).ready = false));
    assertOk(k -> k.with(excuses).standbys(node -> node.groups.clear()));
    assertLevel(Level.MAINTENANCE, k -> k.with(excuses[0], new Change.NodeMaintained(C, true, 0)));
  }

  @Test
  void aGroupWithoutAnyStandbyMustBeMeantForOneNode() {
    Consumer<NodeBuilder> lacksDb = node -> node.groups.clear();
    assertDegraded(k -> k.standbys(lacksDb), new Cause.OnlyOnMaster(DB, A));
    assertDegraded(k -> k.standbys(lacksDb).seenByFollower(), FOLLOWER);
    assertOk(k -> k.standbys(lacksDb).standbys(node -> node.supportedLevel = FeatureLevel.INITIAL));
    assertOk(k -> k.standbys(lacksDb).with(declared(Specs.runners("a"))));
    assertOk(k ->
        k.standbys(lacksDb)
            .with(declared(Specs.PACKAGE), new Change.GroupWished(DB, A, Wish.NONE)));
    assertDegraded(
        k -> k.standbys(lacksDb).with(declared(Specs.runners("a", "b", "x"))).b.runner = false,
        new Cause.RunnersAbsent(DB, List.of(new NodeName("b"), new NodeName("x"))));
  }

  @Test
  void faultsThatEndangerAFailoverAreNamed() {
    Safeguards late = new Safeguards(true, null, true);
    assertDegraded(k -> k.faulty.add(B), new Cause.NodeFault(B));
    assertDegraded(k -> k.c.group(DB).services = List.of(), new Cause.ServicesDiffer(DB, C));
    assertDegraded(
        k -> k.with(new Change.Unconfirmed(DB, ONE, Cast.run("a"))),
        new Cause.DemotionUnconfirmed(DB));
    assertOk(k -> k.nodes.forEach(node -> node.guards = late));
    assertDegraded(
        k ->
            k.nodes.forEach(node -> {
              node.guards = late;
              node.reportAge = Duration.ofSeconds(251);
            }),
        new Cause.AllGuardsLate());
    assertOk(k -> k.standbys(node -> node.guards = late));
    assertDegraded(
        k -> {
          k.a.seat = new Seat(new UUID(0, 1), new UUID(0, 9), true);
          k.c.seat = Seat.ofEtcd(new UUID(0, 3), new UUID(0, 8), 4);
        },
        new Cause.GrantBlocked(DB, new ElectorReason.Obstacle.OtherBackend(C)));
  }

  @Test
  void aReplicaMustFollowUnlessItWasStoppedOrIsInMaintenance() {
    assertLevel(Level.OK, k -> replicated(k, ReplicaReport.State.FOLLOWING));
    Consumer<ObservedCluster> broken = k -> replicated(k, ReplicaReport.State.FOLLOW_FAILED);
    assertThat(assess(broken).causes())
        .singleElement()
        .isInstanceOfSatisfying(
            Cause.ReplicationRisk.class,
            cause ->
                assertThat(((Risk.StandbyUnusable) cause.risk()).node().text()).isEqualTo("c"));
    assertOk(broken.andThen(k -> k.with(new Change.GroupWished(DB, C, STOPPED))));
    assertLevel(
        Level.MAINTENANCE, broken.andThen(k -> k.with(new Change.NodeMaintained(C, true, 0))));
    assertThat(assess(broken.andThen(k -> k.with(new Change.Wished(B, STOPPED)))).causes())
        .hasAtLeastOneElementOfType(Cause.ReplicationRisk.class);
  }

  private static void replicated(ObservedCluster k, ReplicaReport.State ofC) {
    k.agreed =
        Specs.agreed(
            declared(Specs.ANY_RUNNER),
            new Change.Granted(DB, ONE, Specs.holder("a"), Specs.replicas(1, 1)));
    k.a.group(DB).replicates(ReplicaReport.State.MASTER, 5);
    k.b.group(DB).replicates(ReplicaReport.State.FOLLOWING, 5);
    k.c.group(DB).replicates(ofC, 5);
  }

  private static Cause noStandby(GroupName group, Fitness ofBoth) {
    return new Cause.NoStandby(group, new TreeMap<>(Map.of(B, ofBoth, C, ofBoth)));
  }

  private static Assessment assess(Consumer<ObservedCluster> change) {
    ObservedCluster cluster = new ObservedCluster(DB);
    change.accept(cluster);
    return cluster.assess();
  }

  private static void assertLevel(Level level, Consumer<ObservedCluster> change) {
    Assessment assessment = assess(change);
    assertThat(assessment.level()).as("with %s", assessment.causes()).isEqualTo(level);
  }

  private static void assertOk(Consumer<ObservedCluster> change) {
    assertLevel(Level.OK, change);
  }

  private static void assertDegraded(Consumer<ObservedCluster> change, Cause... causes) {
    Assessment assessment = assess(change);
    assertThat(assessment.causes()).containsExactly(causes);
    assertThat(assessment.level()).isEqualTo(Level.DEGRADED);
  }
}
