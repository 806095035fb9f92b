package dev.koi.wire.api;

import dev.koi.wire.text.BoundedFile;
import io.avaje.jsonb.JsonType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A stored token as one line of JSON: the value of its key, or a line of {@code api.token_file}.
 */
public final class TokenJson {

  private static final int MAX_FILE_BYTES = 1 << 20;

  private static final JsonType<ApiToken> TOKEN = ApiJson.type(ApiToken.class);

  private TokenJson() {}

  public static String write(ApiToken token) {
    return TOKEN.toJson(token);
  }

  /**
   * Reads one token.
   *
   * @param place where the line is from, for the error
   */
  public static ApiToken read(String line, String place) throws IOException {
    String complaint = OneObject.complaint(line);
    if (complaint != null) {
      throw new IOException(place + " is not a stored token: " + complaint);
    }
    try {
      return TOKEN.fromJson(line);
    } catch (RuntimeException e) { // the reader throws many kinds
      throw new IOException(place + " is not a stored token: " + ApiJson.inOneSentence(e), e);
    }
  }

  /** The tokens of a file; none if it does not exist. */
  public static List<ApiToken> readFile(Path file) throws IOException {
    List<ApiToken> tokens = new ArrayList<>();
    if (Files.notExists(file)) {
      return tokens;
    }
    String text = new String(BoundedFile.read(file, MAX_FILE_BYTES), StandardCharsets.UTF_8);
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      if (!line.isBlank()) {
        tokens.add(read(line, file + ":" + number));
      }
    }
    return tokens;
  }
}
