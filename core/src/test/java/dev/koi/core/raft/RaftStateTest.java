package dev.koi.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.collect.Bytes;
import dev.koi.core.name.MemberId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What others ask a member's state. */
class RaftStateTest {

  private static final MemberId B = Council.member("b");

  @Test
  void whenItLastHeardALeaderOrLedItself() {
    Lone a = Lone.of("a", "b", "c");
    assertThat(a.state.heardLeader()).isNull();
    a.pass(20);
    a.heartbeat("b", 1);
    a.pass(20);
    assertThat(a.state.heardLeader()).isEqualTo(a.now().minus(Duration.ofMillis(20)));
    a.leadFirmly();
    assertThat(a.state.heardLeader()).as("it leads").isEqualTo(a.now());
  }

  @Test
  void howFarAFollowerIsBehindAndSinceWhenItIsSilent() {
    Lone a = Lone.of("a", "b", "c").leadFirmly();
    a.propose("x");
    a.pass(30);
    assertThat(a.state.last()).isEqualTo(2);
    assertThat(a.state.follower(B, a.now()))
        .isEqualTo(new RaftState.Follower(1, Duration.ofMillis(30), true));
    a.ack("b", 2);
    assertThat(a.state.follower(B, a.now())).isEqualTo(new RaftState.Follower(2, Duration.ZERO, true));
    assertThat(a.state.follower(Council.member("d"), a.now())).as("no member").isNull();
    assertThat(Lone.of("a", "b").state.follower(B, a.now())).as("does not lead").isNull();
  }

  /** Its own disk would not help: the others are asked at once. */
  @Test
  void aLeaderAwaitsOthersUnlessOneOfThemHasWhatIsNotAgreedYet() {
    Lone a = Lone.of("a", "b", "c");
    assertThat(a.state.awaitsOthers()).as("does not lead").isFalse();
    a.leadFirmly();
    a.slowDisk = true;
    a.propose("x");
    assertThat(a.state.awaitsOthers()).isTrue();
    a.ack("b", 2);
    assertThat(a.state.awaitsOthers()).as("only its own disk is waited for").isFalse();
  }

  @Test
  void oneSnapshotAtATimeIsOnItsWayToTheDisk() {
    Lone a = Lone.of("a", "b", "c").leadFirmly();
    assertThat(a.state.isSavingSnapshot()).isFalse();
    a.slowDisk = true;
    a.tell(new RaftInput.SnapshotTaken(1, Council.bytes("all of it")));
    assertThat(a.state.isSavingSnapshot()).isTrue();
    a.diskDone();
    assertThat(a.state.isSavingSnapshot()).isFalse();
  }

  /** Whoever simulates compares states, and prints them. */
  @Test
  void logsAndBytesAreEqualIfWhatTheyHoldIs() {
    Log log = Lone.withLog(1, 1, 2).state.log();
    assertThat(log).isEqualTo(Lone.withLog(1, 1, 2).state.log()).hasToString("(0..3]");
    assertThat(log).hasSameHashCodeAs(Lone.withLog(1, 1, 2).state.log());
    assertThat(log).isNotEqualTo(Lone.withLog(1, 2, 2).state.log()).isNotEqualTo(log.compact(1));
    Bytes bytes = Bytes.copyOf(new byte[] {1, 2});
    assertThat(bytes).isEqualTo(Bytes.wrap(new byte[] {1, 2})).hasToString("2 bytes");
    assertThat(bytes).hasSameHashCodeAs(Bytes.wrap(new byte[] {1, 2}));
    assertThat(List.of(Bytes.NONE, Bytes.wrap(new byte[] {1, 3}))).doesNotContain(bytes);
    assertThat(bytes.view().get(1)).isEqualTo((byte) 2);
  }

  @Test
  void aCopyDoesNotFollowItsSource() {
    byte[] source = {1, 2};
    Bytes copy = Bytes.copyOf(source);
    source[0] = 9;
    assertThat(copy.toArray()).containsExactly(1, 2);
  }
}
