package dev.koi.node.real;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.runner.ServerProcess.State;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ServerLookTest {

  private static final String STAT =
      "42 (a) b) %s 1 42 42 0 -1 4194560 1 0 0 0 0 0 0 0 20 0 1 0 50000 1 1";

  @Test
  void aProcessThatIsStoppedOrHasEndedDoesNotRun() {
    assertThat(ServerLook.runs(STAT.formatted("S"), 600, Duration.ofSeconds(100))).isTrue();
    assertThat(ServerLook.runs(STAT.formatted("T"), 600, Duration.ofSeconds(100))).isFalse();
    assertThat(ServerLook.runs(STAT.formatted("Z"), 600, Duration.ofSeconds(100))).isFalse();
  }

  @Test
  void aYoungerProcessWithThePidIsNotTheServer() throws Exception {
    Process process = new ProcessBuilder("cat").start();
    try {
      assertThat(ServerLook.at(process.pid(), Duration.ZERO)).isNotEqualTo(State.NOT_RUNNING);
      assertThat(ServerLook.at(process.pid(), Duration.ofHours(1))).isEqualTo(State.NOT_RUNNING);
    } finally {
      process.destroyForcibly().waitFor();
    }
    assertThat(ServerLook.at(process.pid(), Duration.ZERO)).isEqualTo(State.NOT_RUNNING);
  }
}
