package dev.koi.core.delay;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Profile;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProfileFitTest {

  /** Delays in milliseconds, and the shortest profile that outlasts them. */
  private static final String TABLE =
      """
      pause 94: instant
      pause 95: fast
      pause 249: fast
      pause 250: normal
      pause 649: normal
      pause 650: relaxed
      pause 5499: relaxed
      pause 5500: patient
      pause 34499: patient
      pause 34500: none
      silence 300: normal
      round-trip 700: relaxed
      renewal 100: fast
      guards 30: instant
      guards 31: fast
      guards 126: normal
      guards 200: normal
      guards 201: relaxed
      guards 3501: patient
      guards 32000: patient
      guards 32001: none
      flush 60000: instant
      lease 6000: instant
      pause 400, guards 5: normal
      pause 400, guards 400: relaxed
      pause 30000, guards 30000, silence 30000, renewal 31500: patient
      """;

  @Test
  void theShortestProfileThatOutlastsEveryDelayIsChosen() {
    for (String row : TABLE.lines().toList()) {
      int colon = row.indexOf(": ");
      Profile shortest = ProfileFit.shortest(delays(row.substring(0, colon)));
      assertThat(shortest == null ? "none" : shortest.name())
          .as(row)
          .isEqualTo(row.substring(colon + 2));
    }
  }

  @Test
  void theBreachIsTheDelayThatIsFurthestOverItsLimit() {
    List<Delay> delays = delays("pause 900, guards 500, flush 9000");
    assertThat(ProfileFit.breach(Profile.NORMAL.lease(), delays)).isEqualTo(delays.get(1));
    assertThat(ProfileFit.breach(Profile.RELAXED.lease(), delays)).isNull();
  }

  private static List<Delay> delays(String text) {
    return Stream.of(text.split(", "))
        .map(each -> each.split(" "))
        .map(words ->
            new Delay(
                requireNonNull(Delay.Kind.named(words[0])),
                "",
                Duration.ofMillis(Long.parseLong(words[1])),
                Duration.ZERO,
                0))
        .toList();
  }
}
