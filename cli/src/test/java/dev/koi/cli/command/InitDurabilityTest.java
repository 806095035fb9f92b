package dev.koi.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow") // the flight recorder takes seconds to start
class InitDurabilityTest {

  @Test
  void keyAndConfigurationAreFlushedBeforeTheirFolders(@TempDir Path folder) throws IOException {
    Path flushes = folder.resolve("flushes.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      assertThat(Run.koi("init", "--loopback", "1", "--folder", folder.toString()).code()).isZero();
      recording.dump(flushes);
    }
    assertThat(RecordingFile.readAllEvents(flushes))
        .map(event -> event.getString("path"))
        .containsSubsequence(
            folder + "/koi.key", folder.toString(), folder + "/a/koi.conf.new", folder + "/a");
  }
}
