package dev.koi.node.links;

import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.wire.frame.Priority;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** An address where a peer is, was, or may be. */
final class Route {

  /** How long a route counts as live after its last sign of life: three probes. */
  static final Duration LIVE = Duration.ofSeconds(3);

  static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);
  /** For the only path of a polled peer: the polls show that it lives, and probes only measure it. */
  static final Duration POLLED_PROBE_INTERVAL = Duration.ofSeconds(8);

  private static final Duration FIRST_INTERVAL = Duration.ofMillis(100);

  /** So many messages may leave without a sign of life before the path loses its priority. */
  static final int MAX_UNANSWERED = 64;

  final InetSocketAddress address;
  final Probes probes = new Probes();
  boolean configured;

  /** Whether its peer is polled, or polls this node: see {@link Links#setPolled}. */
  boolean polled;

  @Nullable NodeId peer;
  @Nullable Moment heard;
  Moment nextProbe;
  private Duration interval = FIRST_INTERVAL;
  private @Nullable Moment ours;
  private int unanswered;

  Route(InetSocketAddress address, boolean configured, Moment nextProbe) {
    this.address = address;
    this.configured = configured;
    this.nextProbe = nextProbe;
  }

  boolean isMulticast() {
    return address.getAddress().isMulticastAddress();
  }

  boolean isLive(Moment now) {
    return isHeardWithin(LIVE, now);
  }

  boolean isHeardWithin(Duration within, Moment now) {
    return heard != null && now.since(heard).compareTo(within) <= 0;
  }

  /** The priority that a datagram gets here, if it has {@code wanted} on a path that answers. */
  Priority priority(Priority wanted, Moment now) {
    if (isMulticast()) {
      return wanted; // needs no address resolution, so it never waits for a host
    }
    if (!isLive(now)) {
      return Priority.SILENT;
    }
    return unanswered > MAX_UNANSWERED ? Priority.UNCONFIRMED : wanted;
  }

  /** A message leaves on this path. */
  void messageSent() {
    unanswered = Math.min(unanswered + 1, MAX_UNANSWERED + 1);
  }

  void hear(Moment now) {
    // A peer that is heard but answers no probe may be unreachable from here.
    if (!isLive(now) || isTwoWay(now)) {
      unanswered = 0;
    }
    heard = now;
    ours = null;
  }

  /**
   * Our own datagram came back from here. While a peer is heard here it does not count: someone may
   * have sent it back to make us silent towards that peer.
   */
  void claim(Moment now) {
    if (!isLive(now)) {
      ours = now;
    }
  }

  /** An address may move to another machine, so it is asked again after {@code kept}. */
  boolean isOurs(Duration kept, Moment now) {
    return ours != null && now.since(ours).compareTo(kept) <= 0;
  }

  /** Whether a peer was heard here, and answers what is sent here. */
  boolean isTwoWay(Moment now) {
    return isLive(now) && probes.isAnsweredWithin(polled ? POLLED_PROBE_INTERVAL.multipliedBy(3) : LIVE, now);
  }

  /** A probe leaves; at first they follow each other quickly, since a cluster starts with them. */
  void probed(long nonce, Duration longest, Moment now) {
    probes.sent(nonce, now);
    nextProbe = now.plus(interval.compareTo(longest) < 0 ? interval : longest);
    Duration doubled = interval.multipliedBy(2);
    interval = doubled.compareTo(longest) < 0 ? doubled : longest;
  }
}
