package dev.koi.sim;

import static dev.koi.sim.GroupCluster.section;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.config.Loader;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.problem.ProblemKind;
import dev.koi.node.base.Settings;
import dev.koi.node.port.Event;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Clusters in which every master works and a failover would not. */
class VerdictEvidenceTest {

  @Test
  void aGroupThatOnlyItsMasterHasIsDegradedUnlessItsRunnersSaySo() {
    assertVerdict(onlyOnA(section("web")), Verdict.DEGRADED, "No standby can take over web");
    assertVerdict(onlyOnA(section("web", "runners a")), Verdict.OK, "");
  }

  @Test
  void aGroupWhoseOnlyListedStandbyIsNotThereIsDegraded() {
    GroupCluster cluster =
        new GroupCluster(
            4, true, _ -> section("web", "runners \"a, d\""), UnaryOperator.identity());
    cluster.move("web", "a");
    assertVerdict(cluster, Verdict.OK, "");
    cluster.node("d").tell(new Event.Stop("SIGTERM"));
    cluster.settle();
    assertVerdict(cluster, Verdict.DEGRADED, "No standby can take over web (d: not heard)");
    assertVerdict(new GroupCluster(section("web", "runners \"a, b, x\"")), Verdict.OK, "");
  }

  @Test
  void aDatabaseOnTheOnlyNodeIsOk() {
    var replication = new Shape.Replication(1, false, true, false);
    var cluster =
        new ReplicaCluster(
            ReplicaShape.of(1, 1, replication, Set.of(), new Chance(1)), FeatureLevel.SUPPORTED);
    cluster.pass(Duration.ofSeconds(30));
    List<Response> answers = new ArrayList<>();
    new RolloutClient(cluster.stage, new Chance(1)).ask(Request.of(Command.STATUS), answers::add);
    cluster.await("the leader answers", () -> !answers.isEmpty());
    StatusView view = requireNonNull(answers.getFirst().status());
    assertThat(view.verdict()).as("%s", view.problems()).isEqualTo(Verdict.OK);
    assertThat(view.problems()).anyMatch(each -> each.is(ProblemKind.WRITES_UNPROTECTED));
  }

  @Test
  void aWitnessAmongTheListedRunnersIsNoStandby() {
    GroupCluster cluster =
        new GroupCluster(
            3, true, _ -> section("web", "runners \"a, c\""), VerdictEvidenceTest::withWitnessC);
    assertVerdict(cluster, Verdict.DEGRADED, "No standby can take over web (c: not a runner)");
  }

  private static Settings withWitnessC(Settings s) {
    if (!s.name().text().equals("c")) {
      return s;
    }
    String text = "node { name c elector true } cluster { password \"simulated cluster\" }";
    var node = requireNonNull(Loader.parse("koi.conf", text).configuration()).node();
    Configuration c = s.configuration();
    var changed =
        new Configuration(node, c.cluster(), c.service(), c.time(), c.fence(), c.groups());
    return new Settings(
        changed, s.name(), s.keys(), s.transport(), s.boot(), s.machine(), s.version());
  }

  @Test
  void aFollowerThatTheLeaderDoesNotAnswerIsNotOk() {
    GroupCluster cluster = new GroupCluster("");
    cluster.order(Request.about(Command.MEMBER_TRANSFER, "b"));
    cluster.move("default", "b");
    cluster.settle();
    cluster.world.network.cut(0, 1, 0, true);
    cluster.settle();
    assertVerdict(cluster, Verdict.DEGRADED, "a: the direct path to b is broken");
    cluster.world.network.cut(0, 2, 0, true);
    cluster.settle();
    assertVerdict(cluster, Verdict.DEGRADED, "The leader, b, did not answer");
  }

  @Test
  void aStandbyThatMayBePromotedWithoutALeaseIsDegraded() {
    GroupCluster cluster = new GroupCluster("");
    ScriptFaults onC = ScriptFaults.on(cluster, "c");
    cluster.move("default", "a");
    cluster.order(Request.maintenance(true, null, null, Duration.ZERO));
    onC.hanging = "/status";
    cluster.send("a", Request.maintenance(false, null, null, Duration.ZERO));
    cluster.world.pass(Duration.ofSeconds(1));
    assertVerdict(cluster, Verdict.DEGRADED, "failover is blocked");
  }

  @Test
  void aRecallThatMakesNoProgressIsDegradedAlsoInManualMode() {
    GroupCluster cluster = new GroupCluster("");
    ScriptFaults onB = ScriptFaults.on(cluster, "b");
    cluster.move("default", "b");
    onB.hanging = "/demote";
    cluster.send("a", Request.of(Command.DEMOTE));
    cluster.world.pass(Duration.ofSeconds(1));
    assertVerdict(cluster, Verdict.DEGRADED, "b: It has not released default yet");
    onB.hanging = null;
    cluster.world.pass(Duration.ofSeconds(12));
    assertVerdict(cluster, Verdict.OK, "");
  }

  private static GroupCluster onlyOnA(String section) {
    return new GroupCluster(
        3, true, node -> node.equals("a") ? section : "", UnaryOperator.identity());
  }

  private static void assertVerdict(GroupCluster cluster, Verdict verdict, String problem) {
    StatusView view = requireNonNull(cluster.status());
    assertThat(view.verdict()).as("%s", view.problems()).isEqualTo(verdict);
    assertThat(String.join("\n", cluster.problems())).contains(problem);
  }
}
