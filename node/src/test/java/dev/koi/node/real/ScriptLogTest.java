package dev.koi.node.real;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScriptLogTest {

  private static final long SECOND = 1_000_000_000L;
  private static final byte[] FLOOD = "y\n".repeat(50_000).getBytes(StandardCharsets.UTF_8);

  private final List<String> lines = new ArrayList<>();
  private long now = -5 * SECOND;
  private final ScriptLog log =
      new ScriptLog((label, line) -> lines.add(label + ": " + line), () -> now);

  @Test
  void manyLoudRunsShareOneLimitAndOtherScriptsAreStillLogged() {
    for (int second = 0; second < 600; second++, now += SECOND) {
      log.open("db status").add(FLOOD);
    }
    assertThat(lines)
        .hasSizeLessThan((ScriptLog.BURST_BYTES + 600 * ScriptLog.BYTES_PER_SECOND) / 60);
    log.open("db stop").add("stopping\n".getBytes(StandardCharsets.UTF_8));
    assertThat(lines.getLast()).isEqualTo("db stop: stopping");
  }

  @Test
  void aPauseIsAnnouncedAndEveryByteIsLoggedOrCounted() {
    ScriptLog.Output output = log.open("db start");
    output.add(FLOOD);
    output.dropped(1000);
    assertThat(lines.getLast()).startsWith("db start: (too much output");
    int logged = 2 * (lines.size() - 1);
    now += ScriptLog.PAUSE.toNanos();
    output.add("done\n".getBytes(StandardCharsets.UTF_8));
    assertThat(lines)
        .endsWith(
            "db start: (" + (FLOOD.length - logged + 1000) + " bytes of output were dropped)",
            "db start: done");
  }

  @Test
  void aLabelThatIsNoLongerUsedIsForgotten() {
    byte[] report = "KOI_REPORT up\n".getBytes(StandardCharsets.UTF_8);
    log.open("old status").add(report);
    now += ScriptLog.FORGOTTEN_AFTER.toNanos() + 1;
    log.open("new status").add(report);
    log.open("old status").add(report);
    assertThat(lines).hasSize(3);
  }

  @Test
  void theReportOfAStatusIsLoggedWhenItChanges() {
    for (String text : List.of("up", "up", "busy", "up")) {
      log.open("db status").add(("KOI_REPORT " + text + "\n").getBytes(StandardCharsets.UTF_8));
    }
    assertThat(lines)
        .containsExactly(
            "db status: KOI_REPORT up", "db status: KOI_REPORT busy", "db status: KOI_REPORT up");
  }

  @Test
  void aSteadyServiceLosesNothing() {
    ScriptLog.Output output = log.open("db start");
    for (int i = 0; i < 10_000; i++, now += SECOND / 10) {
      output.add(("x".repeat(100) + "\n").getBytes(StandardCharsets.UTF_8));
    }
    assertThat(lines).hasSize(10_000).noneMatch(line -> line.contains("output"));
  }
}
