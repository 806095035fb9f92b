package dev.koi.node.links;

import dev.koi.core.heard.Heard;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.wire.frame.Assembler;
import dev.koi.wire.frame.DatagramSize;
import dev.koi.wire.frame.ReplayWindow;
import dev.koi.wire.seal.Header;
import dev.koi.wire.seal.KeyRing;
import dev.koi.wire.seal.Salt;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * Another node: the one start of it that is believed, those that must prove themselves, the past, and
 * duplicates: starts that live beside the believed one, on a clone of its disk (SAFETY E6b).
 */
final class Peer {

  /** More than one at a time is someone replaying the past; the oldest gives way. */
  static final int PENDING = 4;

  /** Starts that were believed. One that is forgotten still cannot echo a challenge. */
  static final int RETIRED = 16;

  static final Duration PENDING_KEPT = Duration.ofSeconds(2);

  /** A believed start that is silent for this long gives way to any other that proves to live. */
  static final Duration SILENT = Duration.ofSeconds(2);

  /** A duplicate is challenged again after this time, so that it is known to be still there. */
  private static final Duration RECHECK = Duration.ofMillis(100);

  /** Datagrams of a start that has ended may still arrive for a moment. */
  private static final Duration IN_FLIGHT = Duration.ofMillis(500);

  final NodeId id;
  private @Nullable Session session;
  private final Map<Salt, Pending> pending = new LinkedHashMap<>();

  /** In the order in which they were first believed; the current one is among them. */
  private final List<Salt> believed = new ArrayList<>();

  private final Map<Salt, Refused> refused = new LinkedHashMap<>();

  /** A start that has proven to live and is not believed: where, since when, and when last. */
  private record Refused(InetSocketAddress from, Moment since, Moment heard) {}

  Peer(NodeId id) {
    this.id = id;
  }

  @Nullable Session session() {
    return session;
  }

  /** Whether a start was believed before the current one. It is over, unless it echoes a new challenge. */
  boolean isRetired(Salt salt) {
    return believed.contains(salt) && (session == null || !session.salt.equals(salt));
  }

  /** Whether this start is a duplicate that has just proven to live, and needs no new challenge yet. */
  boolean wasJustRefused(Salt salt, Moment now) {
    Refused known = refused.get(salt);
    return known != null && now.since(known.heard).compareTo(RECHECK) < 0;
  }

  /**
   * Whether a start that has just proven to live takes the place of the believed one. A new start at the same
   * address does at once, because that is a restart; if it was a clone after all, the earlier start proves
   * that it still lives and is believed again. Of two at different addresses the one at a configured address
   * wins, so that all nodes choose alike; else the one that was believed first.
   *
   * @param from null behind a relay, where only the silence of the believed start counts
   * @param configured whether an address is listed in the configuration
   */
  boolean accepts(
      Salt salt, @Nullable InetSocketAddress from, Predicate<InetSocketAddress> configured, Moment now) {
    if (session == null || now.since(session.heard).compareTo(SILENT) > 0) {
      return true;
    }
    if (from == null) {
      return false;
    }
    int order = believed.indexOf(salt);
    if (order < 0 && session.addresses.contains(from)) {
      return true;
    }
    if (configured.test(from) != session.addresses.stream().anyMatch(configured)) {
      return configured.test(from);
    }
    return order >= 0 && order < believed.indexOf(session.salt);
  }

  /** The start has proven to live, and is not believed. */
  void refuse(Pending proven, InetSocketAddress from, Moment now) {
    pending.remove(proven.salt);
    Refused before = refused.remove(proven.salt);
    if (refused.size() >= PENDING) {
      refused.remove(refused.keySet().iterator().next());
    }
    refused.put(proven.salt, new Refused(from, before == null ? now : before.since, now));
  }

