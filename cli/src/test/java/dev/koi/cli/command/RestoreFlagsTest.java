package dev.koi.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoreFlagsTest {

  @ParameterizedTest
  @CsvSource({
    "restore, --to TIME is missing",
    "copy, --to TIME is missing",
    "restore --to latest --to-point p, takes only one of",
    "copy --to-position 0/1 --to-point p, takes only one of",
    "restore --backup F --timeline 2, --timeline needs a --to option",
    "copy --to latest --port 70000, from 1 to 65535",
    "copy --remove --to latest, --remove takes only",
    "copy --remove --dry-run, --remove takes only"
  })
  void aWrongCombinationIsAUsageError(String line, String cause) {
    Run run = Run.koi(("replica " + line).split(" ", -1));
    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains(cause);
  }
}
