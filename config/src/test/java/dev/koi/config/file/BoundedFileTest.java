package dev.koi.config.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BoundedFileTest {

  @TempDir private Path folder;

  @Test
  void fileIsReadUpToItsLimit() throws IOException {
    Path file = Files.write(folder.resolve("f"), new byte[10_000]);
    assertThat(BoundedFile.read(file, 10_000)).hasSize(10_000);
    assertThatThrownBy(() -> BoundedFile.read(file, 9_999))
        .hasMessageContaining("larger than 9999 bytes");
  }

  @Test
  void directoryAndEndlessDeviceAreRefused() throws IOException {
    Duration patient = Duration.ofMinutes(1);
    assertThatThrownBy(() -> BoundedFile.read(folder, 10)).hasMessageContaining("is a directory");
    assertThatThrownBy(() -> BoundedFile.read(Path.of("/dev/zero"), 10, patient))
        .hasMessageContaining("larger than 10 bytes");
    assertThat(BoundedFile.read(Path.of("/dev/null"), 10, patient)).isEmpty();
  }

  @Test
  void pipeWithoutWriterIsRefused() throws Exception {
    Path pipe = pipe();
    assertThatThrownBy(() -> BoundedFile.read(pipe, 10, Duration.ofMillis(50)))
        .hasMessageContaining("named pipe that delivered no complete file");
  }

  @Test
  void pipeWithWriterIsRead() throws Exception {
    Path pipe = pipe();
    FutureTask<Path> writer = new FutureTask<>(() -> Files.writeString(pipe, "abc"));
    Thread.ofPlatform().daemon().start(writer);
    assertThat(BoundedFile.read(pipe, 10, Duration.ofMinutes(1))).isEqualTo("abc".getBytes(UTF_8));
    writer.get();
  }

  private Path pipe() throws Exception {
    Path pipe = folder.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    return pipe;
  }
}
