package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * What is stored about a token of the HTTP API. The token itself is 256 random bits, so one round
 * of SHA-256 is enough to keep it secret.
 *
 * @param name unique in the cluster; orders are logged under it
 * @param sha256 of the token, in hexadecimal
 */
@Json
public record ApiToken(
    String name, TokenRole role, Instant created, Instant expires, String sha256) {

  /** The folder of the store that holds one key for each token. */
  public static final String FOLDER = "koi/tokens";

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  public ApiToken {
    checkName(Checks.present(name, "name"));
    Checks.present(role, "role");
    Checks.present(created, "created");
    Checks.present(expires, "expires");
    Checks.present(sha256, "sha256");
  }

  /**
   * Accepts a name that can be a key of the store and a word in the log.
   *
   * @throws IllegalArgumentException for any other
   */
  public static void checkName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "a token's name is 1 to 64 letters, digits, dots, dashes or underscores");
    }
  }

  public static String hash(String token) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      return HexFormat.of().formatHex(digest.digest(token.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  public static String key(String name) {
    return FOLDER + "/" + name;
  }

  public boolean hasExpired(Instant now) {
    return !now.isBefore(expires);
  }
}
