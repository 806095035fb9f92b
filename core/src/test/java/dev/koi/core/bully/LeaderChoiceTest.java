package dev.koi.core.bully;

import static dev.koi.core.name.Cast.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.heard.Heard;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.name.Cast;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whom node a follows. Heartbeats leave every 50 ms, and a node is silent after 200 ms. */
class LeaderChoiceTest {

  private static final Moment NOW = Moment.ofMillis(10_000);
  private static final Claim LEADS = new Claim.Leading(2, true, 1);
  private static final Standing FOLLOWS_B = new Standing.Following(node("b"), ago(5000), false);

  private BullySettings settings = new BullySettings(node("a"), true, 2, Duration.ofMillis(50));
  private Heard heard = Heard.NOBODY;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # Followers, quorum and term of b, and of c
          1 | false | 2 | 3 | true  | 1 | b
          1 | true  | 1 | 3 | false | 1 | b
          3 | true  | 1 | 2 | true  | 1 | b
          2 | true  | 1 | 2 | true  | 1 | c
          """)
  void aCandidateFollowsTheBestLeaderByTermQuorumFollowersAndRank(
      int ofB, boolean quorumB, long termB, int ofC, boolean quorumC, long termC, String leader) {
    hear("b", new Claim.Leading(ofB, quorumB, termB), 0, "a");
    hear("c", new Claim.Leading(ofC, quorumC, termC), 0, "a");

    assertThat(leaderAfter(new Standing.Candidate(NOW))).isEqualTo(node(leader));
  }

  @ParameterizedTest
  @CsvSource({"true, 1, b", "false, 1, c", "true, 0, c"})
  void aFollowerChangesOnlyForAQuorumOrALaterTerm(boolean quorum, long term, String leader) {
    hear("b", new Claim.Leading(1, quorum, term), 0, "a");
    hear("c", LEADS, 0, "a");

    assertThat(leaderAfter(FOLLOWS_B)).isEqualTo(node(leader));
  }

  @ParameterizedTest
  @CsvSource({"199, true", "200, false"})
  void aLeaderWithoutAQuorumGetsTimeToHearANewFollower(long following, boolean kept) {
    hear("b", new Claim.Leading(1, false, 0), 0);

    NodeId leader = leaderAfter(new Standing.Following(node("b"), ago(following), false));

    assertThat(leader).isEqualTo(kept ? node("b") : null);
  }

  @ParameterizedTest
  @CsvSource({"b, 125, true", "b, 126, false", "d, 0, false"})
  void onlyARecentFollowerVouchesForASilentLeader(String follows, long age, boolean kept) {
    hear("b", LEADS, 1000);
    hear("c", new Claim.Following(node(follows)), age, "b");

    assertThat(leaderAfter(FOLLOWS_B)).isEqualTo(kept ? node("b") : null);
  }

  @ParameterizedTest
  @CsvSource({"1, b", "2, d"})
  void aRunnerThatPollsPrefersALaterTermToAWitness(long term, String leader) {
    settings = new BullySettings(node("a"), false, 2, settings.heartbeat());
    heard =
        heard.heartbeat(heartbeat("a", new Claim.Following(node("b")), Duration.ofSeconds(1)), NOW);
    hear("b", LEADS, 1000);
    hear("c", new Claim.Following(node("b")), 0, "b");
    hear("d", new Claim.Leading(2, true, term), 0);

    assertThat(leaderAfter(FOLLOWS_B)).isEqualTo(node(leader));
  }

  @Test
  void theFarewellOfAnotherNodeChangesNothing() {
    Bully bully = new Bully(FOLLOWS_B, NOW);

    assertThat(bully.farewell(settings, node("c"), node("a"), NOW).bully()).isEqualTo(bully);
  }

  @Test
  void aLeaderThatIsGoneIsNotItsOwnSuccessor() {
    hear("a", new Claim.Following(node("b")), 0);
    hear("b", LEADS, 0);

    Bully.Step step = new Bully(FOLLOWS_B, NOW).gone(settings, heard, node("b"), NOW);

    assertThat(step.bully().standing()).isEqualTo(new Standing.Leading(NOW));
  }

  private NodeId leaderAfter(Standing standing) {
    Bully next = new Bully(standing, NOW).step(settings, heard, NOW).bully();
    return next.claim(settings, heard, NOW).leader(node("a"));
  }

  private void hear(String name, Claim claim, long age, String... hears) {
    heard = heard.heartbeat(heartbeat(name, claim, Duration.ZERO, hears), ago(age));
  }

  /** A node that announces an interval is a runner that polls. */
  private static Heartbeat heartbeat(String name, Claim claim, Duration interval, String... hears) {
    Card card =
        new Card(
            Cast.run(name),
            new NodeName(name),
            interval.isZero(),
            true,
            0,
            "1",
            Duration.ZERO,
            null,
            HighWater.NONE,
            FeatureLevel.INITIAL);
    List<NodeId> ids = Stream.of(hears).map(Cast::node).toList();
    return new Heartbeat(card, claim, null, List.of(), Duration.ZERO, ids, 0, 0, null)
        .every(interval);
  }

  private static Moment ago(long millis) {
    return NOW.minus(Duration.ofMillis(millis));
  }
}
