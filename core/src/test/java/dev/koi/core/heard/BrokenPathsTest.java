package dev.koi.core.heard;

import static dev.koi.core.heard.NodeBuilder.NOW;
import static dev.koi.core.heard.NodeBuilder.PATIENCE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.heard.BrokenPaths.Routes;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message;
import dev.koi.core.message.NodeHealth;
import dev.koi.core.name.Cast;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** SAFETY L2, as a sees it. Unchanged, b hears a and c, and nothing from c reaches a directly. */
class BrokenPathsTest {

  private static final NodeId A = Cast.node("a");
  private static final NodeId B = Cast.node("b");
  private static final NodeId C = Cast.node("c");
  private static final Routes THROUGH_B = new Routes(List.of(C), List.of(B));

  private final NodeBuilder a = new NodeBuilder("a");
  private final NodeBuilder b = NodeBuilder.node("b", node -> node.hears = List.of(A, C));
  private final NodeBuilder c = NodeBuilder.node("c", node -> node.hears = List.of(A, B));
  private final List<NodeBuilder> nodes = new ArrayList<>(List.of(a, b, c));
  private final Set<NodeId> direct = new HashSet<>(Set.of(B));
  private final Set<NodeId> known = new HashSet<>();
  private final BrokenPaths paths = new BrokenPaths(A);
  private int level = FeatureLevel.RELAYS;
  private Heard heard = Heard.NOBODY;
  private Moment now = NOW;

  private Routes after(long millis) {
    now = now.plus(Duration.ofMillis(millis));
    for (NodeBuilder n : nodes) {
      HighWater mark = HighWater.ofLevel(level);
      Card card = new Card(n.run, n.name, n.elector, true, 0, "1", n.uptime, null, mark, level);
      var beat = new Message.Heartbeat(card, n.claim, null, List.of(), n.mute, n.hears, 1, 1, null);
      heard = heard.heartbeat(beat.every(n.interval), now);
    }
    return paths.step(
        heard, peer -> direct.contains(peer.id()), known::contains, a.elector, PATIENCE, now);
  }

  private Routes afterFourHeartbeats() {
    after(0);
    return after(200);
  }

  @Test
  void aPathIsRoutedAroundOnceAnotherElectorHasHeardItsEndForFourHeartbeats() {
    assertThat(after(0)).isEqualTo(Routes.DIRECT);
    assertThat(after(199)).isEqualTo(Routes.DIRECT);
    assertThat(paths.isBroken(C, now)).isFalse();
    assertThat(after(1)).isEqualTo(THROUGH_B);
    assertThat(paths.isBroken(C, now)).isTrue();
  }

  @Test
  void aPathThatFailsOnlyTowardsTheOtherNodeIsBrokenToo() {
    direct.add(C);
    assertThat(afterFourHeartbeats()).isEqualTo(Routes.DIRECT);
    c.hears = List.of(B);
    assertThat(afterFourHeartbeats().targets()).containsExactly(C);
  }

  @Test
  void aRepairedPathIsReportedForASecondAndRelayedForAMinute() {
    afterFourHeartbeats();
    direct.add(C);
    after(999);
    assertThat(paths.findings(heard, PATIENCE, now)).hasSize(1);
    after(1);
    assertThat(paths.findings(heard, PATIENCE, now)).isEmpty();
    assertThat(paths.isBroken(C, now)).isFalse();
    assertThat(after(59_000).targets()).containsExactly(C);
    assertThat(after(1)).isEqualTo(Routes.DIRECT);
  }

  @Test
  void aPathStaysBrokenWhileNoRelayReachesItsEnd() {
    afterFourHeartbeats();
    b.hears = List.of(A);
    after(900);
    assertThat(paths.isBroken(C, now.plus(Duration.ofMillis(500)))).isTrue();
    assertThat(after(900).targets()).isEmpty();
    assertThat(paths.isBroken(C, now)).isTrue();
  }

  @Test
  void theWaitBeginsAgainWhenThePathWorksButNotWhenTheRelayMissesTheNode() {
    after(0);
    direct.add(C);
    after(100);
    direct.remove(C);
    assertThat(after(100)).isEqualTo(Routes.DIRECT);
    b.hears = List.of(A);
    after(100);
    b.hears = List.of(A, C);
    assertThat(after(100)).isEqualTo(THROUGH_B);
  }

  @Test
  void aRelayNeedsTheFeatureLevelAndDirectPathsInBothDirections() {
    level = FeatureLevel.RELAYS - 1;
    assertThat(afterFourHeartbeats()).isEqualTo(Routes.DIRECT);
    level = FeatureLevel.RELAYS;
    direct.clear();
    assertThat(afterFourHeartbeats()).isEqualTo(Routes.DIRECT);
    direct.add(B);
    b.hears = List.of(C);
    assertThat(afterFourHeartbeats()).isEqualTo(Routes.DIRECT);
  }

  @Test
  void nothingIsRelayedToARunnerThatPolls() {
    c.elector = false;
    c.interval = Duration.ofSeconds(1);
    assertThat(afterFourHeartbeats()).isEqualTo(Routes.DIRECT);
  }

  @Test
  void aRunnerMissesAnotherRunnerOnlyIfItOnceHadAPathToIt() {
    a.elector = false;
    c.elector = false;
    assertThat(afterFourHeartbeats()).isEqualTo(Routes.DIRECT);
    known.add(C);
    assertThat(afterFourHeartbeats()).isEqualTo(THROUGH_B);
  }

  @Test
  void aRunnerReachesALeaderThatItHasNeverHeardThroughAFollower() {
    a.elector = false;
    nodes.removeIf(node -> node.name.equals(c.name));
    b.claim = new Claim.Following(C);
    assertThat(afterFourHeartbeats()).isEqualTo(THROUGH_B);
  }

  @Test
  void theReportOfOneEndTellsOtherNodesWhichPathIsBroken() {
    afterFourHeartbeats();
    NodeHealth health = new NodeHealth(paths.findings(heard, PATIENCE, now), List.of());
    Message.Report report = new Message.Report(1, List.of(), Safeguards.NONE, health);
    Peer reporter = requireNonNull(heard.report(A, report, now).peer(A));

    assertThat(health.endangersFailover()).isTrue();
    assertThat(BrokenPaths.isBroken(reporter, c.peer())).isTrue();
    assertThat(BrokenPaths.isBroken(c.peer(), reporter)).isTrue();
    assertThat(BrokenPaths.isBroken(reporter, b.peer())).isFalse();
  }
}
