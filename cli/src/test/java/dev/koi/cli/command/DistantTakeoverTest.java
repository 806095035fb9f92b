package dev.koi.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.recovery.RecoveryRequest;
import dev.koi.core.agreed.Agreed;
import dev.koi.core.collect.Bytes;
import dev.koi.core.store.Store;
import dev.koi.wire.backup.Backup;
import dev.koi.wire.store.Image;
import dev.koi.wire.store.SnapshotCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code koi force-new-cluster} on a distant node. */
class DistantTakeoverTest {

  private static final String HEARS_A =
      """
      {"version":1,"code":4,"more":false,"status":{"version":1,"cluster":13,"observer":"d",\
      "verdict":"NO QUORUM","term":0,"electors":{"known":3,"heard":1},"maintenance":false,\
      "problems":[],"groups":[],"nodes":[{"name":"a","id":"0a","elector":true,"runner":true,\
      "state":"Slave","services":[],"paths":[]}]}}\
      """;

  @TempDir private Path folder;
  private String conf = "";

  @BeforeEach
  void writeConfiguration() throws IOException {
    conf = folder.resolve("koi.conf").toString();
    Files.writeString(
        Path.of(conf),
        """
        node { name d  distant true  run_dir %1$s  state_dir %1$s }
        cluster { password "a long enough password"  electors "a, b, c" }
        """
            .formatted(folder));
    Files.createFile(Files.createDirectory(folder.resolve("store")).resolve("1.base"));
  }

  @Test
  void itNeedsTheOperatorsWordAndYesIsNotThat() {
    Run scripted = Run.koi("force-new-cluster", "--yes", "-f", conf);
    assertThat(scripted.err()).contains("needs --main-site-is-off", "koi cannot tell which writes");
    Run declined = Run.fed("n\n", true, "force-new-cluster", "--yes", "-f", conf);
    assertThat(declined.err()).contains("will it stay off? [y/N]", "nothing is changed");
    assertThat(folder.resolve("recovery")).doesNotExist();

    assertThat(Run.fed("y\n", true, "force-new-cluster", "-f", conf).code()).isZero();
    assertThat(folder.resolve("recovery")).exists();
  }

  @Test
  void itIsRefusedWhileANodeOfTheMainSiteIsHeard() throws Exception {
    try (FakeDaemon _ = new FakeDaemon(folder, List.of(HEARS_A))) {
      assertThat(Run.koi("force-new-cluster", "--main-site-is-off", "-f", conf).err())
          .contains("the main site is not off: this node hears a");
    }
    assertThat(folder.resolve("recovery")).doesNotExist();
  }

  @Test
  void aRestoreNeedsThatWordToo() throws IOException {
    Bytes state = SnapshotCodec.encode(new Image(new Store(), Agreed.EMPTY));
    Path file = folder.resolve("backup");
    Files.write(file, new Backup(Instant.EPOCH, 13, new UUID(0, 1), 5, state).encode());
    assertThat(Run.koi("restore", file.toString(), "--yes", "-f", conf).err())
        .contains("needs --main-site-is-off");
    assertThat(folder.resolve("recovery")).doesNotExist();

    assertThat(Run.koi("restore", file.toString(), "--main-site-is-off", "-f", conf).code())
        .isZero();
    assertThat(RecoveryRequest.backupFile(folder)).hasSameBinaryContentAs(file);
  }
}
