package dev.koi.drivers.mariadb.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The statements with which the template's lib.sh shuts a primary down. */
class ShutdownScriptTest {

  private static final Path TEMPLATES = Path.of("../../templates").toAbsolutePath();

  @TempDir private Path folder;

  @Test
  void theSessionsOfDistantNodesEndBeforeTheShutdownWaitsForReplicas() throws Exception {
    for (String file : new String[] {"common.sh", "driver.sh", "mariadb/lib.sh"}) {
      Files.copy(TEMPLATES.resolve(file), folder.resolve(Path.of(file).getFileName()));
    }
    Files.writeString(Files.createDirectory(folder.resolve(".koi")).resolve("socket"), "unused\n");
    program("mariadb", "case $* in *@@datadir) pwd ;; *) echo \"$*\" >sent; echo begun ;; esac");
    program("getent", "[ \"$2\" = 10.0.4.1 ] && echo '10.0.4.1  far.example far'");

    assertThat(statements("")).contains("SHUTDOWN WAIT").doesNotContain("KILL");
    assertThat(statements("10.0.4.1 fd00::4"))
        .containsSubsequence(
            "BLOCK_COMMIT",
            "'Binlog Dump'",
            "'10.0.4.1','far.example','far','fd00::4'",
            "KILL",
            "SHUTDOWN WAIT");
  }

  private void program(String name, String text) throws Exception {
    Path file = Files.createDirectories(folder.resolve("bin")).resolve(name);
    Files.writeString(file, "#!/bin/sh\n" + text + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private String statements(String distant) throws Exception {
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", "PATH=$PWD/bin:$PATH; . ./lib.sh; shut_primary_down 2");
    shell.environment().put("MARIADB_DATA", folder.toString());
    shell.environment().put("MARIADBD", folder.resolve("bin/mariadbd").toString());
    shell.environment().put("KOI_DISTANT_ADDRESSES", distant);
    assertThat(shell.directory(folder.toFile()).start().waitFor()).isZero();
    return Files.readString(folder.resolve("sent"));
  }
}
