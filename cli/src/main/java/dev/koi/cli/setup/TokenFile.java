package dev.koi.cli.setup;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.koi.wire.api.ApiToken;
import dev.koi.wire.api.TokenJson;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.function.Predicate;

/** Edits {@code api.token_file}, which holds the tokens of a node whose cluster has no store. */
public final class TokenFile {

  private TokenFile() {}

  /**
   * Replaces the file in one step if {@code change} modifies the list and returns true.
   *
   * @return what {@code change} returned
   */
  public static boolean edit(Path file, Predicate<List<ApiToken>> change) throws IOException {
    Path folder = Files.createDirectories(file.toAbsolutePath().getParent());
    try (FileChannel lockFile = FileChannel.open(Path.of(file + ".lock"), CREATE, WRITE);
        FileLock _ = lockFile.lock()) {
      List<ApiToken> tokens = TokenJson.readFile(file);
      if (!change.test(tokens)) {
        return false;
      }
      Path next = Files.createTempFile(folder, ".tokens", null); // mode 0600
      try {
        Files.write(next, tokens.stream().map(TokenJson::write).toList(), WRITE, SYNC);
        Files.setOwner(
            next, Files.getOwner(Files.exists(file) ? file : folder)); // the daemon's user
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(next);
      }
      try (FileChannel directory = FileChannel.open(folder)) {
        directory.force(true);
      }
      return true;
    }
  }
}
