package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.rollout.DefinitionLog;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.RolloutOptions;
import dev.koi.node.port.Event;
import dev.koi.wire.api.Bundle;
import dev.koi.wire.api.ChangeAnswer;
import dev.koi.wire.api.ChangeRequest;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.DefinitionView;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The leader's answers about the roll-outs of a replicated service. */
class DefinitionChangeTest {

  private static final long ID = 7;

  private final ReplicaCluster cluster =
      new ReplicaCluster(3, new Shape.Replication(1, false, true, false));
  private final RolloutClient client = new RolloutClient(cluster.stage, new Chance(1));

  private final RolloutOperator operator = new RolloutOperator(cluster.scene, client);

  DefinitionChangeTest() {
    RolloutOrder order = new RolloutOrder(cluster.scene, cluster.stage);

    for (SimNode node : cluster.stage.nodes()) {
      node.installation().copy =
          new SimCopy(cluster.scene, node, operator.definitions, order, new Chance(node.index()));
      node.crash();
    }
    cluster.heal();
    cluster.pass(Duration.ofSeconds(5));
  }

  private void send(ChangeRequest.Intent intent, Consumer<ChangeAnswer> then) {
    send(
        intent,
        Operation.of(Operation.Verb.RESTART, new ServiceName("db"), GroupName.DEFAULT, null),
        then);
  }

  private void send(ChangeRequest.Intent intent, Operation operation, Consumer<ChangeAnswer> then) {
    ChangeRequest request =
        new ChangeRequest(
            intent,
            ID,
            0,
            -1,
            Bundle.EMPTY.id(),
            0,
            0,
            null,
            "",
            operation,
            RolloutOptions.DEFAULT,
            ChangeRequest.ANY);
    client.change(request, Bundle.EMPTY, then);
  }

  private <T> T answer(Consumer<Consumer<T>> question) {
    List<T> answers = new ArrayList<>();
    question.accept(answers::add);
    cluster.await("the leader answers", () -> !answers.isEmpty());
    return answers.getFirst();
  }

  private DefinitionView.Rollout rollout() {
    return requireNonNull(this.<DefinitionView>answer(client::readHistory).rollout());
  }

  private List<String> stepStates() {
    return rollout().steps().stream().map(DefinitionView.Step::state).toList();
  }

  @Test
  void aNodeThatIsSilentForAMomentIsPartOfThePlan() {
    SimNode leader = requireNonNull(cluster.stage.leader());
    SimNode silent =
        cluster.stage.nodes().stream()
            .filter(node -> node != leader && !node.name().equals(cluster.master()))
            .findFirst()
            .orElseThrow();
    client.askOnly(leader);
    silent.pause();
    cluster.pass(Duration.ofSeconds(1));
    cluster.stage.after(800 * Stage.MILLI, silent::resume);

    ChangeAnswer plan = answer(then -> send(ChangeRequest.Intent.PREVIEW, then));

    assertThat(plan.steps()).extracting(DefinitionView.Step::node).contains(silent.name());
  }

  @Test
  void aRestartThatWasStoppedHasNoStepThatRunsOrWaits() {
    ChangeAnswer started = answer(then -> send(ChangeRequest.Intent.COMMIT, then));
    assertThat(started.state()).isEqualTo(ChangeAnswer.State.STARTED);
    for (int look = 0; look < 100 && !stepStates().contains("done"); look++) {
      cluster.pass(Duration.ofMillis(200));
    }
    assertThat(stepStates()).contains("done", "waiting");

    assertThat(ask(Command.CANCEL).message()).contains("it was stopped");
    cluster.pass(Duration.ofSeconds(1));

    assertThat(rollout().state()).isEqualTo("failed");
    assertThat(stepStates()).containsOnly("done");
    DefinitionLog stopped = log();
    assertThat(ask(Command.CANCEL).message()).startsWith("nothing to cancel");
    assertThat(log()).isEqualTo(stopped);
  }

  private DefinitionLog log() {
    return answer(client::readLog);
  }

  @Test
  @Tag("long")
  void aRepairThatTheMasterNeedsFirstSurvivesAChangeOfTheLeader() {
    RolloutFault.expiredCertificate(cluster.stage);
    cluster.pass(Duration.ofSeconds(12));
    RolloutOperator.Change repair = operator.apply(log(), SimDefinition.Flaw.NONE, new Chance(2));
    assertThat(this.<ChangeAnswer>answer(then -> operator.run(repair, then)).state())
        .isEqualTo(ChangeAnswer.State.STARTED);
    assertThat(requireNonNull(log().rollout()).faults()).hasSize(2);
    cluster.pass(Duration.ofSeconds(3));
    SimNode leader = cluster.stage.leader();

    ask(Command.MEMBER_TRANSFER);
    for (int look = 0; look < 120 && log().isRollingOut(); look++) {
      cluster.pass(Duration.ofSeconds(1));
    }

    assertThat(cluster.stage.leader()).isNotSameAs(leader);
    assertThat(rollout().state()).as(rollout().failure()).isEqualTo("done");
    assertThat(rollout().steps()).allMatch(step -> step.progress() == null);
  }

  private Response ask(Command command) {
    return answer(then -> client.ask(Request.of(command), then));
  }

  private List<StatusView.Problem> problems() {
    return requireNonNull(ask(Command.STATUS).status()).problems();
  }

  @Test
  @Tag("long")
  void aRevisionThatCannotBeInstalledIsOneProblem() {
    SimNode late = cluster.node(cluster.master().equals("c") ? "b" : "c");
    late.crash();
    cluster.pass(Duration.ofSeconds(5));
    RolloutOperator.Change change = operator.apply(log(), SimDefinition.Flaw.NONE, new Chance(2));
    this.<ChangeAnswer>answer(then -> operator.run(change, then));
    for (int look = 0; look < 120 && log().isRollingOut(); look++) {
      cluster.pass(Duration.ofSeconds(1));
    }

    requireNonNull(late.installation().copy).refuses = true;
    cluster.heal();
    late.tell(new Event.Unread(GroupName.DEFAULT, "the services folder does not exist", false));
    cluster.pass(Duration.ofSeconds(5));

    assertThat(problems())
        .filteredOn(problem -> late.name().equals(problem.node()))
        .singleElement()
        .asString()
        .contains("cannot be installed");
  }

  @Test
  @Tag("long")
  void statusNamesTheWayOutOfARestoreWhoseNodeIsLost() {
    SimNode master = cluster.node(cluster.master());
    Operation restore =
        new Operation(
            Operation.Verb.RESTORE,
            null,
            null,
            null,
            new Operation.Restore("latest", Epoch.NONE, Operation.Stage.PREPARE, null, null),
            null,
            null,
            null);
    this.<ChangeAnswer>answer(then -> send(ChangeRequest.Intent.COMMIT, restore, then));
    cluster.await("the group stops", () -> !master.scripts().isPromoted(GroupName.DEFAULT));

    master.crash();
    cluster.pass(Duration.ofSeconds(10));

    assertThat(problems())
        .filteredOn(
            problem -> problem.text().contains("no master") || problem.text().contains("restore"))
        .singleElement()
        .asString()
        .contains("waits for " + master.name(), "`koi cancel`, then `koi replica restore`");
    ask(Command.CANCEL);
    assertThat(rollout().state()).isEqualTo("failed");
  }
}
