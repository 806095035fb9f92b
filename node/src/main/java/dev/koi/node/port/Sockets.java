package dev.koi.node.port;

import dev.koi.core.collect.Bytes;
import dev.koi.core.connection.SocketOrder;

/** Lists and resets the TCP connections of virtual IPs. */
public interface Sockets {

  /** Never waits. The results arrive as {@link Event.FromSockets}. */
  void order(SocketOrder order);

  /** What comes of the orders. */
  sealed interface Result {}

  /** A page of a list has changed. */
  record Listed(long list, int index, Bytes entries) implements Result {}

  /** There are more connections than a list holds. */
  record Overflowed(long list) implements Result {}

  /** The kernel has refused something. */
  record Refused(String why) implements Result {}

  /** All orders are forgotten, and may be given again. */
  record Lost(String why) implements Result {}
}
