package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fixed seeds of the scenario {@code groups}. */
class GroupSeedsTest {

  private static Tally run(long first, long last, Duration length) {
    Tally total = new Tally();
    for (long seed = first; seed <= last; seed++) {
      World.Outcome outcome = World.of(seed, Shape.Scenario.GROUPS, null, null).run(length);
      assertThat(outcome.violations()).as("bin/sim --scenario groups --trace %d", seed).isEmpty();
      total.add(outcome.tally());
    }
    return total;
  }

  @Test
  @Tag("slow")
  void eachGroupGetsOneMasterAndAnOrderDisturbsNoOther() {
    Tally tally = run(3, 3, Duration.ofMinutes(1));

    assertThat(tally.trials).isPositive();
    assertThat(tally.failovers).isPositive();
  }

  @Test
  @Tag("slow")
  void aStopIsTakenBackOnANodeThatHasLeftTheRunners() {
    Tally tally = run(3500011, 3500011, Duration.ofMinutes(10));

    assertThat(tally.trials).isPositive();
  }

  @Test
  @Tag("slow")
  void nothingIsViolatedWhateverAnAdministratorDoesMeanwhile() {
    Tally tally = run(1, 24, Duration.ofMinutes(3));

    assertThat(GroupFault.values()).allMatch(fault -> tally.times(fault) > 0);
  }
}
