package dev.koi.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.ExitCode;
import org.junit.jupiter.api.Test;

class ProblemHelpTest {

  @Test
  void aCodeOfTheDaemonOrOfATemplateIsExplained() {
    String text =
        """
        WRITES_BLOCKED (critical)
        Too few standbys follow the master, so writes wait. Redis leaves them
        unconfirmed.
          next: Bring a standby back, or wait until it has caught up.
        """;
    assertThat(Run.koi("help", "WRITES_BLOCKED")).isEqualTo(new Run(0, text, ""));
    assertThat(Run.koi("-f", "koi.conf", "help", "[lvm_pool_full]").out()).contains("lvextend");
  }

  @Test
  void aMistypedCodeGetsASuggestion() {
    Run run = Run.koi("help", "WRITE_BLOCKED");
    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains("did you mean WRITES_BLOCKED?");
  }

  @Test
  void allCodesAreListed() {
    Run run = Run.koi("help", "problems");
    assertThat(run.code()).isZero();
    assertThat(run.out())
        .containsPattern("(?m)^WRITES_BLOCKED +critical$")
        .contains("LVM_POOL_FULL", "`koi help CODE`");
  }

  @Test
  void anAlertOrAnUnknownCodeLeadsToTheList() {
    assertThat(Run.koi("help", "KoiServiceUnusable").err())
        .contains("label `code`", "`koi help problems`");
    assertThat(Run.koi("help", "PROBE_FAILED").err())
        .contains("`koi help problems`")
        .doesNotContain("FENCE_FAILED");
  }
}
