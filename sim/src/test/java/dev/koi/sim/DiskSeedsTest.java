package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fixed seeds of the scenario {@code disk}. */
class DiskSeedsTest {

  @Test
  @Tag("slow")
  void oneNodeCanWriteInEveryEpisode() {
    List<String> faults = new ArrayList<>();
    for (long seed = 1; seed <= 8; seed++) {
      World.Outcome outcome =
          World.of(seed, Shape.Scenario.DISK, null, null).run(Duration.ofMinutes(2));
      assertThat(outcome.violations()).as("bin/sim --scenario disk --trace %d", seed).isEmpty();
      faults.addAll(outcome.faults());
    }
    assertThat(String.join("\n", faults))
        .contains(
            "is paused", "is killed", "loses power", "is cut off", "is removed", "the device");
  }
}
