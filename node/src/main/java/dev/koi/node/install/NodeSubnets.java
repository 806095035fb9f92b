package dev.koi.node.install;

import dev.koi.config.Configuration;
import dev.koi.config.PeersFile;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.List;

/** Compares the addresses of the cluster's nodes with this machine's subnets. It blocks. */
final class NodeSubnets {

  private NodeSubnets() {}

  /** Whether some node is in none of this machine's subnets, and so behind a router. */
  static boolean areRouted(LocalNode node) throws IOException {
    // The running configuration lacks the nodes that have joined since it was read.
    Configuration configuration = PeersFile.applied(node.running().configuration(), node.files());
    List<InterfaceAddress> own =
        NetworkInterface.networkInterfaces()
            .flatMap(device -> device.getInterfaceAddresses().stream())
            .toList();
    return configuration.cluster().transport().stream()
        .filter(endpoint -> !endpoint.multicast())
        .anyMatch(endpoint -> isOutside(endpoint.host(), own));
  }

  private static boolean isOutside(String host, List<InterfaceAddress> own) {
    try {
      return List.of(InetAddress.getAllByName(host)).stream()
          .noneMatch(address -> own.stream().anyMatch(subnet -> contains(subnet, address)));
    } catch (UnknownHostException _) {
      return false; // The daemon reports a name that it cannot resolve.
    }
  }

  private static boolean contains(InterfaceAddress subnet, InetAddress address) {
    byte[] one = subnet.getAddress().getAddress();
    byte[] other = address.getAddress();
    return one.length == other.length
        && new BigInteger(1, one).xor(new BigInteger(1, other)).bitLength()
            <= one.length * Byte.SIZE - subnet.getNetworkPrefixLength();
  }
}
