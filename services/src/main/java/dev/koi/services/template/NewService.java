package dev.koi.services.template;

import dev.koi.config.file.DurableFiles;
import dev.koi.services.FolderScan;
import dev.koi.services.TemplateStamp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A service that has passed every check and can be written.
 *
 * @param user owns the secrets and the data folders; null: the caller
 * @param dataFolders made if they are missing
 */
public record NewService(
    Template template,
    String name,
    String group,
    Path folder,
    String serviceConf,
    @Nullable String user,
    Map<String, String> secrets,
    List<Path> dataFolders,
    List<String> warnings,
    @Nullable String next) {

  /** The same with this service.conf, which names this user. */
  public NewService with(String conf, @Nullable String owner, List<String> found) {
    return new NewService(
        template, name, group, folder, conf, owner, secrets, dataFolders, found, next);
  }

  /** Null without secrets. */
  public @Nullable String fingerprint() {
    return secrets.isEmpty() ? null : ServiceSecrets.fingerprint(secrets);
  }

  /**
   * Writes the folder under a hidden name and renames it, so that a running daemon sees all of it
   * or nothing. On failure it removes the folders that it made.
   */
  public void write() throws IOException {
    Path parent = folder.resolveSibling("");
    Deque<Path> made = new ArrayDeque<>();
    Path staging = null;
    try {
      DurableFiles.makeFolders(parent, made);
      staging = Files.createTempDirectory(parent, FolderScan.STAGING_PREFIX);
      fill(staging);
      DurableFiles.syncTree(staging);
      makeDataFolders(made);
      Files.move(staging, folder); // one rename, and refused if the target exists
    } catch (IOException e) {
      try {
        if (staging != null) {
          DurableFiles.deleteTree(staging);
        }
        for (Path path : made) {
          Files.delete(path);
        }
      } catch (IOException more) {
        e.addSuppressed(more);
      }
      throw e;
    }
    DurableFiles.sync(parent);
  }

  /** Makes the folders that its user needs, if they are missing. */
  public void makeDataFolders() throws IOException {
    makeDataFolders(new ArrayDeque<>());
  }

  private void makeDataFolders(Deque<Path> made) throws IOException {
    for (Path data : dataFolders) {
      UserFolder.make(data, user, made);
    }
  }

  /** Writes its files into an empty folder. The caller flushes it, if it is kept. */
  public void fill(Path staging) throws IOException {
    for (Template.File file : template.files()) {
      file.stageIn(staging);
      for (String action : file.actions()) {
        Files.createSymbolicLink(staging.resolve(action), Path.of(file.name()));
      }
    }
    // An agent's parameters may be passwords.
    boolean closed = template.otherParameters() != null && user == null;
    DurableFiles.stage(
        staging.resolve("service.conf"),
        serviceConf,
        closed ? DurableFiles.PRIVATE : DurableFiles.PUBLIC);
    DurableFiles.stage(
        staging.resolve(TemplateStamp.FILE_NAME), template.stamp().text(), DurableFiles.PUBLIC);
    if (!secrets.isEmpty()) {
      Path secretsFolder = Files.createDirectory(staging.resolve("secrets"));
      for (Map.Entry<String, String> secret : secrets.entrySet()) {
        Path file = secretsFolder.resolve(secret.getKey());
        DurableFiles.stage(file, secret.getValue() + "\n", DurableFiles.PRIVATE);
        FileOwner.giveTo(user, file);
      }
      DurableFiles.setMode(secretsFolder, DurableFiles.PUBLIC_EXECUTABLE);
    }
    DurableFiles.setMode(staging, DurableFiles.PUBLIC_EXECUTABLE);
  }

  /** Without the secrets. */
  @Override
  public String toString() {
    return "NewService[" + folder + "]";
  }
}
