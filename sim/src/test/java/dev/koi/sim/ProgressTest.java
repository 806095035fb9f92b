package dev.koi.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.lease.Profile;
import dev.koi.core.problem.ProblemKind;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Faults that last or repeat (SAFETY L1 to L5). */
class ProgressTest {

  private ReplicaCluster cluster;
  private Stage stage;
  private SimNode master;
  private SimNode standby;

  @Test
  void theFirstSeedsViolateNothing() {
    for (long seed = 1; seed <= 3; seed++) {
      World.Outcome outcome =
          World.of(seed, Shape.Scenario.PROGRESS, null, null).run(ofSeconds(70));
      assertThat(outcome.violations()).as("seed %d", seed).isEmpty();
      assertThat(outcome.tally().staged).isPositive();
    }
  }

  @Test
  @Tag("slow")
  void furtherSeedsViolateNothing() {
    for (long seed = 4; seed <= 40; seed++) {
      World.Outcome outcome = World.of(seed, Shape.Scenario.PROGRESS, null, null).run(ofMinutes(3));
      assertThat(outcome.violations()).as("seed %d", seed).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true"})
  void writesGoOnWhileTheLeadingStandbyIsCutFromTheMaster(boolean there, boolean back) {
    start(FeatureLevel.SUPPORTED);
    long elections = cluster.scene.tally().elections;
    stage.cut(
        (there ? stage.bit(master.index(), standby.index()) : 0)
            | (back ? stage.bit(standby.index(), master.index()) : 0));
    cluster.pass(ofSeconds(5));

    assertThat(writesWithin(ofSeconds(1))).isTrue();
    assertThat(cluster.scene.tally().elections).isEqualTo(elections);
    assertThat(status().groups().getFirst().master()).isEqualTo(master.name());
    assertThat(status().verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(status().problems()).anyMatch(each -> each.is(ProblemKind.PATH_BROKEN));
    cluster.heal();
    cluster.await("the verdict is OK", () -> status().verdict() == Verdict.OK);
  }

  @Test
  void aDaemonThatRestartsBehindABrokenPathIsHeardAgain() {
    start(FeatureLevel.SUPPORTED);
    SimNode witness = cluster.node("c");
    stage.cut(stage.bit(2, standby.index()) | stage.bit(standby.index(), 2));
    cluster.pass(ofSeconds(2));
    witness.crash();
    stage.start(witness);
    cluster.pass(ofSeconds(5));

    assertThat(status().problems()).allMatch(each -> each.is(ProblemKind.PATH_BROKEN)).isNotEmpty();
  }

  @Test
  void nothingIsRelayedBeforeTheUpgradeIsFinalized() {
    start(FeatureLevel.RELAYS - 1);
    stage.cut(stage.bit(0, 1) | stage.bit(1, 0));
    cluster.pass(ofSeconds(5));

    assertThat(status().problems()).anyMatch(each -> each.is(ProblemKind.NODE_NOT_HEARD));
  }

  @Test
  void aMasterWhoseWritesWaitForStandbysThatItCannotReachIsReplaced() {
    var blocking = new Shape.Replication(1, true, true, false);
    cluster =
        new ReplicaCluster(
            ReplicaShape.of(3, 5, blocking, Set.of(), new Chance(1)), FeatureLevel.SUPPORTED);
    stage = cluster.stage;
    master = cluster.node(cluster.master());
    int cuts = 0;
    for (int data = 0; data < 3; data++) {
      cuts |= stage.bit(data, master.index()) | stage.bit(master.index(), data);
    }
    stage.cut(cuts & stage.around(master.index()));
    cluster.pass(ofSeconds(15));

    assertThat(writesWithin(ofSeconds(1))).isTrue();
    assertThat(cluster.master()).isNotEqualTo(master.name());
  }

  @Test
  void theGroupMovesToTheNodeThatReachesBothOthersIfWritesNeedTwoStandbys() {
    var two = new Shape.Replication(2, true, true, false);
    cluster = new ReplicaCluster(3, two);
    int old = cluster.node(cluster.master()).index();
    cluster.stage.cut(cluster.stage.bit(old, (old + 1) % 3));
    cluster.pass(ofSeconds(15));

    assertThat(writesWithin(ofSeconds(1))).isTrue();
    assertThat(cluster.node(cluster.master()).index()).isEqualTo((old + 2) % 3);
  }

  @Test
  void theFifthSuspensionMovesTheGroupAndItDoesNotReturnSoon() {
    start(FeatureLevel.SUPPORTED);
    flap(stage.around(master.index()), 4);
    assertThat(stage.master()).isEqualTo(master);
    flap(stage.around(master.index()), 1);
    assertThat(stage.master()).isEqualTo(standby);
    assertThat(status().verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(unsteady()).containsExactly(master.name());

    cluster.heal();
    flap(stage.around(standby.index()), 6);
    assertThat(stage.master()).isEqualTo(standby);
    cluster.pass(ofSeconds(75));
    assertThat(status().verdict()).isEqualTo(Verdict.OK);
  }

  @Test
  void theGroupStaysIfAllWereDisturbed() {
    start(FeatureLevel.SUPPORTED);
    flap(stage.around(0) | stage.around(1), 6);
    assertThat(unsteady()).containsExactly(master.name());
    cluster.pass(ofSeconds(70));

    assertThat(stage.master()).isEqualTo(master);
    assertThat(cluster.scene.oracle().moves()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {FeatureLevel.UNSTEADY_MASTERS - 1, FeatureLevel.UNSTEADY_MASTERS})
  void checksRunBetweenSuspensionsAlsoWhereTheMasterIsNotReplaced(int level) {
    start(level);
    int cuts =
        stage.around(master.index()) | (level == FeatureLevel.SUPPORTED ? stage.around(2) : 0);
    for (int i = 0; i < 10; i++) {
      flap(cuts, 1);
      assertThat(stage.master()).isEqualTo(master);
      assertThat(master.scripts().services())
          .allMatch(each -> each.uncheckedFor() < ofSeconds(12).toNanos());
    }
  }

  @Test
  void aLostStandbyIsReleasedAlthoughTheMasterKeepsBeingSuspended() {
    List<Shape.Service> services = List.of(SuspensionShape.replicated(Shape.Suspendable.DATABASE));
    start(SuspensionShape.of(2, Profile.NORMAL, services, new Chance(1)), FeatureLevel.SUPPORTED);
    stage.order(master, Command.MEMBER_TRANSFER, "c");
    cluster.pass(ofSeconds(1));
    int path = stage.bit(0, 1) | stage.bit(1, 0);
    for (int i = 0; i < 7; i++) {
      stage.cut(path | stage.around(master.index()));
      cluster.pass(ofMillis(1_200));
      stage.cut(path);
      cluster.pass(ofMillis(1_800));
      cluster.replica(standby.name()).backsOff = true;
    }

    assertThat(writesWithin(ofSeconds(1))).isTrue();
  }

  private void start(int level) {
    List<Shape.Service> services =
        List.of(SuspensionShape.replicated(Shape.Suspendable.DATABASE), SuspensionShape.POOLER);
    start(SuspensionShape.of(2, Profile.NORMAL, services, new Chance(1)), level);
  }

  /** The standby leads. */
  private void start(Shape shape, int level) {
    cluster = new ReplicaCluster(shape, level);
    stage = cluster.stage;
    master = cluster.node(cluster.master());
    standby = stage.nodes().get(1 - master.index());
    stage.order(standby, Command.MEMBER_TRANSFER, standby.name());
    cluster.await("the standby leads", () -> stage.leader() == standby);
    cluster.pass(ofMillis(500));
  }

  private void flap(int cuts, int times) {
    for (int i = 0; i < times; i++) {
      stage.cut(cuts);
      cluster.pass(ofMillis(1_200));
      stage.cut(Stage.WHOLE);
      cluster.pass(ofMillis(2_800));
    }
  }

  private boolean writesWithin(Duration time) {
    int before = cluster.data.acknowledged();
    cluster.pass(time);
    return cluster.data.acknowledged() > before;
  }

  private List<String> unsteady() {
    return status().problems().stream()
        .filter(each -> each.is(ProblemKind.MASTER_UNSTEADY))
        .map(StatusView.Problem::node)
        .toList();
  }

  private StatusView status() {
    List<String> lines = new ArrayList<>();
    standby.clients = (_, line) -> lines.add(line);
    stage.ask(standby, Request.of(Command.STATUS));
    cluster.await("the answer", () -> !lines.isEmpty());
    return GroupCluster.read(lines.getFirst()).status();
  }
}
