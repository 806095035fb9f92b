package dev.koi.core.elector;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.elector.FenceDeviceMonitor.Result;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FenceDeviceMonitorTest {
  private static final NodeName A = new NodeName("a");
  private static final Moment START = Moment.ofMillis(0);
  private static final Result PASSED = new Result.Passed();
  private static final Result FAILED = new Result.Failed("no login");

  private final FenceDeviceMonitor monitor = new FenceDeviceMonitor(() -> 0);

  private void tested(Result... results) {
    monitor.watch(List.of(A), START);
    for (Result result : results) {
      monitor.tested(A, result, Duration.ofMinutes(1), START);
    }
  }

  @Test
  void onlyFailuresInARowCountAndEachIsSoonRetried() {
    tested(FAILED, PASSED, FAILED, FAILED);
    assertThat(monitor.result(A)).isEqualTo(PASSED);
    assertThat(monitor.due(Moment.ofMillis(3_000))).isEqualTo(A);
    tested(FAILED);
    assertThat(monitor.result(A)).isEqualTo(FAILED);
    assertThat(monitor.due(Moment.ofMillis(59_000))).isNull();
    assertThat(monitor.due(Moment.ofMillis(60_000))).isEqualTo(A);
  }

  @Test
  void newSettingsAreTestedAtOnceButOnlyASuccessEndsTheFailure() {
    tested(FAILED, FAILED, FAILED);
    monitor.retestAll(START);
    assertThat(monitor.due(START)).isEqualTo(A);
    assertThat(monitor.result(A)).isEqualTo(FAILED);
    tested(PASSED);
    assertThat(monitor.result(A)).isEqualTo(PASSED);
  }
}
