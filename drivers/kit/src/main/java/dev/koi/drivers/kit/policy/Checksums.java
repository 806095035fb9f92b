package dev.koi.drivers.kit.policy;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Digests that are stored, or compared between nodes. */
public final class Checksums {
  private Checksums() {}

  /** The CRC that POSIX defines for the program {@code cksum}. */
  public static long cksum(byte[] bytes) {
    int crc = 0;
    for (byte next : bytes) {
      crc = update(crc, next);
    }
    for (int length = bytes.length; length != 0; length >>>= 8) {
      crc = update(crc, length);
    }
    return Integer.toUnsignedLong(~crc);
  }

  private static int update(int before, int octet) {
    int crc = before ^ (octet << 24);
    for (int bit = 0; bit < 8; bit++) {
      crc = crc < 0 ? (crc << 1) ^ 0x04C11DB7 : crc << 1;
    }
    return crc;
  }

  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java runtime has SHA-256", e);
    }
  }
}
