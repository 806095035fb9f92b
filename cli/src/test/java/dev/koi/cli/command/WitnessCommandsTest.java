package dev.koi.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code koi witness} while no witness runs. The rest is in slow_witness.py. */
class WitnessCommandsTest {

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "list, 3, koinode --witness",
    "remove .. --yes --force, 2, NAME has 1 to 40",
    "remove mail --yes, 1, no cluster named mail",
    "remove shop --force, 2, needs --yes",
    "remove shop --yes, 3, no witness runs",
    "status shop, 3, no witness runs",
    "add a/b token, 2, NAME has 1 to 40",
    "add mail token --port 0, 2, --port is a port",
    "add mail token --address h:1, 2, use --port",
    "add mail token, 1, token",
  })
  void aRefusalChangesNoCluster(String line, int code, String cause) throws Exception {
    Path key = Files.createFile(Files.createDirectory(folder.resolve("shop")).resolve("koi.key"));
    Run run = witness(line);
    assertThat(run.err()).contains(cause);
    assertThat(run.code()).isEqualTo(code);
    assertThat(folder.resolve("shop").toFile().list())
        .containsExactly(key.getFileName().toString());
    assertThat(folder.resolve("mail")).doesNotExist();
  }

  @Test
  void aForcedRemovalDeletesOnlyThatClustersFolder() throws Exception {
    Path other = Files.createFile(Files.createDirectory(folder.resolve("mail")).resolve("koi.key"));
    Files.createDirectory(folder.resolve("shop"));
    Files.createSymbolicLink(folder.resolve("shop/state"), folder.resolve("mail"));
    assertThat(witness("remove shop --yes --force").code()).isZero();
    assertThat(folder.resolve("shop")).doesNotExist();
    assertThat(other).exists();
  }

  private Run witness(String line) {
    return Run.koi(("witness " + line + " --folder " + folder).split(" "));
  }
}
