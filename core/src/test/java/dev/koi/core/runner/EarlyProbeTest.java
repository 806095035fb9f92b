package dev.koi.core.runner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EarlyProbeTest {

  private final EarlyProbe probe =
      new EarlyProbe(command("probe", "192.0.2.10"), Map.of(), Duration.ofSeconds(1));
  private final Moment unanswered = Moment.ofMillis(5_000);

  private static List<String> command(String verb, String address) {
    return TypeAdapter.guard(List.of("vip", verb, address));
  }

  @Test
  void itCoversAPromoteOfTheSameAddressWhileItIsValid() {
    List<String> promote = command("promote", "192.0.2.10");
    assertThat(probe.covers(promote, unanswered, Moment.ofMillis(6_000))).isTrue();
    assertThat(probe.covers(promote, unanswered, Moment.ofMillis(6_001))).isFalse();
  }

  @Test
  void itDoesNotCoverAnAddressThatWasConfiguredSince() {
    assertThat(probe.covers(command("promote", "192.0.2.11"), unanswered, unanswered)).isFalse();
  }
}
