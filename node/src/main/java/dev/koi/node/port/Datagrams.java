package dev.koi.node.port;

import dev.koi.wire.frame.Priority;
import java.net.InetSocketAddress;
import java.util.List;

/** The network. What arrives comes in as {@link Event.Arrived}. */
public interface Datagrams {

  /** Sends or drops: a network that fails is one that loses. Never blocks. */
  void send(InetSocketAddress to, byte[] datagram);

  /** The same where a send buffer can fill: lower priorities are dropped first. */
  default void send(InetSocketAddress to, byte[] datagram, Priority priority) {
    send(to, datagram);
  }

  /**
   * Whether an interface that leads to one of a peer's addresses has its link. Never blocks: it is true
   * until the opposite is known, so ask repeatedly.
   */
  default boolean hasLink(List<InetSocketAddress> peer) {
    return true;
  }

  /** Sends that have been failing for seconds, one sentence each, with address and cause. */
  default List<String> sendFailures() {
    return List.of();
  }
}
