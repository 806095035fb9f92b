package dev.koi.node.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class DiskSleepTest {

  private static Optional<DiskSleep> sleep(String state, int pid, int switches) {
    return DiskSleep.parse(
        "Name:\tserver\nState:\t%s\nPid:\t%d\nvoluntary_ctxt_switches:\t%d\n"
            .formatted(state, pid, switches));
  }

  @Test
  void aSleepIsTheSameUntilItsThreadHasRun() {
    assertThat(sleep("D (disk sleep)", 7, 40))
        .isPresent()
        .isEqualTo(sleep("D (disk sleep)", 7, 40))
        .isNotEqualTo(sleep("D (disk sleep)", 7, 41))
        .isNotEqualTo(sleep("D (disk sleep)", 8, 40));
  }

  @Test
  void aServerThatIsStoppedDeadlockedOrLoopingWaitsForNoDisk() {
    assertThat(sleep("T (stopped)", 7, 40)).isEmpty();
    assertThat(sleep("S (sleeping)", 7, 40)).isEmpty();
    assertThat(sleep("R (running)", 7, 40)).isEmpty();
  }
}
