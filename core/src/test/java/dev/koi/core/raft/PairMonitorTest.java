package dev.koi.core.raft;

import static dev.koi.core.name.Tiebreak.FENCE;
import static dev.koi.core.name.Tiebreak.MANUAL;
import static dev.koi.core.raft.PairMembers.A;
import static dev.koi.core.raft.PairMembers.B;
import static dev.koi.core.raft.PairMembers.OWN;
import static dev.koi.core.raft.PairMembers.PEERS;
import static dev.koi.core.raft.PairMembers.alone;
import static dev.koi.core.raft.PairMembers.answered;
import static dev.koi.core.raft.PairMembers.both;
import static dev.koi.core.raft.PairMembers.config;
import static dev.koi.core.raft.PairMembers.follower;
import static dev.koi.core.raft.PairMembers.leader;
import static dev.koi.core.raft.PairMembers.offer;
import static dev.koi.core.raft.PairMembers.receive;
import static dev.koi.core.raft.PairMembers.started;
import static dev.koi.core.raft.PairMembers.view;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.pair.PairAction;
import dev.koi.core.pair.PairFacts;
import dev.koi.core.pair.PairMonitor;
import dev.koi.core.pair.ServingAbility;
import dev.koi.core.raft.RaftMessage.PairProbe;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The monitor of node a, with its real Raft. W is 800 ms, and a follower waits 400 ms more. */
class PairMonitorTest {

  private static final PairFacts.Times TIMES =
      new PairFacts.Times(Duration.ofMillis(800), Duration.ofMillis(400), Duration.ofSeconds(2));
  private static final UUID OTHER = new UUID(9, 9);

  private final List<PairAction> actions = new ArrayList<>();
  private long draws;
  private final PairMonitor monitor =
      new PairMonitor(400, () -> OWN + 2 * draws++, Moment.ofMillis(0));
  private Lone a = started(both(FENCE));
  private Tiebreak wanted = FENCE;
  private int level = FeatureLevel.PAIRS;
  private PairFacts.Times times = TIMES;
  private boolean stalled;
  private boolean permitted = true;
  private ServingAbility ability = ServingAbility.FULL;

  private PairFacts facts() {
    return new PairFacts(
        Council.CLUSTER,
        A,
        a.state,
        wanted,
        level,
        false,
        stalled,
        false,
        permitted,
        ability,
        times,
        a.now());
  }

  private void begin(Lone member) {
    a = member;
    wanted = view(a).latest().tiebreak();
    monitor.inheritAnswer();
    perform(monitor.step(facts()));
    reply(true);
  }

  private void perform(List<PairAction> next) {
    actions.addAll(next);
    for (PairAction action : next) {
      if (action instanceof PairAction.Apply apply) {
        a.tell(apply.input());
      }
    }
  }

  private void pass(long millis) {
    for (long passed = 0; passed < millis; passed += 10) {
      a.pass(10);
      perform(monitor.step(facts()));
    }
  }

