package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.config.doctor.Diagnosis;
import dev.koi.core.name.Tiebreak;
import dev.koi.node.base.Settings;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.DoctorReport;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** The verdict is OK only if the electors keep their quorum without the master's machine. */
class SpareElectorTest {

  private static final String WITNESS = "koi join TOKEN --witness";

  @Test
  void twoVotersAreDegradedInStatusAndDoctor() {
    Distance far = Distance.pair(1);
    assertEverywhere(far, Verdict.DEGRADED, "Both voters are needed", WITNESS);
    DoctorReport report = Diagnosis.of(status(far, far.master()), Map.of(), Map.of());
    assertThat(report.findings()).anyMatch(finding -> finding.next().contains(WITNESS));
  }

  @Test
  void twoVotersAreDegradedWhileANodeThatDoesNotVoteIsMaster() {
    Distance far = Distance.withStore(1, 3, 2, true);
    order(far, Command.PROMOTE, "c");
    assertEverywhere(far, Verdict.DEGRADED, "Both voters are needed", WITNESS);
  }

  @Test
  void theOnlyElectorOfTwoRunnersIsDegradedWhicheverIsMaster() {
    Distance far = Distance.withStore(1, 2, 1, true);
    order(far, Command.PROMOTE, "a");
    assertEverywhere(far, Verdict.DEGRADED, "No failover of default is possible", WITNESS);
    order(far, Command.STOP, "b");
    assertEverywhere(far, Verdict.DEGRADED, "koi start b");
    order(far, Command.START, "b");
    order(far, Command.PROMOTE, "b");
    assertEverywhere(far, Verdict.DEGRADED, "The quorum needs a");
    far.cut(far.master(), true);
    far.pass(Duration.ofSeconds(5));
    assertThat(far.master().name()).isEqualTo("a");
  }

  @Test
  void aLearnerDoesNotCountUntilItVotes() {
    Distance far = new Distance(1, true);
    order(far, Command.MEMBER_REMOVE, "c");
    order(far, Command.MEMBER_ADD, "c");
    assertEverywhere(far, Verdict.DEGRADED, "Both voters are needed", "koi member promote c");
    order(far, Command.MEMBER_PROMOTE, "c");
    assertEverywhere(far, Verdict.OK);
  }

  @Test
  void withoutAStoreTheQuorumMustBeLessThanTheNumberOfElectors() {
    assertEverywhere(bully(2, 2), Verdict.DEGRADED, "Both electors are needed", "`runner false`");
    assertEverywhere(bully(3, 3), Verdict.DEGRADED, "No failover", "set cluster.quorum to 2");
    assertEverywhere(bully(3, 2), Verdict.OK);
    assertEverywhere(bully(2, 1), Verdict.DEGRADED, "two masters are possible");
  }

  @Test
  void withEtcdOneMoreElectorIsEnough() {
    Distance one = new EtcdCluster(2, 1, UnaryOperator.identity()).world;
    order(one, Command.PROMOTE, "a");
    assertEverywhere(one, Verdict.DEGRADED, "No failover", "add a second elector");
    assertEverywhere(new EtcdCluster(2, 2, UnaryOperator.identity()).world, Verdict.OK);
  }

  @Test
  void aSingleNodeWithAStoreIsOk() {
    assertEverywhere(Distance.withStore(1, 1, 1, true), Verdict.OK);
  }

  private static Distance bully(int electors, int quorum) {
    var services = List.of(Distance.service("s", null, Distance.ALL));
    Site site = new Site(electors, electors, services, false, false, false, false, 0);
    return new Distance(1, site, null, settings -> withQuorum(settings, quorum));
  }

  private static Settings withQuorum(Settings s, int quorum) {
    Configuration c = s.configuration();
    Configuration.Cluster was = c.cluster();
    Configuration.Cluster cluster =
        new Configuration.Cluster(
            was.id(),
            quorum,
            was.password(),
            null,
            was.transport(),
            List.of(),
            50,
            null,
            Tiebreak.NONE,
            null);
    Configuration changed =
        new Configuration(c.node(), cluster, c.service(), c.time(), c.fence(), c.groups());
    return new Settings(
        changed, s.name(), s.keys(), s.transport(), s.boot(), s.machine(), s.version());
  }

  private static void order(Distance far, Command command, String node) {
    var response = Members.answer(far, Request.about(command, node), List.of(far.address(0)));
    assertThat(response.code()).as(response.message()).isZero();
    far.pass(Duration.ofSeconds(3));
  }

  private static void assertEverywhere(Distance far, Verdict verdict, String... texts) {
    for (SimNode node : far.nodes) {
      StatusView view = status(far, node);
      assertThat(view.verdict()).as("%s: %s", node.name(), view.problems()).isEqualTo(verdict);
      for (String text : texts) {
        assertThat(view.problems().toString()).contains(text);
      }
    }
  }

  private static StatusView status(Distance far, SimNode node) {
    Request request = Request.of(Command.STATUS);
    return requireNonNull(
        Members.answer(far, request, List.of(far.address(node.index()))).status());
  }
}
