package dev.koi.core.heard;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Holder;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.GroupDigests;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeardTest {

  private static final Moment BEGIN = Moment.ofMillis(1_000_000);

  private final Heard heard =
      Heard.NOBODY.heartbeat(heartbeat("a"), BEGIN).heartbeat(heartbeat("b"), BEGIN);

  /** Contract, cluster: a node that is silent for half an hour is forgotten. */
  @Test
  void aSilentNodeIsKnownForHalfAnHourAndThenForgotten() {
    Moment last = BEGIN.plus(Duration.ofMinutes(30));
    Heard onlyA = heard.heartbeat(heartbeat("a"), last);

    assertThat(onlyA.forgetSilent(last).peers()).containsKeys(Cast.node("a"), Cast.node("b"));
    assertThat(onlyA.forgetSilent(last.plus(Duration.ofNanos(1))).peers())
        .containsOnlyKeys(Cast.node("a"));
  }

  @Test
  void aNodeThatHasLeftKeepsItsNameUntilAnotherTakesIt() {
    Heard left = heard.without(Cast.node("b"));
    assertThat(left.nameOf(Cast.node("b"), Agreed.EMPTY).text()).isEqualTo("b");

    Card c = heartbeat("c").card();
    Card renamed =
        new Card(
            c.incarnation(), new NodeName("b"), true, true, 0, c.version(), c.uptime(), c.machine(),
            c.highWater(), c.supportedLevel());
    Heartbeat other =
        new Heartbeat(renamed, new Claim.Listening(), null, List.of(), Duration.ZERO, List.of(), 1, 0, null);
    assertThat(left.heartbeat(other, BEGIN).nameOf(Cast.node("b"), Agreed.EMPTY).text())
        .isEqualTo(Cast.node("b").toString());
  }

  /** Contract, states: a node is Disconnected when four heartbeats in a row are missing. */
  @Test
  void aNodeIsSilentAfterFourHeartbeats() {
    Duration patience = Heard.patience(Duration.ofMillis(50));
    assertThat(heard.fresh(BEGIN.plus(Duration.ofMillis(200)), patience)).hasSize(2);
    assertThat(heard.fresh(BEGIN.plus(Duration.ofMillis(201)), patience)).isEmpty();
  }

  /** E6d: a person may take it for dead, and only another node hears that it lives. */
  @Test
  void whoHoldsAGroupIsToldOfThoughItIsNoElector() {
    Heard more = heard.heartbeat(heartbeat("c", false), BEGIN).heartbeat(heartbeat("d", false), BEGIN);
    Holder holder = new Holder(Cast.run("d"), Profile.FAST.lease());
    Agreed agreed = Agreed.EMPTY.replay(new Change.Granted(Cast.DB, new Epoch(1), holder, null));
    assertThat(more.whoIsHeard(agreed, Duration.ofMillis(50), false, BEGIN))
        .containsExactlyInAnyOrder(Cast.node("a"), Cast.node("b"), Cast.node("d"));
  }

  @Test
  void theIndexesFollowReportsAndFarewells() {
    GroupReport db =
        new GroupReport(
            Cast.DB, NodeState.SLAVE, Epoch.NONE, Epoch.NONE, null, true, false, false, false, null,
            List.of(), List.of(), List.of(), GroupDigests.NONE);
    NodeId c = Cast.node("c");
    Heard reported =
        heard
            .heartbeat(heartbeat("c", false), BEGIN)
            .report(c, new Report(1, List.of(db), Safeguards.NONE), BEGIN)
            .heartbeat(heartbeat("c", false), BEGIN.plus(Duration.ofSeconds(1)));
    assertThat(reported.reporting(Cast.DB)).containsExactly(reported.peer(c));
    assertThat(reported.called(new NodeName("c"))).containsExactly(reported.peer(c));
    assertThat(reported.electors()).extracting(Peer::id).containsOnly(Cast.node("a"), Cast.node("b"));
    assertThat(reported.heartbeat(heartbeat("a", false), BEGIN).electors()).hasSize(1);

    Heard withdrawn = reported.report(c, new Report(2, List.of(), Safeguards.NONE), BEGIN);
    for (Heard later : List.of(withdrawn, reported.without(c))) {
      assertThat(later.reporting(Cast.DB)).isEmpty();
      assertThat(later.reportedGroups()).isEmpty();
    }
    assertThat(reported.without(c).called(new NodeName("c"))).isEmpty();
  }

  /** SAFETY, Clocks: no lease is safe where two of them are apart by more than it allows for. */
  @Test
  void aClockThatRunsAtAnotherRateIsFoundWithinThreeMinutes() {
    assertThat(isApart(1_000)).isFalse();
    assertThat(isApart(1_019)).as("eps, both ways").isFalse();
    assertThat(isApart(981)).isFalse();
    assertThat(isApart(1_025)).isTrue();
    assertThat(isApart(975)).isTrue();
  }

  @Test
  void oneLateHeartbeatSaysNothingOfItsClock() {
    Heard late = heard.heartbeat(heartbeat("a", Duration.ofSeconds(58)), BEGIN.plus(Duration.ofSeconds(61)));
    Heard next = late.heartbeat(heartbeat("a", Duration.ofSeconds(122)), BEGIN.plus(Duration.ofSeconds(122)));
    Heard last = next.heartbeat(heartbeat("a", Duration.ofSeconds(183)), BEGIN.plus(Duration.ofSeconds(183)));
    assertThat(requireNonNull(next.peer(Cast.node("a"))).tempo().isApart()).isFalse();
    assertThat(requireNonNull(last.peer(Cast.node("a"))).tempo().isApart()).isFalse();
  }

  private boolean isApart(long perMille) {
    Heard known = heard;
    for (int second = 1; second < 180; second++) {
      Duration said = Duration.ofMillis(second * perMille);
      known = known.heartbeat(heartbeat("a", said), BEGIN.plus(Duration.ofSeconds(second)));
    }
    return requireNonNull(known.peer(Cast.node("a"))).tempo().isApart();
  }

  private static Heartbeat heartbeat(String letter) {
    return heartbeat(letter, true);
  }

  private static Heartbeat heartbeat(String letter, boolean elector) {
    return heartbeat(letter, elector, Duration.ZERO);
  }

  /** Later by the clock of the node. */
  private static Heartbeat heartbeat(String letter, Duration later) {
    return heartbeat(letter, true, later);
  }

  private static Heartbeat heartbeat(String letter, boolean elector, Duration later) {
    Card card =
        new Card(
            Cast.run(letter),
            new NodeName(letter),
            elector,
            true,
            0,
            "1",
            Duration.ofHours(1).plus(later),
            null,
            HighWater.NONE, FeatureLevel.INITIAL);
    return new Heartbeat(
        card, new Claim.Following(Cast.node("a")), null, List.of(), Duration.ZERO, List.of(), 1, 0, null);
  }
}
