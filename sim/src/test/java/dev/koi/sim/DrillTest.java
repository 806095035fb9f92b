package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.drill.Drill;
import dev.koi.core.lease.Timing;
import dev.koi.core.rollout.DefinitionLog;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.Rollout;
import dev.koi.core.rollout.RolloutOptions;
import dev.koi.core.service.DrillFault;
import dev.koi.node.port.Event;
import dev.koi.wire.api.Bundle;
import dev.koi.wire.api.ChangeAnswer;
import dev.koi.wire.api.ChangeRequest;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.FailoversView;
import dev.koi.wire.api.ProofView;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import dev.koi.wire.state.DelayCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Drills of a replicated service under writing clients, with whole daemons. */
class DrillTest {

  private RolloutOptions options = RolloutOptions.of(false, false, 300, 20_000);
  private ReplicaCluster cluster;
  private RolloutClient client;
  private SimProbes probes;
  private String home;
  private List<String> standbys;
  private long serial;

  private void begin(int dataNodes) {
    begin(dataNodes, false);
  }

  private void begin(int dataNodes, boolean blocks) {
    cluster = new ReplicaCluster(dataNodes, new Shape.Replication(1, blocks, true, false));
    client = new RolloutClient(cluster.stage, new Chance(1));
    probes = cluster.installRollouts(client);
    home = cluster.master();
    standbys =
        cluster.data.replicas().stream()
            .map(SimReplica::name)
            .filter(name -> !name.equals(home))
            .toList();
  }

  private <T> T answer(Consumer<Consumer<T>> question) {
    List<T> answers = new ArrayList<>();
    question.accept(answers::add);
    cluster.await("the leader answers", () -> !answers.isEmpty());
    return answers.getFirst();
  }

  private Response ask(Request request) {
    return answer(then -> client.ask(request, then));
  }

  private ChangeRequest request(DrillFault fault, Drill.Schedule schedule) {
    Operation drill = Operation.ofDrill(null, null, Drill.asked(fault, Drill.Scope.ALL, schedule));
    return new ChangeRequest(
        ChangeRequest.Intent.COMMIT,
        ++serial,
        0,
        -1,
        "",
        0,
        0,
        null,
        "",
        drill,
        options,
        ChangeRequest.ANY);
  }

  private void start(DrillFault fault) {
    ChangeAnswer started = answer(then -> client.change(request(fault, null), Bundle.EMPTY, then));
    assertThat(started.state()).isEqualTo(ChangeAnswer.State.STARTED);
  }

  private String refusal(DrillFault fault) {
    String argument = DefinitionJson.write(ChangeRequest.class, request(fault, null));
    Response response =
        ask(Request.of(Command.DEFINITION_CHANGE).with(argument, Duration.ofSeconds(2)));
    assertThat(response.refusal()).isNotNull();
    return response.message();
  }

  private DefinitionLog log() {
    return answer(client::readLog);
  }

  private Rollout end() {
    for (int look = 0; look < 400 && log().isRollingOut(); look++) {
      cluster.pass(Duration.ofMillis(500));
    }
    assertThat(log().isRollingOut()).as("%s", log()).isFalse();
    return log().rollout();
  }

  private Rollout drill(DrillFault fault) {
    start(fault);
    return end();
  }

  private StatusView status() {
    return ask(Request.of(Command.STATUS)).status();
  }

  private List<ProofView> proofs() {
    return Objects.requireNonNullElse(status().groups().getFirst().proofs(), List.of());
  }

  private void assertAllProven(Rollout rollout) {
    assertThat(rollout.phase()).as(rollout.failure()).isEqualTo(Rollout.Phase.DONE);
    assertThat(cluster.master()).isEqualTo(home);
    assertThat(proofs())
        .hasSize(standbys.size() + 1)
        .allMatch(proof -> proof.state().equals("proven") && proof.writes() > 0)
        .allMatch(proof -> proof.millis() > 0 && proof.text().endsWith(", nothing lost"));
  }

