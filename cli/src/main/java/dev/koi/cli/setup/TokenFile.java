package dev.koi.cli.setup;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.koi.config.file.DurableFiles;
import dev.koi.config.keys.ApiTokenFile;
import dev.koi.wire.api.ApiToken;
import dev.koi.wire.api.TokenJson;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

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
    try (FileChannel lockFile =
            FileChannel.open(Path.of(file + ".lock"), CREATE, WRITE, LinkOption.NOFOLLOW_LINKS);
        FileLock _ = lockFile.lock()) {
      List<ApiToken> tokens = ApiTokenFile.read(file);
      if (!change.test(tokens)) {
        return false;
      }
      String text =
          tokens.stream().map(token -> TokenJson.write(token) + "\n").collect(Collectors.joining());
      UserPrincipal daemon = Files.getOwner(Files.exists(file) ? file : folder);
      DurableFiles.writeFor(
          daemon, file, text.getBytes(StandardCharsets.UTF_8), DurableFiles.PRIVATE);
      return true;
    }
  }
}
