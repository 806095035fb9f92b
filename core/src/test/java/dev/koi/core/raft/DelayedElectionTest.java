package dev.koi.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.raft.RaftMessage.PreVote;
import dev.koi.core.raft.RaftMessage.Vote;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Member a is a witness: its time-out is 180 ms, and its delay 300 ms. It has just heard b. */
class DelayedElectionTest {

  private final Lone a = following(Duration.ofMillis(300));

  private static Lone following(Duration delay) {
    RaftSettings.Pace fast = Council.FAST;
    Lone member =
        new Lone(
            Stored.founder(Council.voters("a", "b", "c")),
            new RaftSettings.Pace(fast.heartbeat(), fast.shortest(), fast.longest(), delay));
    member.append("b", 1, 0, 0, Lone.entry(1, 1, "x"));
    return member;
  }

  private static boolean stands(List<RaftOutput> outputs) {
    return Lone.sent(outputs, "c", PreVote.class) != null;
  }

  @Test
  void itWaitsWhileAnotherVoterCanWin() {
    a.pass(200);
    a.hear("c", 2, new PreVote(1, 1));
    assertThat(stands(a.pass(279))).isFalse();
    assertThat(stands(a.pass(1))).isTrue();
  }

  @Test
  void itStandsOnceItHasRefusedAShorterLog() {
    a.pass(200);
    a.hear("c", 2, new PreVote(0, 0));
    assertThat(stands(a.pass(1))).isTrue();
  }

  @Test
  void itStandsOnceItHasRefusedTheSuccessorOfALeaderThatIsGone() {
    a.hear("c", 2, new Vote(0, 0, true));
    assertThat(stands(a.pass(180))).isTrue();
  }

  @Test
  void afterRefusingAnEarlyRequestItWaitsOnlyForTheLeader() {
    a.pass(170);
    a.hear("c", 2, new PreVote(1, 1));
    assertThat(stands(a.pass(9))).isFalse();
    assertThat(stands(a.pass(1))).isTrue();
  }

  @Test
  void theLeadersNextHeartbeatRestoresTheDelay() {
    a.hear("c", 2, new PreVote(0, 0));
    a.heartbeat("b", 1);
    assertThat(stands(a.pass(479))).isFalse();
  }

  @Test
  void aVoterWithoutADelayKeepsItsRandomTimeOut() {
    Lone voter = following(Duration.ZERO);
    voter.draw = Duration.ofMillis(100).toNanos();
    voter.heartbeat("b", 1);
    voter.hear("c", 2, new PreVote(0, 0));
    assertThat(stands(voter.pass(279))).isFalse();
  }
}
