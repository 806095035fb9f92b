package dev.koi.drivers.mariadb.io;

import static dev.koi.drivers.mariadb.io.FrameCipher.TAG_BYTES;

import dev.koi.drivers.mariadb.plan.Identities;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * Carries a copy between two nodes, encrypted and authenticated with a key that is used once. Its
 * end is a frame too, so a stream that was cut is never taken for complete.
 */
public final class SealedStream {
  private static final int CHUNK_BYTES = 1 << 16;
  private static final int KIND_AT = Integer.BYTES;
  private static final int DATA_AT = KIND_AT + 1;

  /** What a frame holds. */
  public enum Kind {
    DATA,
    END,
    FAILED
  }

  /** A part of the copy, its end, or the sender's error. The next frame overwrites its bytes. */
  public record Frame(Kind kind, ByteBuffer bytes) {}

  private final FrameCipher cipher;
  private final byte[] key;
  private final byte[] frame = new byte[DATA_AT + CHUNK_BYTES + TAG_BYTES];
  private long count;

  public SealedStream(String secret, String nonce) {
    this(secret, nonce, FrameCipher.fastest());
  }

  SealedStream(String secret, String nonce, FrameCipher cipher) {
    this.cipher = cipher;
    key = Identities.digest("copy " + nonce + " " + secret);
  }

  public void send(OutputStream out, Kind kind, byte[] bytes, int length) throws IOException {
    int taken = Math.min(length, CHUNK_BYTES);
    ByteBuffer.wrap(frame)
        .putInt(1 + taken + TAG_BYTES)
        .put((byte) kind.name().charAt(0))
        .put(bytes, 0, taken);
    cipher.encrypt(key, nextNonce(), frame, KIND_AT, 1 + taken);
    out.write(frame, 0, DATA_AT + taken + TAG_BYTES);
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
    in.readFully(frame, KIND_AT, length);
    if (!cipher.decrypt(key, nextNonce(), frame, KIND_AT, length - TAG_BYTES)) {
      throw new IOException("the copy was changed on its way, or has another key");
    }
    Kind kind = frame[KIND_AT] == 'D' ? Kind.DATA : frame[KIND_AT] == 'E' ? Kind.END : Kind.FAILED;
    return new Frame(kind, ByteBuffer.wrap(frame, DATA_AT, length - TAG_BYTES - 1));
  }

  private byte[] nextNonce() {
    return ByteBuffer.allocate(12).putLong(count++).array();
  }
}
