package dev.koi.services;

import dev.koi.core.gateway.ArpLink;
import java.math.BigInteger;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import org.jspecify.annotations.Nullable;

/** The Ethernet interface of this machine that is in the subnet of a gateway. */
public record GatewayInterface(int index, ArpLink link) {

  /** Null if there is none, or the gateway is this machine. Nothing is sent. */
  public static @Nullable GatewayInterface find(String gateway) {
    try (DatagramSocket route = new DatagramSocket()) {
      // The kernel chooses the subnet's primary address, and so not one that moves.
      route.connect(new InetSocketAddress(Inet4Address.ofLiteral(gateway), 9));
      InetAddress own = route.getLocalAddress();
      NetworkInterface device = NetworkInterface.getByInetAddress(own);
      byte[] mac = device == null ? null : device.getHardwareAddress();
      if (device == null
          || mac == null
          || mac.length != 6
          || own.getHostAddress().equals(gateway)) {
        return null;
      }
      for (InterfaceAddress each : device.getInterfaceAddresses()) {
        ArpLink link =
            new ArpLink(
                device.getName(),
                new BigInteger(1, mac).longValue(),
                own.getHostAddress(),
                each.getNetworkPrefixLength());
        if (own.equals(each.getAddress()) && link.contains(gateway)) {
          return new GatewayInterface(device.getIndex(), link);
        }
      }
      return null;
    } catch (SocketException _) {
      return null; // there is no route, which the callers report
    }
  }
}
