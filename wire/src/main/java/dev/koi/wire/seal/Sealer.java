package dev.koi.wire.seal;

import java.nio.ByteBuffer;
import java.util.Objects;
import javax.crypto.SecretKey;

/**
 * Seals what this start of this node or caller says; counts as it goes. Of one kind and start there must
 * be one alone, for the counter is the nonce.
 */
public final class Sealer {

  /** The longest text that fits into a datagram. */
  public static final int MAX_PLAIN = Header.MAX_DATAGRAM - Header.OVERHEAD;

  private final int cluster;
  private int hint;
  private final Start start;
  private SecretKey key;
  private final Header.Kind kind;
  private final Gcm gcm;
  private long counter;

  private Sealer(KeyRing ring, int cluster, Start start, Header.Kind kind, Gcm gcm) {
    this.gcm = gcm;
    this.cluster = cluster;
    this.start = start;
    this.kind = kind;
    counter = kind == Header.Kind.TICKET ? 0 : Header.ACCEPTS_SMALL_FRAGMENTS;
    hint = ring.sealingHint();
    key = keyOf(ring);
  }

  private SecretKey keyOf(KeyRing ring) {
    return Objects.requireNonNull(
        kind == Header.Kind.TICKET ? ring.ticketKeyOf(hint, start) : ring.keyOf(hint, start));
  }

  /**
   * Seals with this ring's first key from now on. The counter goes on, so receivers keep their replay windows
   * and no nonce is used twice.
   *
   * @return whether that is another key than before
   */
  public boolean rekey(KeyRing ring) {
    boolean other = ring.sealingHint() != hint;
    hint = ring.sealingHint();
    key = keyOf(ring);
    return other;
  }

  /** Of a node, which seals much. */
  public static Sealer ofNode(KeyRing ring, int cluster, Start start, Gcm gcm) {
    return new Sealer(ring, cluster, start, Header.Kind.NODE, gcm);
  }

  /** Of who asks from afar: its start has an id that no node has. */
  public static Sealer ofCaller(KeyRing ring, int cluster, Start start) {
    return new Sealer(ring, cluster, start, Header.Kind.CALLER, Gcm.ofRuntime());
  }

  /** Of a node, in advance: see {@link Header.Kind#TICKET}. */
  public static Sealer ofTickets(KeyRing ring, int cluster, Start start) {
    return new Sealer(ring, cluster, start, Header.Kind.TICKET, Gcm.ofRuntime());
  }

  public Start start() {
    return start;
  }

  /**
   * The datagram that carries this.
   *
   * @throws IllegalArgumentException if it is longer than {@link #MAX_PLAIN}
   */
  public byte[] seal(byte[] plain) {
    if (plain.length > MAX_PLAIN) {
      throw new IllegalArgumentException(plain.length + " bytes do not fit into a datagram");
    }
    // 2^62 datagrams outlast the machine, so the counter never comes round.
    counter++;
    byte[] datagram = new byte[Header.OVERHEAD + plain.length];
    new Header(cluster, hint, start, counter, kind).write(ByteBuffer.wrap(datagram));
    gcm.seal(key, counter, plain, datagram);
    return datagram;
  }
}
