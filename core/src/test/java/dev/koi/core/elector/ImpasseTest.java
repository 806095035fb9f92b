package dev.koi.core.elector;

import static dev.koi.core.name.GroupName.DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.collect.PersistentMap;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.name.Cast;
import dev.koi.core.name.GroupName;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.reason.ElectorReason.Waiting;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ImpasseTest {

  private static final Decision NOBODY =
      new Decision(List.of(), List.of(new Waiting(DEFAULT, new Obstacle.NoCandidate())),
          PersistentMap.empty(), PersistentMap.empty(), PersistentMap.empty(), PersistentMap.empty());
  private static final Decision SOMEBODY = new Decision(List.of(), List.of(), PersistentMap.empty(),
      PersistentMap.empty(), PersistentMap.empty(), PersistentMap.empty());
  private static final Duration AT_ONCE = Duration.ZERO;
  private static final Duration TWO_SECONDS = Duration.ofSeconds(2);
  private static final Duration BREATH = Duration.ofMillis(1);

  private Chamber chamber = new Chamber("a", "b", "c");
  private Impasse impasse = Impasse.NONE;
  private boolean mayLead = true;

  @Test
  void whoHearsARunnerThatThisLeaderDoesNotHearLeadsAfterTwoSeconds() {
    chamber.subject("c").hears = List.of(Cast.node("d"));
    assertThat(leader(AT_ONCE, NOBODY)).isNull();
    assertThat(leader(TWO_SECONDS, NOBODY)).isNull();
    assertThat(leader(BREATH, NOBODY)).isEqualTo("c");
  }

  @Test
  void amongManyNodesTheOtherElectorMustHearMoreForTwoSecondsWithoutABreak() {
    chamber = new Chamber("abcdefghijklmnopqrstuvwxy".split("", 25));
    leader(AT_ONCE, NOBODY);
    chamber.subject("c").hears = List.of(Cast.node("z"));
    assertThat(leader(TWO_SECONDS.plus(BREATH), NOBODY)).isNull();
    chamber.subject("c").hears = List.of();
    assertThat(leader(TWO_SECONDS, NOBODY)).isNull();
    chamber.subject("c").hears = List.of(Cast.node("z"));
    assertThat(leader(BREATH, NOBODY)).isNull();
    assertThat(leader(TWO_SECONDS, NOBODY)).isEqualTo("c");
  }

  @Test
  void aRunnerThatFellSilentIsOneToo() {
    chamber.subject("b").hears = List.of(Cast.node("c"));
    leader(AT_ONCE, NOBODY);
    chamber.subject("c").heard = false;
    assertThat(leader(TWO_SECONDS.plus(BREATH), NOBODY)).isEqualTo("b");
  }

  @Test
  void whoHearsNoMoreThanThisLeaderWouldKnowOfNoneEither() {
    chamber.subject("b").hears = List.of(Cast.node("a"), Cast.node("c"));
    leader(AT_ONCE, NOBODY);
    assertThat(leader(TWO_SECONDS.plus(BREATH), NOBODY)).isNull();
  }

  @Test
  void anElectorThatFellSilentCouldNotBeMasterAnyway() {
    chamber.subject("b").hears = List.of(Cast.node("c"));
    chamber.subject("c").runner = false;
    leader(AT_ONCE, NOBODY);
    chamber.subject("c").heard = false;
    assertThat(leader(TWO_SECONDS.plus(BREATH), NOBODY)).isNull();
  }

  @Test
  void onlyWhoFollowsThisLeaderAndMayLeadTakesOver() {
    chamber.subject("b").hears = List.of(Cast.node("d"));
    mayLead = false;
    leader(AT_ONCE, NOBODY);
    assertThat(leader(TWO_SECONDS.plus(BREATH), NOBODY)).isNull();
    mayLead = true;
    chamber.subject("b").follows = "c";
    assertThat(leader(BREATH, NOBODY)).isNull();
    chamber.subject("b").follows = "a";
    assertThat(leader(BREATH, NOBODY)).isEqualTo("b");
  }

  @Test
  void aCandidateInBetweenBeginsTheTwoSecondsAnew() {
    chamber.subject("b").hears = List.of(Cast.node("d"));
    leader(AT_ONCE, NOBODY);
    assertThat(leader(TWO_SECONDS, SOMEBODY)).isNull();
    assertThat(leader(BREATH, NOBODY)).isNull();
    assertThat(leader(TWO_SECONDS, NOBODY)).isNull();
    assertThat(leader(BREATH, NOBODY)).isEqualTo("b");
  }

  /** Else two leaders that know of no candidate would hand over to one another for ever. */
  @Test
  void whoHandedOverRestsForAMinute() {
    chamber.subject("b").hears = List.of(Cast.node("d"));
    leader(AT_ONCE, NOBODY);
    assertThat(leader(TWO_SECONDS.plus(BREATH), NOBODY)).isEqualTo("b");
    leader(AT_ONCE, NOBODY);
    assertThat(leader(Duration.ofMinutes(1), NOBODY)).isNull();
    assertThat(leader(BREATH, NOBODY)).isEqualTo("b");
  }

  @Test
  void whereRunnersAskForAStrongerClassAnElectorLeadsThatAsksForItToo() {
    chamber.subjects.forEach(s -> s.runner = !s.name.equals("a"));
    Subject c = chamber.subject("c");
    c.guards = c.guards.asking(GroupClass.WATCHDOG);
    leader(AT_ONCE, NOBODY);
    assertThat(leader(TWO_SECONDS.plus(BREATH), NOBODY)).isEqualTo("c");
  }

  @Test
  void aLeaderWhoseClockIsTheOddOneGivesWay() {
    chamber.subject("b").ratePercent = 110;
    chamber.after(Duration.ofMinutes(3));
    leader(AT_ONCE, NOBODY);
    assertThat(leader(TWO_SECONDS.plus(BREATH), NOBODY)).as("b's is the odd one").isNull();
    chamber.subject("c").ratePercent = 110;
    chamber.after(Duration.ofMinutes(4));
    assertThat(leader(BREATH, NOBODY)).isEqualTo("b");
  }

  /** Who leads in this one's place after a while, null: nobody does. */
  private @Nullable String leader(Duration more, Decision decision) {
    Impasse.Step step = impasse.step(chamber.after(more), lacksCandidate(decision), _ -> mayLead);
    impasse = step.next();
    Peer leader = step.leader();
    return leader == null ? null : Cast.letter(leader.id());
  }

  private static GroupName lacksCandidate(Decision decision) {
    for (ElectorReason reason : decision.reasons()) {
      if (reason instanceof ElectorReason.Waiting w && w.obstacle() instanceof Obstacle.NoCandidate) {
        return w.group();
      }
    }
    return null;
  }
}
