package dev.koi.drivers.kit.io;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.kit.contract.Invocation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConditionsTest {
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir Path data;
  @TempDir Path timers;

  private Conditions with(Path folder) {
    return Conditions.of(
        new Invocation("status", data, Map.of("KOI_TIMERS", folder.toString())), data);
  }

  @Test
  void aConditionLastsWhileItsValueStaysAndLeavesTheDataDiskAlone() {
    assertThat(
            Stream.of("a b", "a b", "c")
                .map(value -> with(timers).hasLasted("x", Duration.ZERO, value)))
        .containsExactly(false, true, false);
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void aTimerThatCannotBeWrittenRunsInMemory() {
    Conditions conditions = with(timers.resolve("missing"));
    assertThat(conditions.hasLasted("x", DAY)).isFalse();
    assertThat(conditions.hasLasted("x", Duration.ZERO)).isTrue();
    assertThat(Stream.of(1, 2).map(_ -> conditions.isDue("task", DAY)))
        .containsExactly(true, false);
    conditions.clearAll();
    assertThat(conditions.hasLasted("x", Duration.ZERO)).isFalse();
  }

  @Test
  void anEventOutlastsTheConditions() {
    Conditions conditions = with(timers);
    conditions.recordEvent("x");
    conditions.clearAll();
    assertThat(conditions.happenedWithin("x", DAY)).isTrue();
    assertThat(conditions.happenedWithin("x", Duration.ZERO)).isFalse();
    conditions.forgetEvent("x");
    assertThat(conditions.happenedWithin("x", DAY)).isFalse();
  }

  @Test
  void theCheckOfTheDiskWritesToIt() {
    with(timers).checkDisk(_ -> {});
    assertThat(data).isNotEmptyDirectory();
  }
}
