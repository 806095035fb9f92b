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
import dev.koi.wire.api.DefinitionView;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An upgrade that goes node by node, under writes of which the oracle misses none. */
class NodeUpgradeTest {
  private static final Upgrade UPGRADE = Upgrade.asked("2", null).by(Upgrade.Way.NODE_BY_NODE);

  private ReplicaCluster cluster;
  private RolloutClient client;
  private long id;

  private void found() {
    cluster = new ReplicaCluster(3, new Shape.Replication(1, false, true, false));
    client = new RolloutClient(cluster.stage, new Chance(1));
    cluster.installRollouts(client);
  }

  private <T> T answer(Consumer<Consumer<T>> question) {
    List<T> answers = new ArrayList<>();
    question.accept(answers::add);
    cluster.await("the leader answers", () -> !answers.isEmpty());
    return answers.getFirst();
  }

  private ChangeAnswer send(ChangeRequest.Intent intent) {
    var request =
        new ChangeRequest(
            intent,
            ++id,
            0,
            -1,
            Bundle.EMPTY.id(),
            0,
            0,
            null,
            "",
            Operation.ofUpgrade(GroupName.DEFAULT, null, UPGRADE),
            RolloutOptions.of(false, true, 500, 20_000),
            ChangeRequest.ANY);
    return answer(then -> client.change(request, Bundle.EMPTY, then));
  }

  private void begin() {
    assertThat(send(ChangeRequest.Intent.COMMIT).state()).isEqualTo(ChangeAnswer.State.STARTED);
  }

  private DefinitionLog log() {
    return answer(client::readLog);
  }

  private Rollout awaitEnd() {
    for (int look = 0; look < 200 && log().isRollingOut(); look++) {
      cluster.pass(Duration.ofMillis(500));
    }
    assertThat(log().isRollingOut()).isFalse();
    return requireNonNull(log().rollout());
  }

  private List<String> upgraded() {
    return cluster.stage.nodes().stream()
        .filter(node -> requireNonNull(node.installation().copy).version.equals("2"))
        .map(SimNode::name)
        .toList();
  }

  private SimNode standby() {
    return cluster.node(cluster.master().equals("c") ? "b" : "c");
  }

  @Test
  void theMasterIsLastAndAStoppedUpgradeContinuesWithTheRemainingNodes() {
    found();
    String master = cluster.master();
    begin();
    cluster.await("one node is upgraded", () -> upgraded().size() == 1);
    Response stopped = answer(then -> client.ask(Request.of(Command.CANCEL), then));
    assertThat(stopped.message()).contains("koi replica upgrade --to 2");
    cluster.heal();
    cluster.pass(Duration.ofSeconds(2));
    String first = upgraded().getFirst();

    assertThat(send(ChangeRequest.Intent.PREVIEW).steps())
        .filteredOn(step -> step.action().startsWith("upgrade"))
        .extracting(DefinitionView.Step::node)
        .hasSize(2)
        .doesNotContain(first)
        .endsWith(master);
    begin();
    cluster.await("the master has moved", () -> !List.of("", master).contains(cluster.master()));
    assertThat(upgraded()).hasSize(2).doesNotContain(master);
    assertThat(awaitEnd().phase()).isEqualTo(Rollout.Phase.DONE);
    assertThat(upgraded()).hasSize(3);
  }

  @Test
  void itIsRefusedWhileAStandbyDoesNotFollow() {
    found();
    SimNode standby = standby();
    cluster.replica(standby.name()).followFails = true;
    standby.crash();
    cluster.stage.heal();
    cluster.pass(Duration.ofSeconds(4));

    assertThat(send(ChangeRequest.Intent.COMMIT).state()).isEqualTo(ChangeAnswer.State.REFUSED);
    assertThat(upgraded()).isEmpty();
  }

  /** The crash comes 400 ms later each time, until the upgrade has ended before it. */
  @ParameterizedTest
  @ValueSource(strings = {"master", "leader", "standby"})
  @Tag("long")
  void afterACrashAtAnyStepTheSameCommandFinishesIt(String role) {
    int crashes = 0;
    for (boolean isRunning = true; isRunning; crashes++) {
      found();
      begin();
      cluster.pass(Duration.ofMillis(400L * crashes));
      isRunning = log().isRollingOut();
      SimNode victim =
          switch (role) {
            case "leader" -> cluster.stage.leader();
            case "master" -> cluster.stage.master();
            default -> standby();
          };
      (victim == null ? cluster.node("a") : victim).crash();
      cluster.pass(Duration.ofSeconds(crashes % 2 == 0 ? 1 : 8));
      cluster.heal();
      awaitEnd();
      if (upgraded().size() < 3) {
        cluster.heal();
        cluster.pass(Duration.ofSeconds(2));
        begin();
        assertThat(awaitEnd().phase()).as("crash %d", crashes).isEqualTo(Rollout.Phase.DONE);
      }
      assertThat(upgraded()).as("crash %d", crashes).hasSize(3);
      cluster.heal();
      cluster.write(5);
    }
    assertThat(crashes).isGreaterThan(4);
  }
}
