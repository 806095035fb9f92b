package dev.koi.cli.setup;

import dev.koi.config.Configuration;
import dev.koi.config.InitOptions;
import dev.koi.config.KeyBook;
import dev.koi.config.KeyChange;
import dev.koi.config.PeersFile;
import dev.koi.config.file.DurableFiles;
import dev.koi.config.join.JoinAnswer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The files that {@code koi join} writes: the key, koi.conf, and until then the id of its attempt.
 */
public final class JoinFiles {

  static final String KEEP_MEMBERSHIP = "A node that is set up already only needs koinode started.";

  private final Path configuration;
  private final Path key;
  private final Path attempt;
  private final boolean overwrite;
  private boolean resumed;

  public JoinFiles(Path configuration, boolean overwrite) {
    this.configuration = configuration;
    this.key = configuration.resolveSibling("koi.key").toAbsolutePath().normalize();
    this.attempt = configuration.resolveSibling(configuration.getFileName() + ".joining");
    this.overwrite = overwrite;
  }

  /**
   * The random id by which the cluster knows this joiner when it asks again. It is on disk before a
   * token is spent, which also shows that the folder is writable.
   *
   * @throws IOException if files are in the way
   */
  public String begin() throws IOException {
    resumed = Files.exists(attempt);
    for (Path file : resumed ? List.of(configuration) : List.of(configuration, key)) {
      if (Files.exists(file) && !overwrite) {
        String refusal = file + " exists already; --force replaces it and keeps a copy";
        throw new IOException(
            file.equals(configuration) ? refusal + ". " + KEEP_MEMBERSHIP : refusal);
      }
    }
    if (!resumed) {
      Files.createDirectories(Objects.requireNonNull(key.getParent()));
      DurableFiles.write(attempt, UUID.randomUUID() + "\n", DurableFiles.PRIVATE);
    }
    return Files.readString(attempt).strip();
  }

  /** After a refusal. The id of an earlier run stays, as that run may have spent another token. */
  public void abandon() throws IOException {
    if (!resumed) {
      Files.delete(attempt);
    }
  }

  /** What koi.conf is to say about the key. */
  public InitOptions.Secret secret(JoinAnswer.Granted grant) {
    return grant.keyFile() == null
        ? new InitOptions.Password(Objects.requireNonNullElse(grant.password(), ""))
        : new InitOptions.KeyFilePath(key.toString());
  }

  /** koi.conf is written last: once it exists, the node can start. */
  public void finish(JoinAnswer.Granted grant, InitOptions options, Consumer<String> told)
      throws IOException {
    if (grant.keyFile() != null) {
      keepCopy(key, told);
      DurableFiles.write(key, grant.keyFile(), DurableFiles.PRIVATE);
      told.accept("wrote " + key + " (0600)");
    }
    keepCopy(configuration, told);
    new NewCluster(told, true).write(configuration, options);
    if (options.elector()) {
      PeersFile peers = new PeersFile(grant.electors(), List.of());
      DurableFiles.write(PeersFile.of(configuration), peers.text(), DurableFiles.PUBLIC);
    }
    Files.delete(attempt);
  }

  /** Lets a witness pass the lead on, so that it needs no fence agents. */
  public void passLeadOn() throws IOException {
    String lowest = String.valueOf(Configuration.Node.LOWEST_PRIORITY);
    try {
      KeyBook.read(List.of(configuration)).set("node.priority", lowest).write();
    } catch (KeyChange.Refused e) {
      throw new IOException(
          "cannot set node.priority in " + configuration + ": " + e.getMessage(), e);
    }
  }

  private static void keepCopy(Path file, Consumer<String> told) throws IOException {
    if (Files.exists(file)) {
      Path copy = Path.of(file + ".old");
      for (int i = 2; Files.exists(copy); i++) {
        copy = Path.of(file + ".old" + i);
      }
      DurableFiles.write(copy, Files.readAllBytes(file), DurableFiles.PRIVATE);
      told.accept("kept the earlier " + file.getFileName() + " as " + copy);
    }
  }
}
