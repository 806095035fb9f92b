package dev.koi.node.real;

import dev.koi.config.file.DurableFiles;
import dev.koi.config.recovery.RecoveryRequest;
import dev.koi.config.recovery.StoreFolder;
import dev.koi.node.port.Ledger.EtcdStart;
import dev.koi.node.port.Ledger.Seed;
import dev.koi.wire.backup.Backup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What an elector keeps in its store folder, in place of a journal, when the store is in etcd. */
final class EtcdFiles {

  private final StoreFolder folder;

  EtcdFiles(Path folder) {
    this.folder = new StoreFolder(folder);
  }

  /**
   * Reads the files. The permission to overwrite expires like the request that gave it.
   *
   * @param recovered whether a restore or a rejoin made this folder
   */
  EtcdStart read(boolean recovered, Instant now) throws IOException {
    UUID known = known();
    Backup backup = seed();
    if (backup == null || backup.store().equals(known)) {
      return new EtcdStart(known, known == null && !recovered, null);
    }
    boolean overwrite =
        Files.exists(folder.etcdOverwrite())
            && Duration.between(backup.created(), now).abs().compareTo(RecoveryRequest.LIFETIME)
                <= 0;
    Instant until = overwrite ? backup.created().plus(RecoveryRequest.LIFETIME) : null;
    return new EtcdStart(
        known, false, new Seed(backup.store(), backup.index(), backup.state(), until));
  }

  private @Nullable UUID known() throws IOException {
    Path file = folder.etcdId();
    if (!Files.exists(file)) {
      return null;
    }
    try {
      return UUID.fromString(Files.readString(file, StandardCharsets.ISO_8859_1).strip());
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " is damaged: it holds no uuid; run `koi rejoin`", e);
    }
  }

  /** The restore that has not reached etcd yet; null if there is none. */
  @Nullable Backup seed() throws IOException {
    Path file = folder.etcdSeed();
    try {
      return Files.exists(file) ? Backup.decode(Files.readAllBytes(file)) : null;
    } catch (Backup.Unusable e) {
      throw new IOException(file + ": " + e.getMessage() + "; run `koi restore` again", e);
    }
  }

  void writeSeed(Backup seed, boolean overwrite) throws IOException {
    DurableFiles.write(folder.etcdSeed(), seed.encode(), DurableFiles.PRIVATE);
    if (overwrite) {
      DurableFiles.write(folder.etcdOverwrite(), "", DurableFiles.PRIVATE);
    }
  }

  /** Records the store first, so that a seed which a crash leaves behind is seen to be done. */
  void joined(UUID store) throws IOException {
    DurableFiles.write(folder.etcdId(), store + "\n", DurableFiles.PRIVATE);
    Files.deleteIfExists(folder.etcdOverwrite());
    Files.deleteIfExists(folder.etcdSeed());
    DurableFiles.sync(folder.path());
  }
}
