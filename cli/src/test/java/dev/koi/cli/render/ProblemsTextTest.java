package dev.koi.cli.render;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.StatusView.Problem;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProblemsTextTest {

  @Test
  void effectsStandBelowTheirCauseAndNoticesApart() {
    List<Problem> problems =
        List.of(
            new Problem("not heard", "c", null, "start it"),
            new Problem("The replica is not heard", "c", null, "wait").asEffect(),
            new Problem("Drained", "b", null, "undrain it").asNotice());
    StringBuilder out = new StringBuilder();
    ProblemsText.appendTo(out, problems, new Look(Instant.EPOCH, 80, false, false));
    assertThat(out.toString())
        .isEqualTo(
            """

            PROBLEMS
            c: not heard
              next: start it
              effect: The replica is not heard

            NOTICES
            b: Drained
              next: undrain it
            """);
  }
}
