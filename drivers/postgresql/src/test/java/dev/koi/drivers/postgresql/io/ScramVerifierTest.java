package dev.koi.drivers.postgresql.io;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScramVerifierTest {
  @Test
  void aPasswordIsNormalizedAsByLibpq() {
    assertThat(ScramVerifier.normalized("a²€…")).isEqualTo("a2€...");
    assertThat(ScramVerifier.normalized("א²א")).isEqualTo("א2א");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a²₹", "a²ẞ", "a²😀", "a²⿰", "a²\t", "א²", "אa²א"})
  void aPasswordThatSaslprepProhibitsStaysAsItIs(String password) {
    assertThat(ScramVerifier.normalized(password)).isEqualTo(password);
  }
}
