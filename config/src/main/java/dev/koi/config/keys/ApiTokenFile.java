package dev.koi.config.keys;

import dev.koi.config.file.BoundedFile;
import dev.koi.wire.api.ApiToken;
import dev.koi.wire.api.TokenJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads {@code api.token_file}. */
public final class ApiTokenFile {

  private static final int MAX_FILE_BYTES = 1 << 20;

  private ApiTokenFile() {}

  /** The tokens of a file; none if it does not exist. */
  public static List<ApiToken> read(Path file) throws IOException {
    List<ApiToken> tokens = new ArrayList<>();
    if (Files.notExists(file)) {
      return tokens;
    }
    String text = new String(BoundedFile.read(file, MAX_FILE_BYTES), StandardCharsets.UTF_8);
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      if (!line.isBlank()) {
        tokens.add(TokenJson.read(line, file + ":" + number));
      }
    }
    return tokens;
  }
}
