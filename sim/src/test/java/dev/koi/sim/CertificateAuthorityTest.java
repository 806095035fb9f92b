package dev.koi.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The authority's protocol, with whole daemons. {@link CertificatePlay} has the invariants. */
class CertificateAuthorityTest {

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void aReplacementOutlastsAChangeOfLeader(long seed) {
    World.Outcome outcome =
        World.of(seed, Shape.Scenario.CERTIFICATES, null, null).run(ofSeconds(90));

    assertThat(outcome.violations()).isEmpty();
    assertThat(outcome.tally().settled)
        .as("the first authority and a replacement")
        .isGreaterThan(1);
    assertThat(outcome.tally().elections).isGreaterThan(1);
  }
}
