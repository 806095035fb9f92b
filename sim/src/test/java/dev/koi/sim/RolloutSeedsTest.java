package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fixed seeds of the scenario {@code rollouts}. */
class RolloutSeedsTest {

  private static Tally run(long seed, Duration length) {
    World.Outcome outcome = World.of(seed, Shape.Scenario.ROLLOUTS, null, null).run(length);
    assertThat(outcome.violations()).as("bin/sim --scenario rollouts --trace %d", seed).isEmpty();
    return outcome.tally();
  }

  @Test
  void aBadRevisionIsTakenBackAlthoughANodeIsLost() {
    Tally tally = run(1, Duration.ofSeconds(21));

    assertThat(tally.staged).isOne();
    assertThat(tally.takenBack).isOne();
    assertThat(tally.settled).isEqualTo(2);
  }

  @Test
  @Tag("slow")
  void aMasterStaysWhenItsOnlyServiceRestartsInPlace() {
    assertThat(run(5, Duration.ofSeconds(90)).trials).isGreaterThanOrEqualTo(3);
  }

  /** The leader's own runner still gives up a withdrawn epoch, on a slow disk. */
  @Test
  @Tag("slow")
  void aStepThatANodeDeclinesIsNotOrderedAgainAtOnce() {
    assertThat(run(6, Duration.ofMinutes(5)).settled).isPositive();
  }

  @Test
  @Tag("slow")
  void aReplicatedMasterStaysWhenItRestartsInPlace() {
    assertThat(run(8, Duration.ofSeconds(85)).trials).isGreaterThanOrEqualTo(3);
  }
}
