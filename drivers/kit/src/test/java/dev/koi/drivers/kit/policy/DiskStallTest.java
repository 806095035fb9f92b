package dev.koi.drivers.kit.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.drivers.kit.contract.Failure;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class DiskStallTest {

  @Test
  void aStallIsReportedAfterTenSecondsAndFailsAfterAMinute() {
    assertThat(DiskStall.judge("/data", Duration.ofSeconds(9))).isEmpty();
    assertThat(DiskStall.judge("/data", Duration.ofSeconds(10))).isPresent();
    assertThat(DiskStall.judge("/data", Duration.ofSeconds(59))).isPresent();
    assertThatThrownBy(() -> DiskStall.judge("/data", Duration.ofSeconds(60)))
        .isInstanceOf(Failure.class);
  }
}
