package dev.koi.node.real;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Has the interfaces that lead to other nodes keep their neighbours' MAC addresses without a
 * carrier. By default Linux forgets them, and asks again only once a second, so a cable that is out
 * for one second can silence a master for two.
 */
final class NeighbourRetention {
  private static final int MAX_ADDRESSES = 2048;

  private final Set<InetAddress> seen = new HashSet<>();
  private final Executor worker =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          new BackgroundThreads("koi-neighbours"));

  /** From the loop's thread, for each datagram that has a route. */
  void sentTo(InetSocketAddress peer) {
    InetAddress address = peer.getAddress();
    if (!address.isLoopbackAddress()
        && !address.isMulticastAddress()
        && seen.size() < MAX_ADDRESSES
        && seen.add(address)) {
      worker.execute(() -> retain(peer));
    }
  }

  private static void retain(InetSocketAddress peer) {
    String setting =
        peer.getAddress() instanceof Inet4Address
            ? "ipv4/conf/%s/arp_evict_nocarrier"
            : "ipv6/conf/%s/ndisc_evict_nocarrier";
    try {
      NetworkInterface device = LinkProbe.interfaceTo(peer);
      if (device != null) {
        Files.writeString(Path.of("/proc/sys/net", setting.formatted(device.getName())), "0");
      }
    } catch (IOException _) {
      // Without root, or before Linux 5.16, a lost carrier keeps its cost of up to a second more.
    }
  }
}