  private void assertFound(String node, String step, String cause) {
    Rollout rollout = drill(DrillFault.MOVE);
    assertThat(rollout.phase()).isEqualTo(Rollout.Phase.FAILED);
    assertThat(rollout.failure())
        .contains("failed on " + node, cause)
        .endsWith("the master is " + home);
    assertThat(cluster.master()).isEqualTo(home);
    assertThat(proofs())
        .filteredOn(ProofView::hasFailed)
        .singleElement()
        .matches(
            proof -> proof.node().equals(node) && proof.step().equals(step), node + " " + step);
    assertThat(status().verdict()).isEqualTo(Verdict.DEGRADED);
  }

  /** Prepares one of the {@link ProblemScenarios}. */
  Function<Request, Response> withFailedDrill() {
    begin(3);
    probes.unreachable.add(standbys.getFirst());
    drill(DrillFault.MOVE);
    return this::ask;
  }

  @Test
  void eachStandbyBecomesMasterAndTheGroupReturns() {
    begin(3);
    assertAllProven(drill(DrillFault.MOVE));
    assertThat(status().verdict()).isEqualTo(Verdict.OK);
    assertThat(probes.running()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"DAEMON, 3", "SILENCE, 3", "DAEMON, 2", "SILENCE, 2"})
  @Tag("long")
  void aFaultEndsByItself(DrillFault fault, int dataNodes) {
    begin(dataNodes);
    assertAllProven(drill(fault));
    assertThat(probes.crashes > 0).isEqualTo(fault == DrillFault.DAEMON);
    if (fault == DrillFault.SILENCE) {
      // The master serves until its demotion ends, which is at the hard deadline at the latest.
      Timing timing = Stage.lease(cluster.node(home));
      long lease = timing.electorWait().minus(timing.hard()).toMillis();
      assertThat(failovers()).anyMatch(each -> each.isRehearsed() && !each.planned());
      assertThat(proofs())
          .anyMatch(proof -> proof.fault().equals("silence") && proof.millis() > lease);
    }
  }

  @Test
  @Tag("long")
  void aRehearsedSilenceIsNoEvidenceAgainstTheTimeOuts() throws IOException {
    begin(2);
    assertAllProven(drill(DrillFault.SILENCE));
    cluster.pass(Duration.ofSeconds(3));
    Duration soft = Stage.lease(cluster.node(home)).soft();
    cluster.stage.nodes().forEach(node -> node.tell(new Event.Stop("SIGTERM"))); // which saves them
    cluster.pass(Duration.ofSeconds(1));
    for (SimNode node : cluster.stage.nodes()) {
      assertThat(DelayCodec.decode(node.delays().read()).longest())
          .isNotEmpty()
          .allMatch(delay -> delay.took().compareTo(soft) < 0);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"DAEMON", "SILENCE"})
  @Tag("long")
  void theListOfFailoversNamesTheDrill(DrillFault fault) {
    begin(2);
    assertAllProven(drill(fault));
    FailoversView.Failover rehearsed = failovers().get(1);
    assertThat(rehearsed).matches(FailoversView.Failover::isRehearsed);
    assertThat(rehearsed.why()).contains("koi drill default --fault " + fault.word());
    cluster.node(home).crash();
    cluster.pass(Duration.ofSeconds(10));
    cluster.heal();
    assertThat(failovers().getFirst()).matches(real -> !real.planned() && !real.isRehearsed());
  }

  private List<FailoversView.Failover> failovers() {
    return ask(Request.of(Command.FAILOVERS)).failovers().failovers().stream()
        .sorted(Comparator.comparing(FailoversView.Failover::epoch).reversed())
        .toList();
  }

  @Test
  @Tag("long")
  void theTimeOfTheFaultDoesNotCountAsAWait() {
    begin(2);
    options = RolloutOptions.of(false, false, 300, 3_000);
    assertAllProven(drill(DrillFault.SILENCE));
  }

