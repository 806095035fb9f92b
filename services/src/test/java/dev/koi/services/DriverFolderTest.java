package dev.koi.services;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DriverFolderTest {

  @Test
  void aPrivateInstallationIsCopiedForAsLongAsItExists(@TempDir Path home) throws IOException {
    Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwx------"));
    Path jar =
        Files.writeString(Files.createDirectories(home.resolve("1/drivers")).resolve("a.jar"), "x");
    Files.setPosixFilePermissions(jar, PosixFilePermissions.fromString("rw-------"));
    Files.setLastModifiedTime(jar, FileTime.fromMillis(7000));
    Path copies = home.resolve("copies");

    Path copy = DriverFolder.reachable(home.resolve("1"), copies).resolve("drivers/a.jar");
    assertThat(copy).startsWith(copies).hasContent("x");
    assertThat(Files.getPosixFilePermissions(copy)).contains(PosixFilePermission.OTHERS_READ);
    assertThat(Files.getLastModifiedTime(copy).toMillis()).isEqualTo(7000);

    assertThat(DriverFolder.reachable(Files.move(home.resolve("1"), home.resolve("2")), copies))
        .exists();
    assertThat(copy).doesNotExist();
    assertThat(DriverFolder.reachable(Path.of("/usr/lib"), copies)).isEqualTo(Path.of("/usr/lib"));
  }
}
