package dev.koi.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenFileTest {

  /** Everyone who has the password can order the cluster, from anywhere. */
  @Test
  void aPasswordThatEveryoneCanReadIsAWarningWithItsCure(@TempDir Path folder) throws IOException {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    String text = "cluster {\n  quorum 1\n  transport 10.0.0.1\n  password a-long-password\n}\n";
    Path file = Files.writeString(folder.resolve("koi.conf"), text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    assertThat(Loader.load(List.of(file)).problems())
        .singleElement()
        .asString()
        .startsWith(file + ":4:12: warning: cluster.password can be read by everyone")
        .contains("chmod o= " + file);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    assertThat(Loader.load(List.of(file)).problems()).isEmpty();
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    assertThat(Loader.load(List.of(file)).problems()).as("nobody else gets there").isEmpty();
  }
}
