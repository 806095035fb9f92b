package dev.koi.node.install;

import dev.koi.core.service.ServiceType;
import dev.koi.core.service.VipAddress;
import dev.koi.core.service.VipRoute;
import dev.koi.services.template.TemplateException;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The commands that add the addresses and routes of a {@code vip} without koi's marks. */
final class PlainAddresses {
  private PlainAddresses() {}

  static List<List<String>> commands(ServiceType.Vip vip) throws IOException, TemplateException {
    List<List<String>> commands = new ArrayList<>();
    Map<Boolean, String> deviceByFamily = new HashMap<>();
    for (VipAddress given : vip.addresses()) {
      VipAddress address = completed(given);
      deviceByFamily.putIfAbsent(address.isIpv6(), String.valueOf(address.device()));
      commands.add(words("ip address add " + address.text()));
    }
    for (VipRoute route : vip.routes()) {
      boolean ipv6 = route.network().contains(":");
      String device =
          route.device() == null && route.gateway() == null ? deviceByFamily.get(ipv6) : null;
      commands.add(
          words(
              (ipv6 ? "ip -6" : "ip")
                  + " route add "
                  + route.text()
                  + (device == null ? "" : " dev " + device)));
    }
    return commands;
  }

  private static List<String> words(String line) {
    return List.of(line.split(" ", -1));
  }

  /** Interface and prefix default to those of the narrowest subnet that contains the address. */
  private static VipAddress completed(VipAddress given) throws IOException, TemplateException {
    if (given.device() != null && given.prefix() != null) {
      return given;
    }
    byte[] wanted = InetAddress.ofLiteral(given.address()).getAddress();
    String device = null;
    int longest = -1;
    for (NetworkInterface link : NetworkInterface.networkInterfaces().toList()) {
      for (InterfaceAddress own : link.getInterfaceAddresses()) {
        byte[] bytes = own.getAddress().getAddress();
        int prefix = own.getNetworkPrefixLength();
        int differing = new BigInteger(1, bytes).xor(new BigInteger(1, wanted)).bitLength();
        if (bytes.length == wanted.length
            && differing <= bytes.length * Byte.SIZE - prefix
            && prefix > longest
            && (given.device() == null || given.device().equals(link.getName()))) {
          device = link.getName();
          longest = prefix;
        }
      }
    }
    if (device == null) {
      throw new TemplateException(
          "no subnet of this node contains "
              + given.address()
              + "; give the service an interface and a prefix");
    }
    return new VipAddress(
        given.address(),
        Objects.requireNonNullElse(given.prefix(), longest),
        device,
        given.label());
  }
}
