package dev.koi.drivers.postgresql.io;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.policy.Checksums;
import dev.koi.drivers.kit.policy.OwnerFacts.Password;
import java.net.IDN;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Computes what PostgreSQL stores for a password (RFC 5802). Statements get only this, because any
 * extension may log their text.
 */
public final class ScramVerifier {
  private static final int ITERATIONS = 4096;
  private static final Pattern STORED =
      Pattern.compile("SCRAM-SHA-256\\$([1-9]\\d{0,8}):([A-Za-z0-9+/]+={0,2})\\$.+");
  private static final Map<String, String> BY_PASSWORD = new ConcurrentHashMap<>();

  private ScramVerifier() {}

  /** The salt is random, and stays the same for as long as the driver runs. */
  public static String of(String password) {
    return BY_PASSWORD.computeIfAbsent(
        password,
        _ -> {
          byte[] salt = new byte[16];
          new SecureRandom().nextBytes(salt);
          return of(password, salt);
        });
  }

  /** Compares a password with a role's rolpassword, which may also be an MD5 hash. */
  static Password compare(String stored, String role, String password) {
    Matcher scram = STORED.matcher(stored);
    String wanted;
    if (scram.matches()) {
      byte[] salt = Base64.getDecoder().decode(scram.group(2));
      wanted = of(password, salt, Integer.parseInt(scram.group(1)));
    } else if (stored.startsWith("md5")) {
      wanted = "md5" + md5(password + role);
    } else {
      return Password.UNKNOWN;
    }
    return stored.equals(wanted) ? Password.SAME : Password.DIFFERENT;
  }

  private static String md5(String text) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("MD5").digest(text.getBytes(UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new Failure("This Java runtime has no MD5.", e);
    }
  }

  static String of(String password, byte[] salt) {
    return of(password, salt, ITERATIONS);
  }

  private static String of(String password, byte[] salt, int iterations) {
    try {
      byte[] salted =
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
              .generateSecret(
                  new PBEKeySpec(normalized(password).toCharArray(), salt, iterations, 256))
              .getEncoded();
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(salted, mac.getAlgorithm()));
      byte[] storedKey = Checksums.sha256().digest(mac.doFinal("Client Key".getBytes(UTF_8)));
      byte[] serverKey = mac.doFinal("Server Key".getBytes(UTF_8));
      Base64.Encoder base64 = Base64.getEncoder();
      return "SCRAM-SHA-256$%s:%s$%s:%s"
          .formatted(
              iterations,
              base64.encodeToString(salt),
              base64.encodeToString(storedKey),
              base64.encodeToString(serverKey));
    } catch (GeneralSecurityException e) {
      throw new Failure("This Java runtime cannot compute a SCRAM verifier: " + e.getMessage(), e);
    }
  }

  /** SASLprep (RFC 4013). Like libpq, it leaves a password as it is if that is prohibited. */
  static String normalized(String password) {
    String mapped =
        password
            .replaceAll("[\\p{Zs}\\u200B]", " ")
            .replaceAll("[\\xAD\\u034F\\u1806\\u180B-\\u180D\\u200C\\u200D\\u2060]", "")
            .replaceAll("[\\uFE00-\\uFE0F\\uFEFF]", "");
    String normal = Normalizer.normalize(mapped, Normalizer.Form.NFKC);
    return normal.equals(password) || isProhibited(mapped) ? password : normal;
  }

  private static boolean isProhibited(String text) {
    if (!text.matches("[^\\p{C}\\p{Zl}\\p{Zp}\\u0340\\u0341\\u2FF0-\\u2FFF\\uFFFC\\uFFFD]+")
        || text.codePoints().anyMatch(ScramVerifier::isUnassigned)) {
      return true;
    }
    String directions = text.codePoints().mapToObj(ScramVerifier::direction).collect(joining());
    return directions.contains("R") && !directions.matches("R([^L]*R)?");
  }

  private static String direction(int character) {
    return switch (Character.getDirectionality(character)) {
      case Character.DIRECTIONALITY_LEFT_TO_RIGHT -> "L";
      case Character.DIRECTIONALITY_RIGHT_TO_LEFT, Character.DIRECTIONALITY_RIGHT_TO_LEFT_ARABIC ->
          "R";
      default -> "-";
    };
  }

  /** SASLprep knows only Unicode 3.2, and Java offers that table only for domain names. */
  private static boolean isUnassigned(int character) {
    return !isDomainName(character, 0) && isDomainName(character, IDN.ALLOW_UNASSIGNED);
  }

  private static boolean isDomainName(int character, int flags) {
    try {
      return !IDN.toASCII(Character.toString(character), flags).isEmpty();
    } catch (IllegalArgumentException _) {
      return false;
    }
  }
}
