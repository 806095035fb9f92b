package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.RolloutOptions;
import dev.koi.wire.api.ChangeAnswer;
import dev.koi.wire.api.ChangeRequest;
import dev.koi.wire.api.DefinitionView;
import dev.koi.wire.definition.Bundle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The leader's answers about a rolling restart of a replicated service. */
class DefinitionChangeTest {

  private static final long ID = 7;

  private final ReplicaCluster cluster =
      new ReplicaCluster(3, new Shape.Replication(1, false, true, false));
  private final RolloutClient client = new RolloutClient(cluster.stage, new Chance(1));

  DefinitionChangeTest() {
    RolloutOrder order = new RolloutOrder(cluster.scene, cluster.stage);
    RolloutOperator operator = new RolloutOperator(cluster.scene, client);
    for (SimNode node : cluster.stage.nodes()) {
      node.installation().copy =
          new SimCopy(cluster.scene, node, operator.definitions, order, new Chance(node.index()));
      node.crash();
    }
    cluster.heal();
    cluster.pass(Duration.ofSeconds(5));
  }

  private void send(ChangeRequest.Intent intent, Consumer<ChangeAnswer> then) {
    Operation restart =
        Operation.of(Operation.Verb.RESTART, new ServiceName("db"), GroupName.DEFAULT, null);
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
            restart,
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

    this.<ChangeAnswer>answer(then -> send(ChangeRequest.Intent.CANCEL, then));
    cluster.pass(Duration.ofSeconds(1));

    assertThat(rollout().state()).isEqualTo("failed");
    assertThat(stepStates()).containsOnly("done");
  }
}
