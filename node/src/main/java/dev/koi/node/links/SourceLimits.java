package dev.koi.node.links;

import dev.koi.core.time.Moment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How much cryptography a source may order before it has proven itself: so much a second for an
 * address and port, for an address with all its ports, and for all together. Without the second one
 * address could spend what is there for all, and nobody new would be heard. Peers that have proven
 * themselves do not come here: else whoever forges their address could spend their share.
 */
final class SourceLimits {

  /** A node that starts sends some 30 datagrams a second until it is believed. */
  static final int PER_SOURCE = 100;

  /** Some nodes on one machine may start at once. */
  static final int PER_ADDRESS = 500;

  /** At 20 microseconds each, four percent of a core. */
  static final int IN_ALL = 2000;

  /**
   * Authentic tickets that are not charged, of all sources together: the guards of a node send one for each
   * of up to 255 groups at once, and repeat 250 a second.
   */
  static final int FREE_TICKETS = 1000;

  private static final Duration PERIOD = Duration.ofSeconds(1);

  private final Map<InetSocketAddress, Integer> spent = new HashMap<>();
  private final Map<InetAddress, Integer> spentByAddress = new HashMap<>();
  private @Nullable Moment begun;
  private int total;
  private int refunded;

  /** Whether one more may be looked at; if so, it is charged. */
  boolean charge(InetSocketAddress source, Moment now) {
    if (begun == null || now.since(begun).compareTo(PERIOD) >= 0) {
      begun = now;
      total = 0;
      refunded = 0;
      // Bounded by IN_ALL and FREE_TICKETS: nothing is put here that was not charged.
      spent.clear();
      spentByAddress.clear();
    }
    InetAddress address = source.getAddress();
    if (total >= IN_ALL
        || spentByAddress.getOrDefault(address, 0) >= PER_ADDRESS
        || spent.getOrDefault(source, 0) >= PER_SOURCE) {
      return false;
    }
    total++;
    spentByAddress.merge(address, 1, Integer::sum);
    spent.merge(source, 1, Integer::sum);
    return true;
  }

  /** Takes back the last charge of this source, which was for an authentic ticket. */
  void refundTicket(InetSocketAddress source) {
    if (refunded < FREE_TICKETS) {
      refunded++;
      total--;
      spentByAddress.merge(source.getAddress(), -1, Integer::sum);
      spent.merge(source, -1, Integer::sum);
    }
  }
}
