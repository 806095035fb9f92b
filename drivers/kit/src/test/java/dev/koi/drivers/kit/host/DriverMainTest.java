package dev.koi.drivers.kit.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DriverMainTest {
  private static final Path HERE = Path.of("").toAbsolutePath();

  @TempDir Path folder;

  @Test
  void aLinkToTheWorkingFolderIsNotResolved() throws IOException {
    Path link = Files.createSymbolicLink(folder.resolve("link"), HERE);
    assertThat(DriverMain.workingFolder(Map.of("PWD", link.toString()))).isEqualTo(link);
  }

  @Test
  void anOutdatedOrMissingNameIsIgnored() throws IOException {
    assertThat(DriverMain.workingFolder(Map.of("PWD", folder.toString()))).isEqualTo(HERE);
    assertThat(DriverMain.workingFolder(Map.of("PWD", folder + "/gone"))).isEqualTo(HERE);
    assertThat(DriverMain.workingFolder(Map.of())).isEqualTo(HERE);
  }
}
