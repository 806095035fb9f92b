package dev.koi.node.links;

import dev.koi.core.heard.Heard;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.wire.frame.Assembler;
import dev.koi.wire.frame.DatagramSize;
import dev.koi.wire.frame.ReplayWindow;
import dev.koi.wire.seal.Salt;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * Another node: the one start of it that is believed, those that must prove themselves, the past.
 */
final class Peer {

  /** More than one at a time is someone replaying the past; the oldest gives way. */
  static final int PENDING = 4;

  /** Starts that are known to be over. One that is forgotten still cannot echo a challenge. */
  static final int RETIRED = 16;

  static final Duration PENDING_KEPT = Duration.ofSeconds(2);

  /** Who is believed and says nothing for so long keeps nobody else from proving that he lives. */
  static final Duration SILENT = Duration.ofSeconds(10);

  final NodeId id;
  private @Nullable Session session;
  private final Map<Salt, Pending> pending = new LinkedHashMap<>();
  private final Set<Salt> retired = new LinkedHashSet<>();

  Peer(NodeId id) {
    this.id = id;
  }

  @Nullable Session session() {
    return session;
  }

  /**
   * Whether a start is over. Not if the one that followed it is gone: that was a copy of the node, which ran
   * for a moment, and the node itself lives on.
   */
  boolean isRetired(Salt salt, Moment now) {
    boolean silent = session == null || now.since(session.heard).compareTo(SILENT) > 0;
    return retired.contains(salt) && !silent;
  }

  @Nullable Pending pending(Salt salt, Moment now) {
    Pending known = pending.get(salt);
    return known == null || known.isOver(now) ? null : known;
  }

  /** A start that is new to us; its number is drawn afresh each time, so that no old echo fits. */
  Pending begin(Salt salt, SecretKey key, long nonce, Moment now) {
    pending.remove(salt);
    if (pending.size() >= PENDING) {
      pending.remove(pending.keySet().iterator().next());
    }
    Pending begun = new Pending(salt, key, nonce, now);
    pending.put(salt, begun);
    return begun;
  }

  /**
   * The start has proven that it lives, with the datagram of this counter: the one before is over.
   * Nothing sealed before that datagram is taken: it may have been delivered to an earlier start of
   * ours. Other candidates lose their numbers, so that a late echo of the past proves nothing.
   */
  void prove(Pending proven, long counter, Moment now) {
    if (session != null) {
      retired.add(session.salt);
      if (retired.size() > RETIRED) {
        retired.remove(retired.iterator().next());
      }
    }
    retired.remove(proven.salt);
    session = new Session(proven.salt, proven.key, counter, now);
    pending.clear();
  }

  /** Who is silent for so long that nobody knows it any more is believed no more either. */
  void expire(Moment now) {
    pending.values().removeIf(old -> old.isOver(now));
    if (session != null && now.since(session.heard).compareTo(Heard.FORGOTTEN_AFTER) > 0) {
      session = null;
    }
  }

  boolean isUnknown() {
    return session == null && pending.isEmpty();
  }

  /** The believed start. */
  static final class Session {

    final Salt salt;
    final SecretKey key;
    final ReplayWindow window;
    final DatagramSize size;
    final Assembler assembler = new Assembler();
    Moment heard;

    Session(Salt salt, SecretKey key, long counter, Moment now) {
      this.salt = salt;
      this.key = key;
      window = new ReplayWindow(counter);
      size = DatagramSize.acceptedBy(counter);
      heard = now;
    }
  }

  /** A start that was asked to echo {@link #nonce}. */
  static final class Pending {

    private static final Duration AGAIN = Duration.ofMillis(10);
    private static final int ADDRESSES = 8;

    final Salt salt;
    final SecretKey key;
    final long nonce;
    private final Moment begun;
    private final Map<InetSocketAddress, Moment> asked = new LinkedHashMap<>();

    private Pending(Salt salt, SecretKey key, long nonce, Moment begun) {
      this.salt = salt;
      this.key = key;
      this.nonce = nonce;
      this.begun = begun;
    }

    private boolean isOver(Moment now) {
      return now.since(begun).compareTo(PENDING_KEPT) > 0;
    }

    /** Whether to ask there now: on each path once, and again when the answer does not come. */
    boolean ask(InetSocketAddress from, Moment now) {
      Moment before = asked.get(from);
      boolean first = before == null && asked.size() < ADDRESSES;
      boolean again = before != null && now.since(before).compareTo(AGAIN) >= 0;
      if (first || again) {
        asked.put(from, now);
      }
      return first || again;
    }
  }
}
