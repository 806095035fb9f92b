package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;

/** The addresses of this machine. */
public final class Interfaces {
  private Interfaces() {}

  /** What {@code samenet} means on this node. */
  public static List<String> subnets() {
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(device -> device.getInterfaceAddresses().stream())
          .map(
              each ->
                  Text.before(each.getAddress().getHostAddress(), "%")
                      + "/"
                      + each.getNetworkPrefixLength())
          .toList();
    } catch (SocketException e) {
      throw unlisted(e);
    }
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
