package dev.koi.drivers.postgresql.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopyRulesTest {

  @ParameterizedTest
  @CsvSource({
    "1000, 5000, 10000, true",
    "1000, 1400, 10000, false",
    "1000, 900, 0, false",
    "100000, 102100, 1000000, true",
    "100000, 102000, 1000000, false"
  })
  void aCopyMustNotMakeTheDiskNearlyFull(long copy, long free, long total, boolean fits) {
    assertThat(CopyRules.fits(copy, free, total << 20)).isEqualTo(fits);
  }

  @Test
  void aCopyTakesNeitherProductionsPortNorAnotherServers() {
    assertThat(CopyRules.port(0, 15433, port -> port == 15432)).isEqualTo(15434);
    assertThat(CopyRules.port(6000, 5432, _ -> false)).isEqualTo(6000);
    assertThatThrownBy(() -> CopyRules.port(5432, 5432, _ -> false))
        .hasMessageContaining("the service itself");
    assertThatThrownBy(() -> CopyRules.port(6000, 5432, _ -> true))
        .hasMessageContaining("another server");
  }

  @ParameterizedTest
  @CsvSource({
    "0|0, false",
    "0.00, false",
    "f|f, false",
    "-0, false",
    "|5, false",
    "'', false",
    "t|f, true",
    "0.01, true",
    "10, true",
    "0 errors, true"
  })
  void theFirstFieldOfADrillsQueryDecides(String row, boolean confirms) {
    String field = CopyRules.firstField(row.replace('|', '\0') + "\n1");
    assertThat(CopyRules.confirms(field)).isEqualTo(confirms);
  }
}
