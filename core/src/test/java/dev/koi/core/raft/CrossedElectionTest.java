package dev.koi.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.raft.RaftMessage.PreVote;
import dev.koi.core.raft.RaftMessage.PreVoted;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Member a has missed its leader b and has just asked c, whose own request is under way. */
class CrossedElectionTest {

  private final Lone a = new Lone(Stored.founder(Council.voters("a", "b", "c")));

  CrossedElectionTest() {
    a.append("b", 1, 0, 0, Lone.entry(1, 1, "x"));
    assertThat(Lone.sent(a.pass(180), "c", PreVote.class)).isNotNull();
  }

  private static PreVoted answer(List<RaftOutput> outputs) {
    return Lone.sent(outputs, "c", PreVoted.class);
  }

  @Test
  void theLowerIdLeavesTheRequestUnansweredOnlyUntilItRepeatsItsOwn() {
    assertThat(answer(a.hear("c", 2, new PreVote(1, 1)))).isNull();
    a.pass(10);
    assertThat(answer(a.hear("c", 2, new PreVote(1, 1)))).isEqualTo(new PreVoted(true));
  }

  @Test
  void theTimeThatACandidatesOwnDiskTookIsLeftToTheVoters() {
    a.slowDisk = true;
    a.hear("c", 2, new PreVoted(true));
    a.pass(120);
    a.diskDone();
    a.pass(120);
    a.hear("c", 2, new RaftMessage.Voted(true, Duration.ZERO));
    assertThat(a.state.role()).isInstanceOf(Role.Leader.class);
  }

  @Test
  void aLongerLogIsAnsweredAtOnce() {
    assertThat(answer(a.hear("c", 2, new PreVote(2, 1)))).isEqualTo(new PreVoted(true));
  }

  @Test
  void aVoterThatHasRefusedIsAnsweredAtOnce() {
    a.hear("c", 1, new PreVoted(false));
    assertThat(answer(a.hear("c", 2, new PreVote(1, 1)))).isEqualTo(new PreVoted(true));
  }
}
