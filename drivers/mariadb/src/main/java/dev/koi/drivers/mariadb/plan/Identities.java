package dev.koi.drivers.mariadb.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.policy.Checksums;
import dev.koi.drivers.mariadb.facts.Gtid;
import dev.koi.drivers.mariadb.facts.GtidState;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/** The names and numbers by which servers know each other. */
public final class Identities {
  /** Every node may replicate with this account, and never acknowledges with it. SAFETY Q2. */
  public static final String SHARED_ACCOUNT = "koi_replication";

  public static final String OWN_ACCOUNT_PREFIX = "koi_standby_";

  /** A server has this id until it admits clients, while it finishes interrupted DDL. SAFETY Q7. */
  public static final long RECOVERY_ID = (1L << 29) + 1;

  private static final long FIRST_GAP_ID = 3L << 28;
  private static final long GAP_IDS = 1L << 28;

  /** A reset leaves no trace of the last sequence number, so a gap exceeds any that is possible. */
  private static final long GAP_TRANSACTIONS = 1_000_000_000_000L;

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

  /** It fits the length that CHANGE MASTER allows, and must be the same in all releases. */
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

  /** The history with a GTID that stands for the commits that no log holds. SAFETY Q9. */
  public static GtidState withGap(GtidState history, long random) {
    long id = FIRST_GAP_ID + random % GAP_IDS;
    return history.plus(
        new GtidState(List.of(new Gtid(0, id, history.sequenceIn(0) + GAP_TRANSACTIONS))));
  }

  static boolean isOfKoi(Gtid gtid) {
    return gtid.server() >= 1L << 31;
  }

  static boolean isGap(Gtid gtid) {
    return gtid.server() >= FIRST_GAP_ID && gtid.server() < FIRST_GAP_ID + GAP_IDS;
  }
}
