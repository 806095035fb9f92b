package dev.koi.wire.seal;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Says in the first four bytes of a node's datagram that it travels through a third node. The
 * receiver removes the mark, and then checks the datagram like any other, so that third node can
 * neither change nor repeat it.
 */
public enum RelayMark {
  /** "KOT": from its sender to the relay. */
  TO_RELAY(0x4b4f5401),
  /** "KOF": from the relay to its receiver. */
  FROM_RELAY(0x4b4f4601);

  private final int magic;

  RelayMark(int magic) {
    this.magic = magic;
  }

  /** Null if the datagram has none. */
  public static @Nullable RelayMark of(byte[] datagram) {
    int magic = datagram.length < Header.OVERHEAD ? 0 : Header.intAt(datagram, 0);
    return magic == TO_RELAY.magic ? TO_RELAY : magic == FROM_RELAY.magic ? FROM_RELAY : null;
  }

  /** A copy of the datagram with this mark. */
  public byte[] on(byte[] datagram) {
    return withMagic(datagram, magic);
  }

  /** A copy of the datagram as it was sealed. */
  public static byte[] removed(byte[] datagram) {
    return withMagic(datagram, Header.Kind.NODE.magic);
  }

  private static byte[] withMagic(byte[] datagram, int magic) {
    return ByteBuffer.wrap(datagram.clone()).putInt(0, magic).array();
  }
}
