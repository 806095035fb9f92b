package dev.koi.services.definition;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The file of {@code koi export --encrypted}: a definition's text under a passphrase, in the format
 * that docs/internals/wire.md describes. Its checksum needs no passphrase, so that a damaged file
 * can be told from a wrong passphrase.
 */
public final class EncryptedExport {

  /** Room for the largest definition in Base64. */
  public static final int MAX_BYTES = 2 * Definition.MAX_BYTES;

  private static final String MAGIC = "koi-encrypted-export ";
  private static final String VERSION = "1";

  private static final int ITERATIONS = 1_000_000;

  /** Bounds the time that a file can make koi compute. */
  private static final int MAX_ITERATIONS = 100 * ITERATIONS;

  private static final int SALT_BYTES = 16;
  private static final int NONCE_BYTES = 12;
  private static final int HEADER_BYTES = Integer.BYTES + SALT_BYTES + NONCE_BYTES;
  private static final int TAG_BYTES = 16;
  private static final int CHECKSUM_BYTES = 32;
  private static final int KEY_BITS = 256;
  private static final int LINE_CHARS = 76;

  private final byte[] header;
  private final byte[] ciphertext;

  private EncryptedExport(byte[] header, byte[] ciphertext) {
    this.header = header;
    this.ciphertext = ciphertext;
  }

  /** Whether a file that begins with these bytes is meant to be one, of any version. */
  public static boolean isOne(byte[] start) {
    return new String(start, ISO_8859_1).stripLeading().startsWith(MAGIC);
  }

  /** The text of a new file. */
  public static String encrypt(String text, String passphrase) {
    return encrypt(text, passphrase, ITERATIONS);
  }

  static String encrypt(String text, String passphrase, int iterations) {
    byte[] header = new byte[HEADER_BYTES];
    new SecureRandom().nextBytes(header);
    ByteBuffer.wrap(header).putInt(iterations);
    try {
      byte[] body =
          join(
              header,
              cipher(Cipher.ENCRYPT_MODE, header, passphrase).doFinal(text.getBytes(UTF_8)));
      Base64.Encoder lines = Base64.getMimeEncoder(LINE_CHARS, new byte[] {'\n'});
      return MAGIC + VERSION + "\n" + lines.encodeToString(join(body, checksum(body))) + "\n";
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks PBKDF2 or AES-GCM", e);
    }
  }

  /**
   * Checks a file. Its white space may have changed, as in a password manager or a mail.
   *
   * @throws IOException if it is none, is damaged, or has a later version
   */
  public static EncryptedExport parse(byte[] file) throws IOException {
    if (!isOne(file)) {
      throw new IOException("it is not a file of `koi export --encrypted`");
    }
    String[] words = new String(file, ISO_8859_1).strip().split("\\s+", 3);
    if (words.length < 3 || !words[1].matches("[0-9]{1,4}")) {
      throw damaged();
    }
    if (!words[1].equals(VERSION)) {
      throw new IOException(
          "it has format %s, and this koi reads only format %s; install a newer koi"
              .formatted(words[1], VERSION));
    }
    byte[] bytes;
    try {
      bytes = Base64.getDecoder().decode(words[2].replaceAll("\\s", ""));
    } catch (IllegalArgumentException _) {
      throw damaged();
    }
    int end = bytes.length - CHECKSUM_BYTES;
    if (end < HEADER_BYTES + TAG_BYTES
        || !Arrays.equals(
            checksum(Arrays.copyOf(bytes, end)), Arrays.copyOfRange(bytes, end, bytes.length))) {
      throw damaged();
    }
    int iterations = ByteBuffer.wrap(bytes).getInt();
    if (iterations < 1 || iterations > MAX_ITERATIONS) {
      throw damaged();
    }
    return new EncryptedExport(
        Arrays.copyOf(bytes, HEADER_BYTES), Arrays.copyOfRange(bytes, HEADER_BYTES, end));
  }

  private static IOException damaged() {
    return new IOException("it is damaged or incomplete; use another copy");
  }

  /**
   * The definition's text.
   *
   * @throws IOException if the passphrase is wrong
   */
  public String decrypt(String passphrase) throws IOException {
    try {
      return new String(cipher(Cipher.DECRYPT_MODE, header, passphrase).doFinal(ciphertext), UTF_8);
    } catch (AEADBadTagException e) {
      throw new IOException("the passphrase is wrong", e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks PBKDF2 or AES-GCM", e);
    }
  }

  private static Cipher cipher(int mode, byte[] header, String passphrase)
      throws GeneralSecurityException {
    int nonceAt = Integer.BYTES + SALT_BYTES;
    // Keyboards differ in whether an accented letter is one character or two.
    PBEKeySpec spec =
        new PBEKeySpec(
            Normalizer.normalize(passphrase, Normalizer.Form.NFC).toCharArray(),
            Arrays.copyOfRange(header, Integer.BYTES, nonceAt),
            ByteBuffer.wrap(header).getInt(),
            KEY_BITS);
    byte[] key =
        SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(spec).getEncoded();
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        new SecretKeySpec(key, "AES"),
        new GCMParameterSpec(TAG_BYTES * Byte.SIZE, header, nonceAt, NONCE_BYTES));
    cipher.updateAAD(join((MAGIC + VERSION).getBytes(UTF_8), header));
    return cipher;
  }

  private static byte[] checksum(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java runtime has SHA-256", e);
    }
  }

  private static byte[] join(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }
}
