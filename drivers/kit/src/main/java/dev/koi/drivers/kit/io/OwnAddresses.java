package dev.koi.drivers.kit.io;

import dev.koi.drivers.kit.contract.Failure;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/** Finds where this machine reaches its own server. Another server may have the same port. */
public final class OwnAddresses {
  private static final int MAX_ADDRESSES = 3;

  private OwnAddresses() {}

  /** Takes the server's listening addresses, separated by commas. Loopback comes first. */
  public static List<String> among(String listen) {
    List<InetAddress> found = new ArrayList<>();
    try {
      List<InetAddress> own =
          NetworkInterface.networkInterfaces()
              .flatMap(NetworkInterface::inetAddresses)
              .filter(address -> !address.isLinkLocalAddress())
              .toList();
      for (String host : listen.split(",", -1)) {
        if (host.strip().equals("*")) {
          found.addAll(own);
        } else if (!host.isBlank()) {
          resolve(host.strip()).forEach(address -> found.addAll(covered(address, own)));
        }
      }
    } catch (IOException e) {
      throw new Failure("Cannot list the network interfaces: " + e.getMessage(), e);
    }
    return found.stream()
        .distinct()
        .sorted((one, other) -> rank(one) - rank(other))
        .limit(MAX_ADDRESSES)
        .map(address -> address.getHostAddress().replaceFirst("%.*", ""))
        .toList();
  }

  private static List<InetAddress> resolve(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException _) {
      return List.of(); // The server does not listen there either.
    }
  }

  private static List<InetAddress> covered(InetAddress listening, List<InetAddress> own) {
    if (listening.isAnyLocalAddress()) {
      return own.stream().filter(address -> isVersion4(address) == isVersion4(listening)).toList();
    }
    return listening.isLoopbackAddress() || own.contains(listening)
        ? List.of(listening)
        : List.of();
  }

  private static boolean isVersion4(InetAddress address) {
    return address instanceof Inet4Address;
  }

  private static int rank(InetAddress address) {
    return (isVersion4(address) ? 0 : 2) + (address.isLoopbackAddress() ? 0 : 1);
  }
}
