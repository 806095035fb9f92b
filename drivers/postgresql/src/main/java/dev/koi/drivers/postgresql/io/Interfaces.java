package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The addresses of this machine. */
public final class Interfaces {
  private Interfaces() {}

  /** What {@code samenet} means on this node. */
  public static List<String> subnets() {
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(device -> device.getInterfaceAddresses().stream())
          .map(each ->
              Text.before(each.getAddress().getHostAddress(), "%")
                  + "/"
                  + each.getNetworkPrefixLength())
          .toList();
    } catch (SocketException e) {
      throw unlisted(e);
    }
  }

  /** The addresses from which this machine would reach these, and then loopback. */
  static List<String> sourcesTowards(List<String> addresses) {
    Set<String> sources = new LinkedHashSet<>();
    for (String address : addresses) {
      try (DatagramSocket socket = new DatagramSocket()) {
        socket.connect(new InetSocketAddress(address, 9)); // This sends nothing.
        sources.add(socket.getLocalAddress().getHostAddress());
      } catch (SocketException _) {
        // There is no route to it, so it gives no address.
      }
    }
    sources.add("127.0.0.1");
    return List.copyOf(sources);
  }

  /** Whether this name or address leads to this machine. */
  static boolean isOwn(String host) {
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
          return true;
        }
      }
      return false;
    } catch (UnknownHostException _) {
      return false; // A pooler may have other servers, whose names only its own machine knows.
    } catch (SocketException e) {
      throw unlisted(e);
    }
  }

  /** Whether an interface has exactly this address. */
  static boolean isAssigned(String address) {
    try {
      return NetworkInterface.getByInetAddress(InetAddress.getByName(address)) != null;
    } catch (UnknownHostException _) {
      return false;
    } catch (SocketException e) {
      throw unlisted(e);
    }
  }

  private static Failure unlisted(SocketException e) {
    return new Failure("Cannot list the network interfaces: " + e.getMessage(), e);
  }
}
