package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.mariadb.plan.Identities;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Carries a copy between two nodes, encrypted and authenticated with a key that is used once. Its
 * end is a frame too, so a stream that was cut is never taken for complete.
 */
public final class SealedStream {
  private static final int CHUNK_BYTES = 1 << 16;
  private static final int TAG_BYTES = 16;

  /** What a frame holds. */
  public enum Kind {
    DATA,
    END,
    FAILED
  }

  /** A part of the copy, its end, or the sender's error. */
  public record Frame(Kind kind, ByteBuffer bytes) {}

  private final SecretKeySpec key;
  private long count;

  public SealedStream(String secret, String nonce) {
    key = new SecretKeySpec(Identities.digest("copy " + nonce + " " + secret), "AES");
  }

  public void send(OutputStream out, Kind kind, byte[] bytes, int length) throws IOException {
    byte[] plain = new byte[1 + Math.min(length, CHUNK_BYTES)];
    plain[0] = (byte) kind.name().charAt(0);
    System.arraycopy(bytes, 0, plain, 1, plain.length - 1);
    byte[] sealed = apply(Cipher.ENCRYPT_MODE, plain);
    out.write(ByteBuffer.allocate(4 + sealed.length).putInt(sealed.length).put(sealed).array());
  }

  public void sendAll(InputStream in, OutputStream out) throws IOException {
    byte[] chunk = new byte[CHUNK_BYTES];
    for (int length = in.read(chunk); length > 0; length = in.read(chunk)) {
      send(out, Kind.DATA, chunk, length);
    }
  }

  public Frame receive(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length <= TAG_BYTES || length > 1 + CHUNK_BYTES + TAG_BYTES) {
      throw new IOException("it is not a copy from koi");
    }
    byte[] sealed = new byte[length];
    in.readFully(sealed);
    byte[] plain = apply(Cipher.DECRYPT_MODE, sealed);
    Kind kind = plain[0] == 'D' ? Kind.DATA : plain[0] == 'E' ? Kind.END : Kind.FAILED;
    return new Frame(kind, ByteBuffer.wrap(plain, 1, plain.length - 1));
  }

  private byte[] apply(int mode, byte[] bytes) throws IOException {
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      byte[] number = ByteBuffer.allocate(12).putLong(count++).array();
      cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * 8, number));
      return cipher.doFinal(bytes);
    } catch (GeneralSecurityException e) {
      throw new IOException("the copy was changed on its way, or has another key", e);
    }
  }
}
