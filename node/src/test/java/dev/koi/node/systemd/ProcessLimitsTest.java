package dev.koi.node.systemd;

import static dev.koi.node.systemd.ProcessLimits.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProcessLimitsTest {

  @Test
  void eachGroupGetsWhatTheMachineGivesAUnit() {
    assertThat(ProcessLimits.of(16_000, NONE, 2400, 3)).isEqualTo(new ProcessLimits(14_400, 2400));
  }

  @Test
  void aLimitOfTheUnitIsSharedApartFromTheReserve() {
    assertThat(ProcessLimits.of(16_000, 600, NONE, 1)).isEqualTo(new ProcessLimits(472, 472));
    assertThat(ProcessLimits.of(16_000, 600, NONE, 2)).isEqualTo(new ProcessLimits(472, 413));
    assertThat(ProcessLimits.of(16_000, 150, NONE, 1)).isEqualTo(new ProcessLimits(100, 100));
  }

  @Test
  void withoutAnyOtherLimitTheMachineKeepsATenth() {
    assertThat(ProcessLimits.of(16_000, NONE, NONE, 1))
        .isEqualTo(new ProcessLimits(14_400, 14_400));
    assertThat(ProcessLimits.of(512, NONE, 2400, 1)).isEqualTo(new ProcessLimits(384, 384));
  }
}
