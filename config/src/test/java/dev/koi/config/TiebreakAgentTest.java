package dev.koi.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TiebreakAgentTest {
  @Test
  void anAgentWhoseSuccessProvesNothingIsAnErrorOnlyAsTheTiebreak() {
    for (String fence :
        List.of(
            "command \"/sbin/fence_x -z\"",
            "node b { agent fence_x\n action reboot\n method cycle }")) {
      assertThat(load("none", fence).configuration()).isNotNull();
      assertThat(load("fence", fence).configuration()).as(fence).isNull();
    }
  }

  private static Loaded load(String tiebreak, String fence) {
    return Loader.parse(
        "koi.conf",
        """
        node { name a }
        cluster {
          tiebreak %s
          password long-enough-password
          electors "a, b"
        }
        fence { %s }
        """
            .formatted(tiebreak, fence));
  }
}
