package dev.koi.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.node.port.Measurements;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MetricsTest {

  @Test
  void theSeriesOfRemovedGroupsAreDropped() {
    Metrics metrics = new Metrics();
    for (int number = 0; number < 513; number++) {
      assertThat(metrics.needsPruning()).isFalse();
      metrics.record(new Measurements.ScriptRun("g" + number, "db", "start", Duration.ofMillis(1)));
    }
    assertThat(metrics.needsPruning()).isTrue();
    metrics.retain(Set.of("g7"));
    assertThat(metrics.needsPruning()).isFalse();
    assertThat(
            metrics.snapshots().stream()
                .flatMap(metric -> metric.getDataPoints().stream())
                .map(point -> point.getLabels().get("group"))
                .filter(Objects::nonNull))
        .containsExactly("g7");
  }
}
