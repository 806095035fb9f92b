package dev.koi.node.start;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UserLookupsTest {

  private final UserLookups lookups = new UserLookups();

  @Test
  void aSlowLookupIsATroubleUntilALaterOneIsInTime() {
    assertThat(lookups.runsFor(ofSeconds(2))).isFalse();
    assertThat(lookups.trouble()).isNull();

    assertThat(lookups.runsFor(ofSeconds(4))).isFalse();
    assertThat(lookups.runsFor(ofMinutes(6))).isTrue();
    lookups.ended(null);
    assertThat(lookups.trouble()).isEqualTo("takes more than 3 s");

    lookups.ended(null);
    assertThat(lookups.trouble()).isNull();
  }

  @Test
  void aFailureIsNamedWithItsCause() {
    lookups.ended("No space left on device");

    assertThat(lookups.trouble()).isEqualTo("has failed (No space left on device)");
  }
}
