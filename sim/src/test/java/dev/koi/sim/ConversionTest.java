package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.core.rollout.DefinitionLog;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.Rollout;
import dev.koi.core.rollout.RolloutOptions;
import dev.koi.core.rollout.Upgrade;
import dev.koi.wire.api.Bundle;
import dev.koi.wire.api.ChangeAnswer;
import dev.koi.wire.api.ChangeRequest;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A major upgrade by conversion, interrupted in each stage. The world checks at every promotion
 * that no acknowledged write is lost (SAFETY D12).
 */
class ConversionTest {

  private static final Bundle BUNDLE =
      new Bundle("0123456789abcdef0123456789abcdef", List.of("new"));

  private enum Fault {
    CANCEL,
    MASTER_CRASHES,
    MASTER_REBOOTS,
    MASTER_IS_CUT_OFF,
    LEADER_CRASHES,
    STANDBY_CRASHES,
    OPERATOR_ELECTS,
  }

  private static final class Upgrading {
    final ReplicaCluster cluster =
        new ReplicaCluster(3, new Shape.Replication(1, false, true, true, true));
    final RolloutClient client = new RolloutClient(cluster.stage, new Chance(1));
    final SimProbes probes =
        new SimProbes(cluster.scene, cluster.stage, cluster.data, new Chance(3));
    final SimNode master;

    Upgrading() {
      var files = new SimDefinition.Files(1, 0, false, SimDefinition.Flaw.NONE);
      Map<Bundle, SimDefinition> definitions =
          Map.of(
              Bundle.EMPTY,
              SimDefinition.initial(cluster.scene.shape()),
              BUNDLE,
              new SimDefinition(BUNDLE, new TreeMap<>(Map.of(GroupName.DEFAULT, files)), null));
      RolloutOrder order = new RolloutOrder(cluster.scene, cluster.stage);
      for (SimNode node : cluster.stage.nodes()) {
        SimCopy copy =
            new SimCopy(cluster.scene, node, definitions, order, new Chance(node.index()));
        node.installation().copy = copy;
        node.installation().probes = probes;
        cluster.replica(node.name()).program = () -> copy.files(GroupName.DEFAULT).scripts();
        node.crash();
      }
      cluster.heal();
      cluster.pass(Duration.ofSeconds(3));
      master = cluster.node(cluster.master());
    }

    <T> T answer(Consumer<Consumer<T>> question) {
      List<T> answers = new ArrayList<>();
      question.accept(answers::add);
      cluster.await("the leader answers", () -> !answers.isEmpty());
      return answers.getFirst();
    }

    ChangeAnswer begin() {
      Operation operation =
          Operation.ofUpgrade(null, null, Upgrade.asked("18", null).by(Upgrade.Way.CONVERSION));
      var request =
          new ChangeRequest(
              ChangeRequest.Intent.COMMIT,
              7,
              0,
              -1,
              BUNDLE.id(),
              1,
              0,
              null,
              "",
              operation,
              RolloutOptions.DEFAULT,
              ChangeRequest.ANY);
      return answer(then -> client.change(request, BUNDLE, then));
    }

    List<String> events() {
      Response response = answer(then -> client.ask(Request.of(Command.EVENTS), then));
      return requireNonNull(response.events()).events().stream().map(one -> one.what()).toList();
    }

    Rollout rollout() {
      return requireNonNull(this.<DefinitionLog>answer(client::readLog).rollout());
    }

    void reach(Upgrade.Stage stage) {
      assertThat(begin().state()).isEqualTo(ChangeAnswer.State.STARTED);
      var reached = EnumSet.range(stage, Upgrade.Stage.FINISH);
      for (Rollout now = rollout(); !reached.contains(stage(now)); now = rollout()) {
        assertThat(now.phase()).as(now.failure()).isEqualTo(Rollout.Phase.RUNNING);
      }
    }

    static Upgrade.Stage stage(Rollout rollout) {
      return requireNonNull(requireNonNull(rollout.operation()).upgrade()).stage();
    }

    void strike(Fault fault) {
      SimNode leader = requireNonNull(cluster.stage.leader());
      switch (fault) {
        case CANCEL -> cluster.stage.ask(leader, Request.of(Command.CANCEL));
        case OPERATOR_ELECTS -> cluster.stage.ask(leader, Request.of(Command.ELECT));
        case MASTER_CRASHES -> master.crash();
        case MASTER_REBOOTS -> {
          master.crash();
          cluster.stage.heal();
        }
        case MASTER_IS_CUT_OFF -> cluster.stage.cut(cluster.stage.around(master.index()));
        case LEADER_CRASHES -> leader.crash();
        case STANDBY_CRASHES ->
            cluster.stage.nodes().stream()
                .filter(node -> node != master && node != leader)
                .findFirst()
                .orElseThrow()
                .crash();
      }
      cluster.pass(Duration.ofSeconds(7));
    }

    /** Returns how it has ended, once all nodes replicate on the version that this stands for. */
    Rollout.Phase end() {
      cluster.stage.heal();
      for (int look = 0; look < 300 && rollout().isUnderWay(); look++) {
        cluster.pass(Duration.ofSeconds(1));
      }
      Rollout ended = rollout();
      assertThat(ended.isUnderWay()).as("%s", ended).isFalse();
      int version = ended.phase() == Rollout.Phase.TAKEN_BACK ? 0 : 1;
      cluster.await(
          "all have version " + version + " after " + ended,
          () ->
              cluster.data.replicas().stream()
                  .allMatch(r -> r.version == version && r.program.getAsInt() == version));
      cluster.heal();
      cluster.write(5);
      cluster.await("the clients are resumed", () -> !probes.clientsPaused);
      return ended.phase();
    }
  }

