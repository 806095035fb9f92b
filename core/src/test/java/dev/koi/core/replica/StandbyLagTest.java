package dev.koi.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Message;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.Risk;
import dev.koi.core.runner.ReplicatedService;
import dev.koi.core.service.StandbyOf;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What a standby knows of its lag, and where a service with {@code standby_of} may run. */
class StandbyLagTest extends ReplicaFixture {
  private static final StandbyOf WITHIN_10 = new StandbyOf(GroupName.DEFAULT, 10L);

  private void monitor(long master, String... lines) {
    while (running == null) {
      awaitWake();
    }
    assertThat(lastSent().message())
        .isEqualTo(new Message.PositionRequest(GroupName.DEFAULT, new Epoch(2), 0));
    runner.replied(new Message.PositionReply(GroupName.DEFAULT, 0, Position.of(master)));
    exit(0, lines);
  }

  private String objection(boolean runsHere) {
    return runner.standbyState(now).objection(WITHIN_10, runsHere);
  }

  private void monitorAfter(long seconds, long master, long applied) {
    now = now.plus(Duration.ofSeconds(seconds));
    step();
    monitor(master, "KOI_READABLE " + applied, String.valueOf(master));
  }

  @Test
  void theLagInSecondsIsTheAgeOfTheOldestChangeThatIsNotApplied() {
    follow(2);
    monitor(100, "100");
    monitorAfter(3600, 100, 100);
    assertThat(report().lagSeconds()).as("beside an idle master").isZero();
    monitorAfter(10, 101, 100);
    monitorAfter(30, 102, 100);
    assertThat(report().lagSeconds()).isEqualTo(30);
    monitorAfter(8, 103, 101);
    assertThat(report().lagSeconds()).isEqualTo(8);
    monitorAfter(8, 103, 103);
    assertThat(report().lagSeconds()).isZero();
  }

  @Test
  void aDistantNodeWithoutALeaderSaysWhatItLacks() {
    distant = true;
    follow(2);
    monitor(130, "100");
    assertThat(report().policy().mayAcknowledge()).isFalse();
    now = now.plus(Duration.ofSeconds(3));
    step();
    assertThat(runner.problems()).as("while it hears a leader").isEmpty();
    group = null;
    step();
    assertThat(runner.problems().getFirst().text())
        .containsPattern("the master b last answered at 1970-01-01T00:00:0.Z, with position 130")
        .contains("This copy is at 100, which is 30 behind");
  }

  @Test
  void aLagOfHoursStaysAccurate() {
    follow(2);
    monitor(100, "100");
    for (int i = 1; i <= 300; i++) {
      monitorAfter(50, 100 + i, 100 + Math.max(0, i - 200));
    }
    assertThat(report().lagSeconds()).isBetween(9800L, 10_000L);
  }

  @Test
  void aFailoverIsSlowOnlyIfEverySuccessorLags() {
    follow(2);
    monitor(101, "100");
    monitorAfter(60, 101, 100);
    var close = report();
    monitorAfter(5, 101, 100);
    assertThat(Risk.SlowFailover.of(new TreeMap<>(Map.of(B, report()))))
        .contains(new Risk.SlowFailover(List.of(B.name())));
    assertThat(Risk.SlowFailover.of(new TreeMap<>(Map.of(A, close, B, report())))).isEmpty();
    assertThat(Risk.SlowFailover.of(new TreeMap<>())).isEmpty();
  }

  @Test
  void readsGoByWhatClientsSeeAndTheReportByWhatItHolds() {
    follow(2);
    assertThat(objection(false)).contains("no following standby");
    monitor(110, "100");
    assertThat(objection(false)).isNull();
    monitor(130, "KOI_READABLE 119", "128");
    assertThat(report().lag()).isEqualTo(2);
    assertThat(objection(true)).contains("max_lag");
    assertThat(runner.standbyState(now).objection(new StandbyOf(GroupName.DEFAULT, null), false))
        .isNull();
  }

  @Test
  void withoutAnswersOfTheMasterTheLagBecomesUnknownAndThenTheServiceLeaves() {
    follow(2);
    monitor(100, "100");
    Moment last = now;
    while (objection(true) == null) {
      assertThat(objection(false) == null).isEqualTo(now.since(last).toSeconds() < 5);
      awaitWake();
      if (running != null) {
        exit(0, "100");
      }
    }
    assertThat(now.since(last)).isEqualTo(Duration.ofSeconds(10));
    assertThat(report().lag()).isNull();
  }

  @Test
  void itStaysWhileThereIsNoMasterAndLeavesANodeThatIsPromotedOrDown() {
    follow(2);
    monitor(100, "100");
    ReplicaSet set = group.replicas();
    agree(2, null, set);
    now = now.plus(Duration.ofMinutes(5));
    step();
    assertThat(objection(true)).isNull();
    assertThat(objection(false)).isNotNull();
    enter(ReplicatedService.Stage.DOWN);
    assertThat(objection(true)).isNotNull();
  }

  @Test
  void theMasterAnswersWithoutANewCall() {
    promote();
    assertThat(objection(true)).contains("is the master");
    var reply = runner.requested(B.id(), new Message.PositionRequest(GroupName.DEFAULT, held, 0));
    step();
    assertThat(running).isNull();
    assertThat(reply).isEqualTo(new Message.PositionReply(GroupName.DEFAULT, 0, Position.of(101)));
  }

  @Test
  void thePositionIsReadWithEachStatusAndAlsoBesideOneThatHangs() {
    follow(2);
    now = now.plus(Duration.ofMillis(400));
    checking = true;
    step();
    assertThat(running).as("so soon after the last call").isNull();
    checking = false;
    step();
    now = now.plus(Duration.ofMillis(200));
    checking = true;
    step();
    assertThat(task()).isInstanceOf(ReplicaTask.Monitor.class);
    exit(0, "100");
    assertThat(awaitWake()).isEqualTo(Duration.ofMillis(1100));
    exit(0, "100");
    assertThat(awaitWake()).isEqualTo(Duration.ofSeconds(1));
  }
}