  @Test
  @Tag("long")
  void aStandbyThatCannotBeReachedIsFoundWithoutAMoveAndIsCheckedAgain() {
    begin(3);
    String first = standbys.getFirst();
    probes.unreachable.add(first);
    long epoch = status().groups().getFirst().epoch();
    assertFound(first, "reach", "a firewall");
    assertThat(status().groups().getFirst().epoch()).isEqualTo(epoch);
    cluster.pass(Duration.ofSeconds(35));
    assertThat(status().verdict()).isEqualTo(Verdict.DEGRADED);
    probes.unreachable.clear();
    cluster.pass(Duration.ofSeconds(35));
    assertThat(status().verdict()).isEqualTo(Verdict.OK);
  }

  @Test
  @Tag("long")
  void aMasterThatClientsCannotUseGivesTheGroupBackUntilADrillPasses() {
    begin(3);
    probes.unusable.add(standbys.getLast());
    assertFound(standbys.getLast(), "use", "a firewall");
    probes.unusable.clear();
    cluster.heal();
    cluster.pass(Duration.ofSeconds(5));
    assertAllProven(drill(DrillFault.MOVE));
    assertThat(status().verdict()).isEqualTo(Verdict.OK);
  }

  @Test
  @Tag("long")
  void aPromotionThatFailsIsFound() {
    begin(3);
    cluster.replica(standbys.getFirst()).promoteFails = true;
    assertFound(standbys.getFirst(), "promote", "promote");
  }

  @Test
  @Tag("long")
  void aLostTestWriteIsFound() {
    begin(3);
    probes.forgetful.add(standbys.getFirst());
    assertFound(standbys.getFirst(), "count", "1 of ");
  }

  @Test
  @Tag("long")
  void aCancelledDrillReturnsTheGroupAndBlamesNobody() {
    begin(3);
    start(DrillFault.MOVE);
    cluster.await("the group has moved", () -> standbys.contains(cluster.master()));
    ask(Request.of(Command.CANCEL));
    assertThat(end().failure()).startsWith("it was stopped").endsWith("the master is " + home);
    assertThat(proofs()).noneMatch(ProofView::hasFailed);
    assertThat(probes.running()).isZero();
  }

  @Test
  @Tag("long")
  void aDrillDoesNotUndoAnAdministratorsOrder() {
    begin(3);
    start(DrillFault.MOVE);
    cluster.await("the group has moved", () -> standbys.contains(cluster.master()));
    ask(Request.of(Command.DEMOTE));
    assertThat(end().failure()).contains("manual mode");
    assertThat(cluster.master()).isEmpty();
  }

  @Test
  @Tag("long")
  void itIsRefusedWithoutAStandbyThatFollowsOrAFenceDevice() {
    begin(3);
    assertThat(refusal(DrillFault.FENCE)).contains("needs `class fence`");
    cluster.node(standbys.getFirst()).crash();
    cluster.pass(Duration.ofSeconds(1));
    assertThat(refusal(DrillFault.SILENCE)).containsAnyOf("not every standby", "quorum");
    assertThat(log().rollout()).isNull();
  }

  @Test
  @Tag("long")
  void aFaultThatWouldBlockWritesIsRefused() {
    begin(2, true);
    assertThat(refusal(DrillFault.DAEMON)).contains("its writes would wait");
    assertThat(refusal(DrillFault.SILENCE)).contains("its writes would wait");
    start(DrillFault.MOVE);
  }

  @Test
  @Tag("long")
  void aMasterWhoseProbeRefusesKeepsTheGroupAndIsNotBlamed() {
    begin(3);
    probes.refusing.add(standbys.getFirst());
    assertThat(drill(DrillFault.MOVE).failure()).contains("allows no failover", "lose rows");
    assertThat(cluster.master()).isEqualTo(standbys.getFirst());
    assertThat(proofs()).isNotEmpty().noneMatch(ProofView::hasFailed);
  }

