package dev.koi.wire.frame;

import dev.koi.wire.seal.Header;

/** How large the datagrams to a receiver may be, and so how a message is split for it. */
public enum DatagramSize {
  /** Fits a path MTU of 1,280 bytes with IPv6 and UDP headers. */
  SMALL(Frame.MAX_WHOLE, Frame.CHUNK),

  /** For the first release, which drops a fragment of any other length. Up to 1,400 bytes. */
  LEGACY(Frame.LEGACY_CHUNK + Frame.FRAGMENT_HEAD, Frame.LEGACY_CHUNK);

  private final int maxWhole;
  private final int chunk;

  DatagramSize(int maxWhole, int chunk) {
    this.maxWhole = maxWhole;
    this.chunk = chunk;
  }

  /** What the sender of an authentic datagram with this counter can reassemble. */
  public static DatagramSize acceptedBy(long counter) {
    return (counter & Header.ACCEPTS_SMALL_FRAGMENTS) != 0 ? SMALL : LEGACY;
  }

  /** The longest message that is sent in one datagram. */
  public int maxWhole() {
    return maxWhole;
  }

  /** The length of every fragment but the last. */
  public int chunk() {
    return chunk;
  }
}
