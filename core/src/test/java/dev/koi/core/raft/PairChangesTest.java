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
import static dev.koi.core.raft.PairMembers.setToken;
import static dev.koi.core.raft.PairMembers.started;
import static dev.koi.core.raft.PairMembers.view;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.MemberId;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.raft.RaftMessage.Accepted;
import dev.koi.core.reason.RaftReason;
import dev.koi.core.reason.RaftReason.PeerLoss;
import dev.koi.core.reason.RaftReason.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What Raft allows a member of a pair (SAFETY P1 to P6). */
class PairChangesTest {

  private static List<RaftOutput> lose(Lone a, PeerLoss cause) {
    return a.tell(new RaftInput.ContinueAlone(cause, 0));
  }

  private static List<Refusal> change(Lone a, MembersChange change) {
    return Lone.refusals(a.tell(new RaftInput.ChangeMembers(1, change)));
  }

  private static List<RaftOutput.Send> sends(List<RaftOutput> outputs) {
    return Lone.all(outputs, RaftOutput.Send.class);
  }

  @Test
  void aTiebreakCountsOnceBothHaveCommittedIt() {
    Lone a = answered(Council.voters("a", "b")).leadFirmly();
    offer(a, 1, PEERS);
    assertThat(view(a).isActive()).isFalse();
    a.tell(new RaftInput.SetTiebreak(MANUAL));
    a.tell(new RaftInput.SetTiebreak(FENCE));
    assertThat(view(a).latest()).isEqualTo(config(MANUAL));
    assertThat(view(a).since()).isEqualTo(2);
    assertThat(view(a).isActive()).isTrue();
    assertThat(view(a).actsAlone()).isFalse();
    assertThat(a.reasons).contains(new RaftReason.TiebreakChanged(MANUAL));

    a.ack("b", 2);
    assertThat(view(a).actsAlone()).isTrue();
    a.tell(new RaftInput.SetTiebreak(Tiebreak.NONE));
    assertThat(view(a).isActive()).isTrue();
    a.ack("b", 3);
    assertThat(view(a).isActive()).isFalse();
  }

  @Test
  void onlyALeaderOfTwoVotersChangesTheTiebreak() {
    for (Lone a :
        List.of(
            follower(both(FENCE)),
            answered(alone(FENCE)).lead(),
            Lone.of("a", "b", "c").leadFirmly())) {
      Members before = a.state.members();
      a.tell(new RaftInput.SetTiebreak(MANUAL));
      assertThat(a.state.members()).isEqualTo(before);
    }
  }

  @Test
  void aLeaderActsAloneOnlyAfterItsFirstCommit() {
    Lone a = answered(both(MANUAL)).lead();
    lose(a, PeerLoss.SILENT);
    a.pass(1_000);
    assertThat(a.state.leads()).isFalse();

    a.leadFirmly().pass(1_000);
    assertThat(a.tell(new RaftInput.Read(7))).contains(new RaftOutput.ReadReady(7, 2));
    assertThat(Lone.committed(a.propose("x"))).isEmpty();
  }

  @Test
  void silenceSufficesOnlyIfTheCommittedAndTheLatestTiebreakAreManual() {
    for (Tiebreak committed : List.of(MANUAL, FENCE)) {
      for (Tiebreak latest : List.of(MANUAL, FENCE)) {
        Lone a = leader(committed);
        a.tell(new RaftInput.SetTiebreak(latest));
        assertThat(view(a).mayFence()).isEqualTo(committed == FENCE);
        lose(a, PeerLoss.SILENT);
        assertThat(view(a).peerVotes()).isEqualTo(committed == FENCE || latest == FENCE);
        lose(a, PeerLoss.CONFIRMED_DEAD);
        assertThat(a.state.members()).isEqualTo(alone(committed));
        assertThat(a.state.commit()).isEqualTo(3);
        assertThat(view(a).mayFence()).isFalse();
      }
    }
  }

  @Test
  void aRequestToLeaveMustNameTheRecordedTokenAndEndsATransfer() {
    Lone a = leader(FENCE);
    a.tell(new RaftInput.Transfer(5, B));
    assertThat(view(a).isSettled()).isFalse();
    a.tell(new RaftInput.ContinueAlone(PeerLoss.LEFT, OWN));
    assertThat(view(a).peerVotes()).isTrue();

    assertThat(a.tell(new RaftInput.ContinueAlone(PeerLoss.LEFT, PEERS)))
        .contains(new RaftOutput.Refused(5, new Refusal.NoSuccessor(B)));
    assertThat(a.reasons).contains(new RaftReason.ContinuesAlone(B, PeerLoss.LEFT));
    assertThat(view(a).isSettled()).isTrue();
  }

  @Test
  void thePeerLearnsOfItsRemovalOnlyOnceThatIsOnDisk() {
    Lone a = leader(FENCE);
    a.slowDisk = true;
    assertThat(lose(a, PeerLoss.FENCED))
        .hasOnlyElementsOfType(RaftOutput.Persist.class)
        .isNotEmpty();
    assertThat(sends(a.pass(40))).isEmpty();
    a.diskDone();
    assertThat(sends(a.pass(40))).isNotEmpty();
  }