  private <T extends PairAction> List<T> all(Class<T> kind) {
    return actions.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  private PairProbe sent() {
    return all(PairAction.Send.class).getLast().probe();
  }

  private void hear(UUID store, MemberId from, PairProbe probe) {
    perform(monitor.received(facts(), new Envelope(store, from, A, 1, probe), probe));
  }

  private static PairProbe answer(long nonce, boolean rejoined) {
    return new PairProbe(true, nonce, FENCE, 0, true, rejoined, List.of());
  }

  private static PairProbe request(long discarded, UUID... ancestors) {
    return new PairProbe(false, 7, FENCE, discarded, true, false, List.of(ancestors));
  }

  private void reply(boolean votes) {
    hear(
        Council.CLUSTER,
        B,
        new PairProbe(true, sent().nonce(), wanted, 0, votes, false, List.of()));
  }

  private void assertAgentStartsAfter(long millis) {
    pass(millis);
    assertThat(monitor.isFencing()).isFalse();
    pass(10);
    assertThat(monitor.isFencing()).isTrue();
  }

  @Test
  void onlyAFreshReplyOfAPeerThatKeptItsStoreIsAnAnswer() {
    MemberId fresh = new MemberId(B.name(), OTHER);
    pass(10);
    hear(Council.CLUSTER, B, answer(sent().nonce() - 1, false));
    hear(Council.CLUSTER, B, answer(sent().nonce() + 1, false));
    hear(Council.CLUSTER, Council.member("c"), answer(sent().nonce(), true));
    hear(OTHER, B, answer(sent().nonce(), false));
    pass(30);
    hear(Council.CLUSTER, fresh, answer(sent().nonce(), false));
    pass(30);
    assertThat(a.state.pair()).isEqualTo(PairState.STARTED);
    hear(Council.CLUSTER, fresh, answer(sent().nonce(), true));
    pass(10);
    assertThat(a.state.pair()).isEqualTo(new PairState(OWN, true, false));
  }

  @Test
  void aPeerInAnAncestorAnswersAndIsThenInvited() {
    a = started(Members.alone(A, B, config(FENCE).descendantOf(OTHER)));
    pass(10);
    assertThat(sent().ancestors()).isEmpty();
    assertThat(monitor.dependsOnPeer(facts())).isTrue();
    hear(OTHER, B, answer(sent().nonce(), false));
    pass(100);
    assertThat(sent().ancestors()).containsExactly(OTHER);
    assertThat(monitor.confirmDead(facts())).isEmpty();
  }

  @Test
  void onlyADescendantIsRejoined() {
    hear(OTHER, B, request(0, new UUID(8, 8)));
    assertThat(sent()).isEqualTo(answer(7, false));
    hear(OTHER, B, request(0, Council.CLUSTER));
    assertThat(all(PairAction.Rejoin.class)).containsExactly(new PairAction.Rejoin(OTHER));
  }

  @Test
  void nothingIsSentWithoutATiebreak() {
    a = Lone.of("a", "b");
    wanted = Tiebreak.NONE;
    pass(1_000);
    assertThat(actions).isEmpty();
  }

  @Test
  void theTiebreakChangesWhenBothWantItAndTheLevelAllowsIt() {
    begin(leader(FENCE));
    wanted = MANUAL;
    pass(100);
    hear(Council.CLUSTER, B, answer(sent().nonce(), false));
    level--;
    pass(100);
    reply(true);
    assertThat(a.state.members()).isEqualTo(both(FENCE));
    level++;
    pass(100);
    reply(true);
    assertThat(a.state.members()).isEqualTo(both(MANUAL));
  }

  @Test
  void withManualALeaderContinuesAfterSilence() {
    begin(leader(MANUAL));
    pass(800);
    assertThat(view(a).peerVotes()).isTrue();
    pass(10);
    assertThat(a.state.members()).isEqualTo(alone(MANUAL));
    assertThat(all(PairAction.StartAgent.class)).isEmpty();
  }

  @Test
  void aFollowerFencesLaterAndAnswersNothingMeanwhile() {
    begin(follower(both(FENCE)));
    assertAgentStartsAfter(1_200);
    assertThat(a.state.pair().ignoresPeer()).isTrue();
    actions.clear();
    hear(Council.CLUSTER, B, request(0));
    pass(500);
    assertThat(actions)
        .allMatch(action -> action instanceof PairAction.Send s && !s.probe().reply());
    perform(monitor.agentEnded(facts(), 1, null));
    assertThat(view(a).actsAlone()).isTrue();
    assertThat(a.state.pair().ignoresPeer()).isFalse();
  }

  @Test
  void aLeaderThatMayBeUnableToServeLetsItsPeerGoFirst() {
    begin(leader(FENCE));
    ability = ServingAbility.DOUBTFUL;
    assertAgentStartsAfter(1_600);
  }

  @Test
  void aNodeThatCannotServeFencesOnlyInTheFirstTurnAfterItHasRecovered() {
    begin(leader(FENCE));
    ability = ServingAbility.NONE;
    pass(2_500);
    ability = ServingAbility.FULL;
    assertAgentStartsAfter(700);
  }

  @Test
  void aFreshReplyCancelsTheAgent() {
    begin(leader(FENCE));
    long old = sent().nonce();
    assertAgentStartsAfter(800);
    long last = sent().nonce();
    hear(Council.CLUSTER, B, answer(old, false));
    pass(200);
    assertThat(monitor.isFencing()).isTrue();
    assertThat(sent().nonce()).isGreaterThan(last);
    reply(true);
    assertThat(all(PairAction.KillAgent.class)).containsExactly(new PairAction.KillAgent(1));
    assertThat(a.state.pair().ignoresPeer()).isFalse();
    perform(monitor.agentEnded(facts(), 1, null));
    assertThat(view(a).peerVotes()).isTrue();
  }

  @Test
  void neitherMaintenanceNorItsOwnPauseLeadsToAFence() {
    begin(leader(FENCE));
    permitted = false;
    pass(2_000);
    permitted = true;
    a.pass(2_000);
    assertAgentStartsAfter(810);
  }

  @Test
  void aPauseDoesNotShiftTheTurns() {
    times = new PairFacts.Times(TIMES.silence(), Duration.ofSeconds(4), TIMES.agentTimeout());
    begin(follower(both(FENCE)));
    pass(3_000);
    a.pass(500);
    assertAgentStartsAfter(1_500);
  }

  @Test
  void aTurnThatBeginsJustAfterAPauseIsPassed() {
    times = new PairFacts.Times(TIMES.silence(), Duration.ofSeconds(4), TIMES.agentTimeout());
    begin(leader(FENCE));
    a.pass(900);
    assertAgentStartsAfter(8_100);
    assertThat(all(PairAction.StartAgent.class)).hasSize(1);
  }

  @Test
  void anAgentThatHangsIsKilledAndItsLateSuccessIgnored() {
    begin(leader(FENCE));
    assertAgentStartsAfter(800);
    pass(2_010);
    assertThat(all(PairAction.KillAgent.class)).containsExactly(new PairAction.KillAgent(1));
    assertThat(monitor.fenceFailure()).contains("fence.timeout");
    assertAgentStartsAfter(5_180);
    perform(monitor.agentEnded(facts(), 1, null));
    assertThat(view(a).peerVotes()).isTrue();
    perform(monitor.confirmDead(facts()));
    assertThat(actions).contains(new PairAction.KillAgent(2));
    assertThat(a.state.members()).isEqualTo(alone(FENCE));
  }

  @Test
  void aFailedAgentDoesNotDelayTheFenceOfALaterLoss() {
    begin(leader(FENCE));
    assertAgentStartsAfter(800);
    perform(monitor.agentEnded(facts(), 1, "exit code 1"));
    pass(100);
    reply(true);
    assertThat(monitor.fenceFailure()).isNull();
    assertAgentStartsAfter(800);
  }

  @Test
  void anElectionEndsTheSilenceBeforeAProbeIsAnswered() {
    begin(answered(both(FENCE, 5, PEERS)));
    pass(2_000);
    a.leadFirmly();
    pass(10);
    assertThat(monitor.isFencing()).isFalse();
    permitted = false;
    pass(810);
    assertThat(monitor.probes().isSilent(facts())).isTrue();
    a.heartbeat("b", 5);
    pass(10);
    assertThat(monitor.probes().isSilent(facts())).isFalse();
  }

  @Test
  void confirmDeadOnARestartedNodeFoundsAStore() {
    assertThat(monitor.confirmDead(facts()))
        .containsExactly(new PairAction.FoundStore(B, config(FENCE).descendantOf(Council.CLUSTER)));
    assertThat(monitor.isAnswered()).isFalse();
    monitor.founded();
    assertThat(monitor.isAnswered()).isTrue();
  }

  @Test
  void aFollowerHasLeftOnceALaterReplySaysSoAndReturnsWithANewToken() {
    begin(follower(both(FENCE)));
    pass(100);
    monitor.leave(a.now());
    pass(10);
    assertThat(a.state.pair().token()).isZero();
    reply(false);
    assertThat(monitor.hasLeft(facts())).isFalse();
    pass(30);
    assertThat(sent().discarded()).isEqualTo(OWN);
    reply(false);
    assertThat(monitor.hasLeft(facts())).isTrue();
    pass(1_000);
    assertThat(a.state.pair().token()).isEqualTo(OWN + 2);
  }

  @Test
  void aFollowerWhoseDiskHangsLeaves() {
    begin(follower(both(FENCE)));
    stalled = true;
    pass(30);
    assertThat(sent().discarded()).isEqualTo(OWN);
  }

  @Test
  void aFollowerWhoseDiskIsFullLeavesAndFencesNobody() {
    begin(follower(both(FENCE)));
    a.tell(new RaftInput.PersistFailed(1, "full"));
    pass(2_000);
    assertThat(sent().discarded()).isEqualTo(OWN);
    assertThat(monitor.isFencing()).isFalse();
  }

  @Test
  void aTokenThatIsRecordedAfterThePeerDiscardedItGetsNobodyFenced() {
    begin(answered(alone(FENCE)).lead());
    hear(Council.CLUSTER, B, request(PEERS));
    hear(Council.CLUSTER, B, request(19));
    offer(a, 1, PEERS);
    pass(1_000);
    assertThat(a.state.members()).isEqualTo(alone(FENCE));
    assertThat(monitor.isFencing()).isFalse();
  }

  @Test
  void aLeavingNodeThatVotesWithAnOlderTokenLeavesWithANewOne() {
    begin(follower(Members.alone(B, A, config(FENCE))));
    monitor.leave(a.now());
    pass(10);
    receive(a, both(FENCE, 5, PEERS));
    pass(30);
    assertThat(a.state.pair().token()).isEqualTo(OWN + 2);
    receive(a, both(FENCE, OWN + 2, PEERS));
    pass(30);
    assertThat(sent().discarded()).isEqualTo(OWN + 2);
  }
}
