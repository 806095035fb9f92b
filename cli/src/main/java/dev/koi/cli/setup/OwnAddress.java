package dev.koi.cli.setup;

import dev.koi.config.Configuration.Endpoint;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the address at which other machines reach this one. Nothing is sent. */
public final class OwnAddress {

  private OwnAddress() {}

  /** The best addresses: one if the choice is clear, none on a machine without a network. */
  public static List<String> candidates() throws IOException {
    Map<String, List<InetAddress>> cards = new TreeMap<>();
    try {
      for (NetworkInterface card : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        if (card.isUp() && !card.isLoopback()) {
          cards.put(card.getName(), Collections.list(card.getInetAddresses()));
        }
      }
    } catch (SocketException _) {
      return List.of(); // how the runtime says that no interface has an address
    }
    Path routes = Path.of("/proc/net/route");
    return choose(cards, Files.isReadable(routes) ? Files.readString(routes) : "");
  }

  /**
   * Those of the interfaces with a default route, or else of all; IPv6 only where there is no IPv4.
   */
  static List<String> choose(Map<String, List<InetAddress>> cards, String routes) {
    Set<String> routed =
        routes
            .lines()
            .map(line -> line.split("\\s+", -1))
            .filter(row -> row.length > 7 && row[1].equals("00000000") && row[7].equals("00000000"))
            .map(row -> row[0])
            .filter(cards::containsKey)
            .collect(Collectors.toSet());
    List<InetAddress> usable =
        cards.entrySet().stream()
            .filter(card -> routed.isEmpty() || routed.contains(card.getKey()))
            .flatMap(card -> card.getValue().stream())
            .filter(address -> !address.isLinkLocalAddress())
            .toList();
    boolean ipv4 = usable.stream().anyMatch(Inet4Address.class::isInstance);
    return usable.stream()
        .filter(address -> !ipv4 || address instanceof Inet4Address)
        .map(address -> address.getHostAddress().replaceFirst("%.*", ""))
        .sorted()
        .toList();
  }

  /** Whether it names the machine on which it is used, and so is of no use on another one. */
  public static boolean isLoopback(Endpoint endpoint) {
    String host = endpoint.host();
    return host.startsWith("127.") || Set.of("localhost", "::1", "0:0:0:0:0:0:0:1").contains(host);
  }
}
