package dev.koi.node.real;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressReaderTest {

  private final List<String> found = new ArrayList<>();
  private long nanos;
  private final ProgressReader reader = new ProgressReader(found::add, () -> nanos);

  @Test
  void onlyAChangedTextInAWholeLineIsProgress() {
    read("copying\nKOI_PROGRESS 1 GB\nmore\n");
    read("KOI_PROGRESS 1 GB\n");
    read("said KOI_PROGRESS 2 GB\n");
    read("KOI_PROGRESS 3");
    read("KOI_PROGRESS 4 GB\nKOI_PROGRESS 5 GB\r\n");

    assertThat(found).containsExactly("1 GB", "5 GB");
  }

  @Test
  void aTightLoopIsThinnedOut() {
    for (int i = 0; i < 1000; i++) {
      nanos += Duration.ofMillis(1).toNanos();
      reader.add(("KOI_PROGRESS " + i + "\n").getBytes(StandardCharsets.UTF_8));
    }

    assertThat(found).hasSize(10);
  }

  @Test
  void progressDoesNotHideWhyAScriptEnded() {
    String output = "no space left\n" + "KOI_PROGRESS 1 GB\n".repeat(9);

    assertThat(OutputLines.lastOf(output.getBytes(StandardCharsets.UTF_8), false))
        .containsExactly("no space left");
  }

  private void read(String text) {
    nanos += ProgressReader.MIN_INTERVAL.toNanos();
    reader.add(text.getBytes(StandardCharsets.UTF_8));
  }
}
