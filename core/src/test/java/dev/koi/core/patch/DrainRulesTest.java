package dev.koi.core.patch;

import static dev.koi.core.name.Cast.DB;
import static dev.koi.core.name.Cast.node;
import static dev.koi.core.patch.PatchFixture.B;
import static dev.koi.core.patch.PatchFixture.NO_HINDRANCE;
import static dev.koi.core.patch.PatchFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Change;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.ServiceState;
import dev.koi.core.patch.PatchRound.Phase;
import dev.koi.core.patch.PatchRound.Step;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When the drain of a round ends, and when it does not. */
class DrainRulesTest {

  private final PatchFixture cluster = new PatchFixture();

  private void loseMasterWhileUpdating() {
    cluster.reach(Step.UPDATE);
    cluster.grant(DB, null);
    cluster.a.group(DB).state = NodeState.FAILED;
  }

  @Test
  void theNodeIsUndrainedAtOnceIfNoOtherCanRunAVacantGroup() {
    loseMasterWhileUpdating();
    cluster.c.fallSilent();
    cluster.decide();
    cluster.assertEnded(Phase.FAILED, "db had no master, so koi has undrained b");
    assertThat(cluster.drained()).isEmpty();
    assertThat(cluster.state.drain()).isNull();
  }

  @Test
  void anotherRunnerGetsFiveSecondsToTakeTheGroup() {
    loseMasterWhileUpdating();
    cluster.a.group(DB).ready = false;
    cluster.c.group(DB).ready = false;
    cluster.assertFailsAfter(Duration.ofSeconds(5), "db had no master");
  }

  @Test
  void aNodeThatCouldNotServeTheVacantGroupStaysDrained() {
    loseMasterWhileUpdating();
    List.of(cluster.a, cluster.b, cluster.c).forEach(each -> each.group(DB).ready = false);
    cluster.after(Duration.ofSeconds(5));
    cluster.c.fallSilent();
    service(cluster.b, ServiceState.FAILED);
    cluster.decide();
    assertThat(cluster.drained()).containsExactly(node("b"));
  }

  @Test
  void aGroupThatWasDemotedOnPurposeEndsNoDrain() {
    loseMasterWhileUpdating();
    cluster.c.fallSilent();
    cluster.commit(new Change.Steered(DB, true, null));
    cluster.decide();
    assertThat(cluster.drained()).containsExactly(node("b"));
  }

  @Test
  void anOrderToUndrainEndsTheRound() {
    cluster.reach(Step.UPDATE);
    cluster.commit(new Change.Drained(node("b"), false));
    cluster.decide();
    cluster.assertEnded(Phase.FAILED, "b was undrained by an order");
  }

  @Test
  void aNodeThatTheAdministratorHadDrainedStaysDrained() {
    cluster.commit(new Change.Drained(node("b"), true));
    cluster.reach(Step.SETTLE);
    assertThat(cluster.drained()).containsExactly(node("b"));
  }

  @Test
  void cancellingDuringTheUpdateLeavesTheNodeDrained() {
    cluster.reach(Step.UPDATE);
    cluster.state = PatchScheduler.cancel(cluster.state, "by ann", cluster.millis);
    assertThat(cluster.decide()).isEqualTo(NO_HINDRANCE);
    assertThat(cluster.drained()).containsExactly(node("b"));
  }

  @Test
  void removingTheNodeEndsItsRoundItsDrainAndItsPermit() {
    cluster.reach(Step.UPDATE);
    cluster.members.remove(B);
    cluster.decide();
    cluster.assertEnded(Phase.FAILED, "b was removed");
    assertThat(cluster.drained()).isEmpty();
    assertThat(cluster.state.permit()).isNull();
  }
}