  @Test
  void aTakeoverRaisesTheTermAndWaitsFromNow() {
    Lone a = follower(both(FENCE));
    a.pass(100);
    assertThat(view(a).mayFence()).isTrue();
    assertThat(lose(a, PeerLoss.FENCED)).contains(new RaftOutput.Elected(2, a.now()));
    assertThat(a.state.ballot()).isEqualTo(new Ballot(2, A));
    assertThat(a.reasons).contains(new RaftReason.Won(2, 1, 1));
    assertThat(a.state.members()).isEqualTo(alone(FENCE));
    assertThat(a.state.mayAct()).isTrue();
  }

  @Test
  void aLeaderWithoutACommitResignsBeforeItTakesOver() {
    Lone a = answered(both(FENCE)).lead();
    assertThat(Lone.all(lose(a, PeerLoss.FENCED), RaftOutput.Deposed.class)).hasSize(1);
    assertThat(a.state.term()).isEqualTo(2);
  }

  @Test
  void aTakeoverNeedsFenceItsTokenAndACommittedConfiguration() {
    Lone uncommitted = follower(both(FENCE));
    receive(uncommitted, both(FENCE));
    for (Lone a :
        List.of(
            uncommitted,
            follower(both(MANUAL)),
            follower(both(FENCE, 13, PEERS)),
            started(both(FENCE)),
            Lone.of("a", "b", "c"))) {
      assertThat(view(a).mayFence()).isFalse();
      assertThat(lose(a, PeerLoss.CONFIRMED_DEAD)).isEmpty();
    }
  }

  @Test
  void aTokenIsRecordedFromAReplyThatHasTheLatestConfiguration() {
    Lone a = leader(FENCE);
    offer(a, 1, PEERS);
    offer(a, 1, 23);
    a.ack("b", 2);
    offer(a, 1, PEERS);
    assertThat(a.state.members()).isEqualTo(both(FENCE, OWN, 23));
    setToken(a, 0);
    offer(a, 2, 23);
    assertThat(a.state.last()).isEqualTo(2);
    setToken(a, 13);
    offer(a, 2, 23);
    assertThat(a.state.members()).isEqualTo(both(FENCE, 13, 23));
  }

  @Test
  void aLearnerVotesAgainOnceItHasCaughtUpAndHasAToken() {
    Lone a = answered(alone(FENCE)).lead();
    a.propose("x");
    a.pass(1_000);
    offer(a, 1, PEERS);
    a.pass(1_000);
    assertThat(view(a).peerVotes()).isFalse();
    offer(a, 2, PEERS);
    assertThat(a.state.members()).isEqualTo(both(FENCE));
  }

  @Test
  void aFollowerRepeatsANewTokenUntilItIsRecorded() {
    Lone a = follower(both(FENCE));
    RaftInput heard = new RaftInput.LeaderHeard(B, 1, Duration.ZERO);
    assertThat(Lone.the(setToken(a, 13), "b", Accepted.class).token()).isEqualTo(13);
    assertThat(setToken(a, 13)).isEmpty();
    assertThat(sends(a.tell(heard))).hasSize(1);
    receive(a, both(FENCE, 13, PEERS));
    assertThat(a.tell(heard)).isEmpty();
    setToken(a, 0);
    assertThat(a.tell(heard)).isEmpty();
  }

  @Test
  void anIdleLeaderAsksForRepliesUntilItsOwnTokenIsRecorded() {
    for (long token : new long[] {OWN, 13}) {
      Lone a = leader(FENCE);
      a.pass(1);
      a.confirm("b", 0);
      setToken(a, token);
      a.tell(
          new RaftInput.Beat(
              a.now().plus(Duration.ofMillis(100)), Map.of(B, a.now()), Duration.ZERO));
      assertThat(sends(a.pass(50))).hasSize(token == OWN ? 0 : 1);
    }
  }

  @Test
  void aStartingNodeStandsOnlyAfterItsAnswerAndTheOnlyVoterAtOnce() {
    Lone a = started(alone(MANUAL));
    assertThat(a.pass(1_000)).isEmpty();
    setToken(a, OWN);
    a.pass(0);
    assertThat(a.state.mayAct()).isTrue();
    assertThat(answered(both(MANUAL)).pass(0)).isEmpty();
    Lone learner = answered(Members.alone(B, A, config(MANUAL)));
    assertThat(learner.pass(1_000)).isEmpty();
    assertThat(view(learner).votes()).isFalse();
  }

  @Test
  void nothingIsSentOrHeardWhileTheAgentRuns() {
    Lone a = leader(FENCE);
    a.tell(new RaftInput.UpdatePair(new PairState(OWN, true, true)));
    assertThat(a.pass(40)).isEmpty();
    a.heartbeat("b", 5);
    assertThat(a.state.leads()).isTrue();
  }

  @Test
  void onlyAPeerWithoutAVoteIsReplacedOrRemovedAndNoThirdJoins() {
    Lone a = leader(MANUAL);
    Refusal refusal = new Refusal.TiebreakSet();
    assertThat(change(a, new MembersChange.Remove(B))).containsExactly(refusal);
    lose(a, PeerLoss.SILENT);
    a.ack("b", 2);
    assertThat(change(a, new MembersChange.Promote(B))).containsExactly(refusal);
    assertThat(change(a, new MembersChange.AddLearner(Council.member("c"))))
        .containsExactly(refusal);

    MemberId again = new MemberId(B.name(), new UUID(7, 7));
    change(a, new MembersChange.AddLearner(again));
    assertThat(a.state.members()).isEqualTo(Members.alone(A, again, config(MANUAL)));
    change(a, new MembersChange.Remove(again));
    assertThat(a.state.members()).isEqualTo(Council.voters("a"));
  }
}
