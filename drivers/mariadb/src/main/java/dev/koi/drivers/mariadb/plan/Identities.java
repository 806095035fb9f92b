package dev.koi.drivers.mariadb.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.policy.Checksums;
import dev.koi.drivers.mariadb.facts.GtidState;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/** The names and numbers by which servers know each other. */
public final class Identities {
  /** Every node may replicate with this account, and never acknowledges with it. SAFETY Q2. */
  public static final String SHARED_ACCOUNT = "koi_replication";

  public static final String OWN_ACCOUNT_PREFIX = "koi_standby_";

  private static final Pattern PLAIN = Pattern.compile("[a-z0-9][a-z0-9-]{0,48}");

  private Identities() {}

  public static String ownAccount(String node) {
    return OWN_ACCOUNT_PREFIX
        + (PLAIN.matcher(node).matches()
            ? node.replace('-', '_')
            : "_" + HexFormat.of().formatHex(digest(node), 0, 12));
  }

  /** A standby's server id, and the GTID domain of whatever is written to it. SAFETY Q7. */
  public static long standbyId(String node) {
    return (1L << 30) + (ByteBuffer.wrap(digest(node)).getInt() >>> 2);
  }

  /** A server id for one promotion, which is no standby's and has never written. SAFETY Q4. */
  public static long primaryId(GtidState history, LongSupplier random) {
    while (true) {
      long id = (1L << 31) + (random.getAsLong() & 0x7fffffffL);
      if (history.entries().stream().noneMatch(gtid -> gtid.server() == id)) {
        return id;
      }
    }
  }

  /** It fits the length that CHANGE MASTER allows, and the rules of simple_password_check. */
  public static String password(String secret) {
    return "Ko-" + HexFormat.of().formatHex(digest("login " + secret), 0, 14);
  }

  /** What the server stores for mysql_native_password. */
  public static String passwordHash(String password) {
    try {
      MessageDigest sha1 = MessageDigest.getInstance("SHA-1");
      byte[] twice = sha1.digest(sha1.digest(password.getBytes(UTF_8)));
      return "*" + HexFormat.of().withUpperCase().formatHex(twice);
    } catch (NoSuchAlgorithmException e) {
      throw new Failure("This Java runtime has no SHA-1.", e);
    }
  }

  public static byte[] digest(String text) {
    return Checksums.sha256().digest(text.getBytes(UTF_8));
  }
}
