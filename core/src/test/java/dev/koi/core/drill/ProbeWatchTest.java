package dev.koi.core.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.Epoch;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProbeWatchTest {

  private static final Duration INTERVAL = Duration.ofSeconds(15);
  private static final Moment NOW = Moment.ofMillis(0);

  private final ProbeWatch watch = new ProbeWatch(NOW);

  @Test
  void theThirdFailureInARowCountsAndItsWordsStay() {
    watch.follow(new Epoch(1), INTERVAL, NOW);
    List.of("first", "second").forEach(why -> watch.ended(why, INTERVAL, NOW));
    assertThat(watch.failure()).isNull();
    assertThat(watch.due()).isEqualTo(Moment.ofMillis(2_000));
    List.of("third", "fourth").forEach(why -> watch.ended(why, INTERVAL, NOW));
    assertThat(watch.failure()).isEqualTo("third");
    watch.ended(null, INTERVAL, NOW);
    assertThat(watch.failure()).isNull();
    assertThat(watch.due()).isEqualTo(Moment.ofMillis(15_000));
  }

  @Test
  void aProbeIsTrustedOnlyForTheMasterThatItUsedAndTheNext() {
    watch.follow(new Epoch(1), INTERVAL, NOW);
    assertThat(watch.isTrusted()).isFalse();
    watch.ended(null, INTERVAL, NOW);
    watch.follow(new Epoch(2), INTERVAL, NOW);
    assertThat(watch.isTrusted()).isTrue();
    watch.follow(new Epoch(3), INTERVAL, NOW);
    assertThat(watch.isTrusted()).isFalse();
  }
}
