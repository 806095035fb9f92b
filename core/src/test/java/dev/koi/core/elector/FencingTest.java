package dev.koi.core.elector;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.Proof;
import dev.koi.core.elector.Fencing.Failure;
import dev.koi.core.elector.Fencing.Output;
import dev.koi.core.name.Cast;
import dev.koi.core.name.NodeName;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With an agent that switches the machine off. */
class FencingTest extends FencingCase {

  FencingTest() {
    super(false);
  }

  private void loseB() {
    cluster.run("b silent");
    pass(900);
  }

  private void end(long id, String failure) {
    outputs.addAll(fencing.ended(id, failure, cluster.now()));
  }

  @Test
  void oneAgentServesAllGroupsOfItsTarget() {
    loseB();
    pass(1500);
    assertThat(state(DB).fencing() && state(MAIL).fencing()).isTrue();
    assertThat(all(Output.Launch.class))
        .containsExactly(
            new Output.Launch(101, Cast.node("b"), new NodeName("b"), DB, state(DB).epoch()));

    end(101, null);
    pass(100);

    assertThat(wasFreedByFence(DB) && wasFreedByFence(MAIL)).isTrue();
    assertThat(cluster.agreed.fenceTargets()).isEmpty();
  }

  @Test
  void aGroupWithALongerLeaseUsesTheEarlierSuccessAndAGracefulOneWaitsOutItsLease() {
    loseB();
    end(101, null);
    pass(100);
    assertThat(wasFreedByFence(DB)).isTrue();
    assertThat(state(WEB).isHeldBy(Cast.node("b"))).isTrue();

    pass(1500);

    assertThat(wasFreedByFence(MAIL)).isTrue();
    assertThat(wasFreedByFence(WEB)).isFalse();
    assertThat(cluster.agreed.isHolder(Cast.node("b"))).isFalse();
    assertThat(all(Output.Launch.class)).hasSize(1);
  }

  @Test
  void theTiebreaksFenceFreesEveryGroupOfItsTargetWithoutAnotherAgent() {
    fencing.fenced(List.of(Cast.run("b")));
    outputs.addAll(fencing.follow(TIMEOUT, cluster.now()));
    loseB();
    pass(1600);
    assertThat(wasFreedByFence(DB) && wasFreedByFence(MAIL)).isTrue();
    assertThat(all(Output.Launch.class)).isEmpty();
  }

  @Test
  void theTiebreaksFenceProvesNothingAboutAnotherHolder() {
    fencing.fenced(List.of(Cast.run("c")));
    loseB();
    assertThat(wasFreedByFence(DB)).isFalse();
    assertThat(all(Output.Launch.class)).hasSize(1);
  }

  @Test
  void noAgentStartsWithoutAQuorumThatFollowsAfterTheCommit() {
    cluster.run("b silent");
    pass(720);
    cluster.run("c silent"); // it still counts as heard when the fence is committed
    pass(1000);
    assertThat(state(DB).fencing()).isTrue();
    assertThat(all(Output.Launch.class)).isEmpty();

    cluster.run("c heard");
    pass(20);
    assertThat(all(Output.Launch.class)).hasSize(1);
  }

  @Test
  void aHolderThatIsHeardGetsOneLeaseToReleaseByItself() {
    cluster.commit(new Change.Fencing(DB, state(DB).epoch(), Cast.run("b")));
    pass(720);
    assertThat(all(Output.Launch.class)).isEmpty();
    pass(40);
    assertThat(all(Output.Launch.class)).hasSize(1);
  }

  @Test
  void maintenanceOfTheNodeHoldsTheAgentBack() {
    cluster.commit(new Change.Fencing(DB, state(DB).epoch(), Cast.run("b")));
    cluster.run("maintenance b on", "b silent");
    pass(3000);
    assertThat(all(Output.Launch.class)).isEmpty();

    cluster.run("maintenance b off");
    pass(20);
    assertThat(all(Output.Launch.class)).hasSize(1);
  }

  @Test
  void aFailedAgentIsRetriedAndAfterThreeFailuresAnotherElectorLeads() {
    loseB();
    for (long id = 101; id <= 103; id++) {
      assertThat(all(Output.HandOver.class)).isEmpty();
      end(id, "exit code 1");
      pass(4900);
      assertThat(all(Output.Launch.class).getLast().id()).isEqualTo(id);
      pass(200);
    }
    assertThat(fencing.failure(MAIL)).isEqualTo(new Failure.AgentFailed("exit code 1"));
    assertThat(all(Output.HandOver.class))
        .extracting(h -> h.to().id())
        .containsExactly(Cast.node("c"));
    assertThat(state(DB).fencing()).isTrue();
  }

  @Test
  void aLeaderWithoutAnAgentSaysSoAndHandsOver() {
    means = new Fencing.Means(TIMEOUT, _ -> false, _ -> false, 2, _ -> true);
    loseB();
    assertThat(fencing.failure(DB)).isEqualTo(new Failure.NoAgent(new NodeName("b")));
    assertThat(outputs).singleElement().isInstanceOf(Output.HandOver.class);
  }

