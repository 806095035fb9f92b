package dev.koi.wire.api;

import io.avaje.jsonb.JsonType;
import java.io.IOException;

/**
 * A stored token as one line of JSON: the value of its key, or a line of {@code api.token_file}.
 */
public final class TokenJson {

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
}