  @Test
  @Tag("long")
  void aCancelledDrillMakesNoMoveBackThatWouldLoseData() {
    begin(3);
    String first = standbys.getFirst();
    start(DrillFault.MOVE);
    cluster.await("the group has moved", () -> first.equals(cluster.master()));
    probes.refusing.add(first);
    ask(Request.of(Command.CANCEL));
    assertThat(end().failure())
        .startsWith("it was stopped")
        .contains("stays on " + first, "lose rows");
    assertThat(cluster.master()).isEqualTo(first);
  }

  @Test
  @Tag("long")
  void aFailedDrillMakesNoMoveBackThatWouldLoseData() {
    begin(3);
    String first = standbys.getFirst();
    probes.forgetful.add(first);
    probes.refusing.add(first);
    assertThat(drill(DrillFault.MOVE).failure())
        .contains("failed on " + first, "stays on " + first, "lose rows");
    assertThat(cluster.master()).isEqualTo(first);
    assertThat(proofs()).anyMatch(ProofView::hasFailed);
  }

  @Test
  @Tag("long")
  void aFailureOutlastsADrillWithoutItsNodeAndEndsItsProof() {
    begin(3);
    String first = standbys.getFirst();
    assertAllProven(drill(DrillFault.MOVE));
    probes.unreachable.add(first);
    assertFound(first, "reach", "a firewall");
    ask(Request.about(Command.DRAIN, first));
    cluster.pass(Duration.ofSeconds(2));
    Rollout without = drill(DrillFault.MOVE);
    assertThat(without.phase()).as(without.failure()).isEqualTo(Rollout.Phase.DONE);
    assertThat(proofs()).anyMatch(proof -> proof.node().equals(first) && proof.hasFailed());
    probes.unreachable.clear();
    ask(Request.about(Command.UNDRAIN, first));
    cluster.pass(Duration.ofSeconds(35));
    assertThat(proofs()).isNotEmpty().noneMatch(proof -> proof.node().equals(first));
  }

  @Test
  @Tag("long")
  void aFailedStandbyForbidsTheRebootOfTheOthersWhoeverLeads() {
    begin(3);
    String first = standbys.getFirst();
    probes.unreachable.add(first);
    assertFound(first, "reach", "a firewall");
    String failed = first + " has failed a drill of default; see `koi status`.";
    for (String leader : List.of(home, standbys.getLast())) {
      ask(Request.about(Command.MEMBER_TRANSFER, leader));
      cluster.pass(Duration.ofSeconds(3));
      assertThat(status().leader()).isEqualTo(leader);
      assertThat(obstacles(home))
          .containsExactly("default may go to a node that has failed a drill.", failed);
      assertThat(obstacles(standbys.getLast())).containsExactly(failed);
      assertThat(obstacles(first)).isEmpty();
      assertThat(LossForecastTest.losses(ask(LossForecastTest.ALL)))
          .allMatch(loss -> loss.service().equals("stops") == loss.lost().equals(home));
    }
  }

  private List<String> obstacles(String node) {
    var view = Objects.requireNonNull(ask(LossForecastTest.kill(node)).simulate());
    return Objects.requireNonNull(view.reboot()).obstacles();
  }

  /** The oracle judges the masters and the acknowledged writes meanwhile. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  @Tag("slow")
  void aDrillEndsAlthoughANodeIsLost(int seed) {
    begin(3);
    Chance chance = new Chance(seed);
    start(List.of(DrillFault.MOVE, DrillFault.DAEMON, DrillFault.SILENCE).get(seed % 3));
    cluster.pass(Duration.ofNanos(chance.millis(100, 6_000)));
    chance.pick(cluster.stage.nodes()).crash();
    cluster.pass(Duration.ofNanos(chance.millis(100, 6_000)));
    cluster.heal();
    end();
    cluster.heal();
    cluster.write(10);
    assertThat(probes.running()).isZero();
  }
}
