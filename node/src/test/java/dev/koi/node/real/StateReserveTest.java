package dev.koi.node.real;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.node.journal.SmallFileSystem;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateReserveTest {

  @Test
  void savesGoOnWhenOthersHaveFilledTheDisk(@TempDir Path folder) throws Exception {
    SmallFileSystem.run(StateReserveTest.class, folder);
  }

  public static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[0]);
    Path path = folder.resolve("state");
    for (int run = 0; run < 2; run++) {
      try (VersionFile file = new VersionFile(path)) {
        for (int number = 0; number < 200; number++) {
          byte[] version = ("version " + number).getBytes(StandardCharsets.UTF_8);
          file.save(version);
          file.keepReserve();
          assertThat(VersionFile.latest(path)).isEqualTo(version);
          SmallFileSystem.fill(folder);
        }
      }
    }
  }
}
