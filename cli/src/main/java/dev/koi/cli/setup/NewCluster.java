package dev.koi.cli.setup;

import dev.koi.config.InitFile;
import dev.koi.config.InitOptions;
import dev.koi.config.InitOptions.Folders;
import dev.koi.config.Loaded;
import dev.koi.config.Loader;
import dev.koi.config.PeersFile;
import dev.koi.config.Problem;
import dev.koi.config.file.DurableFiles;
import dev.koi.config.keys.Key;
import dev.koi.config.keys.KeyFile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Writes the files that {@code koi init} thought out, each checked before it is there. */
public final class NewCluster {

  private final Consumer<String> told;
  private final boolean overwrite;

  public NewCluster(Consumer<String> told, boolean overwrite) {
    this.told = told;
    this.overwrite = overwrite;
  }

  /** The folders of a node that has everything below one. */
  public static Folders below(Path folder) {
    Path home = folder.toAbsolutePath().normalize();
    return new Folders(
        home.resolve("state").toString(),
        home.resolve("run").toString(),
        home.resolve("services").toString());
  }

  /** A new key in this file, or the one that is there: to replace it would cut off the other nodes. */
  public Path keyAt(Path file) throws IOException {
    if (Files.exists(file)) {
      told.accept("took the key in " + file);
      return file;
    }
    makeFolderOf(file);
    freshKey(LocalDate.now(ZoneOffset.UTC).toString()).writeNew(file);
    told.accept("wrote " + file + " (0600); every node needs the same");
    return file;
  }

  /**
   * Writes the configuration of one node.
   *
   * @throws IOException if the file is there already, or what it would say is not valid
   */
  public void write(Path file, InitOptions options) throws IOException {
    if (Files.exists(file) && !overwrite) {
      throw new FileAlreadyExistsException(
          file.toString(), null, "exists already; --force overwrites it. " + JoinFiles.KEEP_MEMBERSHIP);
    }
    String text = InitFile.render(options);
    makeFolderOf(file);
    Loaded loaded = Loader.parse(file.toString(), text);
    if (loaded.configuration() == null) {
      throw new IOException(
          "this would not be valid, so nothing was written:\n"
              + loaded.problems().stream().map(Problem::toString).collect(Collectors.joining("\n")));
    }
    replace(file, text, options.secret() instanceof InitOptions.Password);
    Files.deleteIfExists(PeersFile.of(file)); // it would override what the new file says
    told.accept("wrote " + file);
    Path services = Path.of(options.folders().services());
    boolean ours = options.runner() && !options.folders().equals(Folders.standard());
    if (ours && !Files.exists(services)) {
      Files.createDirectories(services);
    }
  }

  /** A key that nobody can guess. */
  public static KeyFile freshKey(String id) {
    byte[] random = new byte[Key.LENGTH];
    new SecureRandom().nextBytes(random);
    return KeyFile.generate(random, id);
  }

  /** Aside first: a full disk must not leave half a configuration. */
  private static void replace(Path file, String text, boolean secret) throws IOException {
    String mode = secret ? "rw-------" : "rw-r--r--";
    Path aside = Path.of(file + ".new");
    Files.deleteIfExists(aside);
    Files.createFile(
        aside, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode)));
    Files.writeString(aside, text);
    DurableFiles.sync(aside);
    DurableFiles.rename(aside, file);
  }

  private static void makeFolderOf(Path file) throws IOException {
    Path folder = file.toAbsolutePath().getParent();
    if (folder != null) {
      Files.createDirectories(folder);
    }
  }
}
