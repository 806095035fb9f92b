package dev.koi.node.real;

import dev.koi.node.os.BackgroundThreads;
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
import java.util.function.Consumer;

/**
 * Has the interfaces that lead to other nodes keep their neighbours' MAC addresses without a
 * carrier. By default Linux forgets them, and asks again only once a second, so a cable that is out
 * for one second can silence a master for two.
 */
final class NeighbourRetention {
  private static final int MAX_ADDRESSES = 2048;

  private final Set<InetAddress> seen = new HashSet<>();
  private final Consumer<String> warnings;

  /** Only the worker uses it. */
  private final Set<String> warned = new HashSet<>();

  private final Executor worker =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          new BackgroundThreads("koi-neighbours"));

  NeighbourRetention(Consumer<String> warnings) {
    this.warnings = warnings;
  }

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

  private void retain(InetSocketAddress peer) {
    boolean ipv4 = peer.getAddress() instanceof Inet4Address;
    String setting =
        ipv4 ? "net/ipv4/conf/%s/arp_evict_nocarrier" : "net/ipv6/conf/%s/ndisc_evict_nocarrier";
    String all = setting.formatted("all");
    Path ofAll = Path.of("/proc/sys", all);
    try {
      NetworkInterface device = LinkProbe.interfaceTo(peer);
      // Before Linux 5.16 there is no such setting. It is off if it is off for all or for the
      // device.
      if (device == null || !Files.exists(ofAll) || isOff(ofAll)) {
        return;
      }
      if (ipv4) {
        InterfaceSettings.requestOff(device.getIndex(), InterfaceSettings.ARP_EVICT_NOCARRIER);
      }
      Path ofDevice = Path.of("/proc/sys", setting.formatted(device.getName()));
      if (!isOff(ofDevice)) {
        Files.writeString(ofDevice, "0");
      }
    } catch (IOException e) {
      if (warned.add(all)) {
        warnings.accept(
            ("A link that is lost for 1 s can cause a failover, because koinode cannot turn %s off"
                    + " (%s). Run `sysctl -w %s=0`, or give the container that setting.")
                .formatted(ofAll.getFileName(), e.getMessage(), all.replace('/', '.')));
      }
    }
  }

  private static boolean isOff(Path setting) throws IOException {
    return Files.readAllLines(setting).contains("0");
  }
}
