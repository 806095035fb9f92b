package dev.koi.node.real;

import dev.koi.wire.frame.Priority;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;

/**
 * Sends on one socket with a limit of the send buffer for each {@link Priority}.
 *
 * <p>Linux compares what a socket has queued with SO_SNDBUF at each send, so the option itself is
 * the limit. It is lowered before a datagram of a lower priority and raised only when a send is
 * refused: while the buffer is nearly empty, as it normally is, no option is set. Separate sockets
 * would isolate as well, but all datagrams must leave from node.port.
 */
final class SendBuffer {

  /** Linux grants at most net.core.wmem_max, often 208 KiB, and doubles it for its bookkeeping. */
  private static final int REQUESTED_BYTES = 1 << 20;

  /**
   * The lower priorities share no more than this: on a slow link control traffic waits behind them.
   */
  private static final int MAX_SHARED_BYTES = 256 << 10;

  private final DatagramChannel channel;
  private final int granted;
  private int current;

  SendBuffer(DatagramChannel channel) throws IOException {
    this.channel = channel;
    channel.setOption(StandardSocketOptions.SO_SNDBUF, REQUESTED_BYTES);
    granted = channel.getOption(StandardSocketOptions.SO_SNDBUF);
    current = granted;
  }

  /** The value of SO_SNDBUF for a priority, where the kernel grants so many bytes. */
  static int limit(Priority priority, int granted) {
    int shared = Math.min(granted, MAX_SHARED_BYTES);
    return switch (priority) {
      case CONTROL -> granted;
      case BULK -> shared * 70 / 100;
      case UNCONFIRMED, DISCOVERY -> shared * 35 / 100;
      case SILENT -> shared * 15 / 100;
    };
  }

  /** Returns false if the buffer has no room for a datagram of this priority. */
  boolean send(ByteBuffer datagram, InetSocketAddress to, Priority priority) throws IOException {
    int limit = limit(priority, granted);
    if (current > limit) {
      resize(limit);
    }
    if (trySend(datagram, to)) {
      return true;
    }
    if (current == limit) {
      return false;
    }
    resize(limit);
    return trySend(datagram, to);
  }

  private boolean trySend(ByteBuffer datagram, InetSocketAddress to) throws IOException {
    int length = datagram.remaining();
    return channel.send(datagram, to) == length;
  }

  private void resize(int bytes) throws IOException {
    channel.setOption(StandardSocketOptions.SO_SNDBUF, bytes);
    current = bytes;
  }
}
