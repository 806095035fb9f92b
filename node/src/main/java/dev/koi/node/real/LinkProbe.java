package dev.koi.node.real;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether an interface that leads to a peer has its link. The kernel may block such a
 * question, so another thread asks it, and the caller gets the last answer.
 */
final class LinkProbe {
  private static final long REFRESH_NANOS = Duration.ofMillis(200).toNanos();
  private static final long VALID_NANOS = Duration.ofSeconds(2).toNanos();

  private record Answer(boolean linked, long at) {}

  private volatile @Nullable Answer answer;
  private @Nullable Thread asking;

  /** From the loop's thread. True unless a recent answer says otherwise. */
  boolean hasLink(List<InetSocketAddress> peer) {
    Answer last = answer;
    long age = last == null ? Long.MAX_VALUE : System.nanoTime() - last.at();
    if (age > REFRESH_NANOS && (asking == null || !asking.isAlive())) {
      asking = Thread.ofPlatform().name("koi-link").daemon().start(() -> ask(peer));
    }
    return last == null || age > VALID_NANOS || last.linked();
  }

  private void ask(List<InetSocketAddress> peer) {
    answer = new Answer(peer.stream().anyMatch(LinkProbe::isLinked), System.nanoTime());
  }

  /** Connecting a UDP socket chooses the route, and sends nothing. */
  static @Nullable NetworkInterface interfaceTo(InetSocketAddress address) throws IOException {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(address);
      return NetworkInterface.getByInetAddress(socket.getLocalAddress());
    }
  }

  private static boolean isLinked(InetSocketAddress address) {
    try {
      NetworkInterface device = interfaceTo(address);
      return device == null || device.isUp();
    } catch (IOException _) {
      return false; // there is no route, as when the interface is switched off
    }
  }
}