  @Test
  void anAgentThatSurvivesItsKillIsReplacedAndKeepsItsTargetFromGrants() {
    loseB();
    pass(17_000);
    assertThat(all(Output.Kill.class)).containsExactly(new Output.Kill(101));
    assertThat(all(Output.Retry.class))
        .containsExactly(new Output.Retry(DB, new Failure.Unkillable()));

    end(102, null);
    pass(200);
    assertThat(wasFreedByFence(DB)).isTrue();
    assertThat(cluster.agreed.fenceTargets()).containsExactly(Cast.node("b"));

    end(101, "killed");
    pass(40);
    assertThat(cluster.agreed.fenceTargets()).isEmpty();
  }

  @Test
  void aNewLeaderWaitsOutTheAgentsOfItsPredecessor() {
    cluster.commit(new Change.Fencing(DB, state(DB).epoch(), Cast.run("b")));
    cluster.commit(
        new Change.Released(DB, state(DB).epoch(), Cast.run("b"), new Proof.Demoted(), 0));
    fencing = new Fencing(100);
    pass(15_000);
    assertThat(cluster.agreed.fenceTargets()).containsExactly(Cast.node("b"));
    pass(100);
    assertThat(cluster.agreed.fenceTargets()).isEmpty();
  }

  @Test
  void aNewLeaderWithoutAgentsWaitsForTheLongestTimeOutThatItsPredecessorMayHave() {
    cluster.commit(new Change.Fencing(DB, state(DB).epoch(), Cast.run("b")));
    cluster.commit(
        new Change.Released(DB, state(DB).epoch(), Cast.run("b"), new Proof.Demoted(), 0));
    means = new Fencing.Means(null, _ -> false, _ -> false, 2, _ -> true);

    assertThat(leadAfter(0)).isEmpty();
    assertThat(leadAfter(605)).isEmpty();
    assertThat(leadAfter(606))
        .containsExactly(new Output.Propose(new Change.Spared(Cast.node("b"))));
  }

  private List<Output> leadAfter(long seconds) {
    Situation at = cluster.situation();
    var later = at.now().plus(Duration.ofSeconds(seconds));
    return fencing.lead(
        new Situation(at.settings(), at.agreed(), at.heard(), at.leadership(), true, later, 0),
        1,
        cluster.pending,
        means);
  }

  @Test
  void aWitnessDoesNotPassTheLeadToANodeThatIsBeingFenced() {
    cluster.run("c silent", "+1000");
    assertThat(new LeadYielding().successor(cluster.situation(), _ -> true)).isNotNull();

    cluster.commit(new Change.Fencing(DB, state(DB).epoch(), Cast.run("b")));

    assertThat(new LeadYielding().successor(cluster.situation(), _ -> true)).isNull();
  }

  @Test
  void aDeposedLeaderStillKillsItsAgentAndIgnoresItsResult() {
    loseB();
    assertThat(fencing.follow(TIMEOUT, cluster.now().plus(TIMEOUT).plus(TIMEOUT)))
        .containsExactly(new Output.Kill(101));
    end(101, null);
    pass(100);
    assertThat(wasFreedByFence(DB)).isFalse();
  }

  @Test
  void aHolderThatSaysItCannotDemoteIsFencedAtOnce() {
    cluster.commit(new Change.Unconfirmed(DB, state(DB).epoch(), Cast.run("b")));

    pass(100);

    assertThat(all(Output.Launch.class)).hasSize(1);
  }

  @Test
  void aFenceAlsoFreesAGracefulGroupWhoseDemotionIsUnconfirmed() {
    cluster.commit(new Change.Unconfirmed(WEB, state(WEB).epoch(), Cast.run("b")));
    loseB();

    end(101, null);
    pass(40);

    assertThat(wasFreedByFence(WEB)).isTrue();
  }

  @Test
  void aFailedAgentIsLoggedAndFreesNothing() {
    loseB();

    end(101, "exit code 1");
    pass(100);

    assertThat(all(Output.Retry.class))
        .containsExactly(new Output.Retry(DB, new Failure.AgentFailed("exit code 1")));
    assertThat(state(DB).isHeldBy(Cast.node("b"))).isTrue();
  }

  /** The target b is skipped although it is heard. */
  @ParameterizedTest
  @CsvSource({"a, c", "c, d", "d, a"})
  void theLeadershipGoesToEachElectorInTurn(String leader, String next) {
    cluster.run("nodes d", "+20").commit(new Change.Fencing(DB, state(DB).epoch(), Cast.run("b")));
    Situation at = cluster.situation();
    ElectorSettings settings = Peers.settings(leader, at.settings().backing());
    Situation there =
        new Situation(settings, at.agreed(), at.heard(), at.leadership(), true, at.now(), 0);
    Fencing.Means noAgent = new Fencing.Means(null, _ -> false, _ -> false, 2, _ -> true);

    assertThat(fencing.lead(there, 1, cluster.pending, noAgent))
        .containsExactly(new Output.HandOver(at.heard().peer(Cast.node(next))));
  }
}