  @Test
  void theMasterIsConvertedAndTheStandbysFollow() {
    Upgrading upgrading = new Upgrading();

    assertThat(upgrading.begin().interruptions())
        .hasSize(2)
        .last()
        .asString()
        .startsWith("only " + upgrading.master.name());

    upgrading.cluster.await("the clients are paused", () -> upgrading.probes.clientsPaused);
    assertThat(upgrading.end()).isEqualTo(Rollout.Phase.DONE);
    assertThat(upgrading.cluster.master()).isEqualTo(upgrading.master.name());
    assertThat(upgrading.events()).contains("promoted").doesNotContain("data-loss-accepted");
  }

  @Test
  @Tag("long")
  void statusIsNotOkDuringTheConversionAndAdvisesNoElection() {
    Upgrading upgrading = new Upgrading();
    upgrading.reach(Upgrade.Stage.CONVERT);

    Response response =
        upgrading.answer(then -> upgrading.client.ask(Request.of(Command.STATUS), then));

    var status = requireNonNull(response.status());
    assertThat(status.verdict().toString()).isNotEqualTo("OK");
    assertThat(status.problems().toString())
        .contains("UPGRADE_CONVERTING")
        .doesNotContain("koi elect");
  }

  @Test
  @Tag("long")
  void aStandbyThatLagsKeepsTheFilesFromBeingShared() {
    Upgrading upgrading = new Upgrading();
    upgrading.reach(Upgrade.Stage.PREPARE);
    upgrading.cluster.data.replicas().forEach(replica -> replica.lags = true);
    upgrading.cluster.pass(Duration.ofSeconds(15));
    upgrading.cluster.data.replicas().forEach(replica -> replica.lags = false);

    assertThat(upgrading.end()).isEqualTo(Rollout.Phase.TAKEN_BACK);
    assertThat(upgrading.rollout().failure()).contains("has received the master's last writes");
  }

  @Test
  @Tag("long")
  void aMasterThatCannotPauseItsClientsKeepsServing() {
    Upgrading upgrading = new Upgrading();
    upgrading.probes.unfit.add(upgrading.master.name());
    upgrading.begin();

    assertThat(upgrading.end()).isEqualTo(Rollout.Phase.TAKEN_BACK);
    assertThat(upgrading.rollout().failure()).contains("was not stopped, because");
    assertThat(upgrading.cluster.master()).isEqualTo(upgrading.master.name());
  }

  @Test
  @Tag("long")
  void aNodeThatIsDownIsRefused() {
    Upgrading upgrading = new Upgrading();
    upgrading.strike(Fault.STANDBY_CRASHES);

    assertThat(upgrading.begin().state()).isEqualTo(ChangeAnswer.State.REFUSED);
  }

  @Test
  @Tag("long")
  void aCancellationInEachStage() {
    interruptEveryStage(Fault.CANCEL);
  }

  @Test
  @Tag("long")
  void aLostMasterInEachStage() {
    interruptEveryStage(Fault.MASTER_CRASHES);
  }

  @Test
  @Tag("long")
  void aRebootedMasterInEachStage() {
    interruptEveryStage(Fault.MASTER_REBOOTS);
  }

  @Test
  @Tag("long")
  void anIsolatedMasterInEachStage() {
    interruptEveryStage(Fault.MASTER_IS_CUT_OFF);
  }

  @Test
  @Tag("long")
  void aLostLeaderInEachStage() {
    interruptEveryStage(Fault.LEADER_CRASHES);
  }

  @Test
  @Tag("long")
  void aLostStandbyInEachStage() {
    interruptEveryStage(Fault.STANDBY_CRASHES);
  }

  @Test
  @Tag("long")
  void anOrderToElectInEachStage() {
    interruptEveryStage(Fault.OPERATOR_ELECTS);
  }

  /** The consent and the grant follow each other within a few hundred milliseconds. */
  private static List<Integer> delays(Upgrade.Stage stage) {
    return stage == Upgrade.Stage.GRANT
        ? List.of(0, 60, 120, 240)
        : stage == Upgrade.Stage.WITHDRAW ? List.of() : List.of(30);
  }

  private static void interruptEveryStage(Fault fault) {
    Set<Rollout.Phase> ends = EnumSet.noneOf(Rollout.Phase.class);
    for (Upgrade.Stage stage : EnumSet.range(Upgrade.Stage.PREPARE, Upgrade.Stage.FINISH)) {
      for (int millis : delays(stage)) {
        Upgrading upgrading = new Upgrading();
        upgrading.reach(stage);
        upgrading.cluster.pass(Duration.ofMillis(millis));
        upgrading.strike(fault);
        Rollout.Phase end = upgrading.end();
        if (stage == Upgrade.Stage.FOLLOW || stage == Upgrade.Stage.FINISH) {
          assertThat(end).as("%s in %s", fault, stage).isNotEqualTo(Rollout.Phase.TAKEN_BACK);
        }
        ends.add(end);
      }
    }
    if (fault == Fault.CANCEL || fault == Fault.MASTER_CRASHES) {
      assertThat(ends).contains(Rollout.Phase.TAKEN_BACK).hasSizeGreaterThan(1);
    }
  }
}