  /**
   * Adds the duplicates of this node to a list.
   *
   * @param own this node's address, for duplicates of itself, which have no believed start beside them
   */
  void duplicates(List<Duplicate> into, Supplier<@Nullable InetSocketAddress> own) {
    for (Refused other : refused.values()) {
      boolean certain = session == null || other.since.plus(IN_FLIGHT).isBefore(session.heard);
      InetSocketAddress first =
          session == null ? own.get() : session.addresses.stream().findFirst().orElse(null);
      into.add(new Duplicate(id, first, other.from, other.heard, certain));
    }
  }

  @Nullable Pending pending(Salt salt, Moment now) {
    Pending known = pending.get(salt);
    return known == null || known.isOver(now) ? null : known;
  }

  /** A start that is new to us; its number is drawn afresh each time, so that no old echo fits. */
  Pending begin(Salt salt, long nonce, Moment now) {
    pending.remove(salt);
    if (pending.size() >= PENDING) {
      pending.remove(pending.keySet().iterator().next());
    }
    Pending begun = new Pending(salt, nonce, now);
    pending.put(salt, begun);
    return begun;
  }

  /**
   * The start has proven that it lives, with the datagram of this counter: the one before is over.
   * Nothing sealed before that datagram is taken: it may have been delivered to an earlier start of
   * ours. Other candidates lose their numbers, so that a late echo of the past proves nothing.
   */
  void prove(Pending proven, long counter, @Nullable InetSocketAddress from, Moment now) {
    if (!believed.contains(proven.salt)) {
      if (believed.size() > RETIRED) {
        boolean current = session != null && session.salt.equals(believed.getFirst());
        believed.remove(current ? 1 : 0);
      }
      believed.add(proven.salt);
    }
    refused.remove(proven.salt);
    session = new Session(proven.salt, counter, now);
    session.heardAt(from, now);
    pending.clear();
  }

  /** Who is silent for so long that nobody knows it any more is believed no more either. */
  void expire(Moment now) {
    pending.values().removeIf(old -> old.isOver(now));
    refused.values().removeIf(old -> now.since(old.heard).compareTo(Route.LIVE) > 0);
    if (session != null && now.since(session.heard).compareTo(Heard.FORGOTTEN_AFTER) > 0) {
      session = null;
    }
  }

  boolean hasDuplicates() {
    return !refused.isEmpty();
  }

  boolean isUnknown() {
    return session == null && pending.isEmpty();
  }

  /** The believed start. */
  static final class Session {

    final Salt salt;
    final ReplayWindow window;
    final DatagramSize size;
    final Assembler assembler = new Assembler();
    private final List<InetSocketAddress> addresses = new ArrayList<>();
    Moment heard;

    /** The same without what came through a relay; null if all did. */
    @Nullable Moment heardDirectly;

    private int hint;
    private @Nullable SecretKey key;

    Session(Salt salt, long counter, Moment now) {
      this.salt = salt;
      window = new ReplayWindow(counter);
      size = DatagramSize.acceptedBy(counter);
      heard = now;
    }

    /** The key of a datagram of this start, which changes when the cluster key is rotated. */
    @Nullable SecretKey key(KeyRing ring, Header header) {
      if (key == null || hint != header.hint()) {
        hint = header.hint();
        key = ring.keyOf(hint, header.start());
      }
      return key;
    }

    void heardAt(@Nullable InetSocketAddress from, Moment now) {
      heard = now;
      if (from != null && addresses.size() < AddressBook.LEARNED_PER_PEER && !addresses.contains(from)) {
        addresses.add(from);
      }
    }
  }

  /** A start that was asked to echo {@link #nonce}. */
  static final class Pending {

    private static final Duration AGAIN = Duration.ofMillis(10);
    private static final int ADDRESSES = 8;

    final Salt salt;
    final long nonce;
    private final Moment begun;
    private final Map<InetSocketAddress, Moment> asked = new LinkedHashMap<>();

    private Pending(Salt salt, long nonce, Moment begun) {
      this.salt = salt;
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
