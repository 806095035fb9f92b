package dev.koi.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;

class RestoreTimeTest {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
  private static final Instant NOW = Instant.parse("2026-12-01T00:00:00Z");

  private static String parse(String text) {
    return RestoreTime.parse(text, BERLIN, NOW);
  }

  @Test
  void theFormsOfPostgresqlAndOfLogsAreRead() {
    assertThat(parse("2026-03-14 09:26:53.589793+01")).isEqualTo("2026-03-14T08:26:53.589793Z");
    assertThat(parse("2026-03-14T09:26:00Z")).isEqualTo("2026-03-14T09:26:00Z");
    assertThat(parse("2026-03-14 09:26:00 UTC")).isEqualTo("2026-03-14T09:26:00Z");
    assertThat(parse("2026-03-14 09:26-05:30")).isEqualTo("2026-03-14T14:56:00Z");
    assertThat(parse("2026-07-01 12:00")).isEqualTo("2026-07-01T10:00:00Z");
    assertThat(parse("latest")).isEqualTo("latest");
  }

  @Test
  void whatIsNotOnePastMomentIsRefused() {
    assertThatThrownBy(() -> parse("2026-10-25 02:30")).hasMessageContaining("add the offset");
    assertThatThrownBy(() -> parse("2026-02-30 12:00")).hasMessageContaining("no valid time");
    assertThatThrownBy(() -> parse("2026-03-14")).hasMessageContaining("expected a time");
    assertThatThrownBy(() -> parse("2026-12-01 01:01")).hasMessageContaining("in the future");
  }
}
