package dev.koi.services;

import static dev.koi.services.ServiceValues.expected;
import static dev.koi.services.ServiceValues.matching;

import dev.koi.config.Closest;
import dev.koi.core.service.VipAddress;
import dev.koi.core.service.VipRoute;
import java.math.BigInteger;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the addresses, routes and interfaces of service.conf. Each method throws
 * IllegalArgumentException with the cause.
 */
final class NetworkValues {

  private static final String OCTET = "(?:0|[1-9][0-9]{0,2})";
  static final Pattern ADDRESS =
      Pattern.compile(
          "(%1$s(?:\\.%1$s){3}|[0-9A-Fa-f]*:[0-9A-Fa-f:]*)(?:/([0-9]{1,3}))?".formatted(OCTET));
  private static final Pattern DEVICE = Pattern.compile("[!-~&&[^/:]]{1,15}");
  private static final Pattern LABEL = Pattern.compile("[!-~]{1,15}");

  /** No leading zero, because ip-route would read the number as octal. */
  private static final Pattern NUMBER = Pattern.compile("0|[1-9][0-9]{0,9}");

  private static final long MAX_NUMBER = 0xffff_ffffL;
  private static final long DEFAULT_TABLE = 253;
  private static final long LOCAL_TABLE = 255;

  /** An address as it was written, with its prefix length if it had one. */
  private record Literal(String text, InetAddress address, @Nullable Integer prefix) {
    int bits() {
      return address.getAddress().length * Byte.SIZE;
    }
  }

  private NetworkValues() {}

  static String device(String text) {
    return matching(DEVICE, text, "the name of a network interface, such as eth0");
  }

  /**
   * {@code ADDRESS[/PREFIX] [dev INTERFACE] [label LABEL]}.
   *
   * @param usualDevice the interface of an address that names none
   */
  static VipAddress address(String text, @Nullable String usualDevice) {
    List<String> words = words(text);
    Literal host = host(words.getFirst());
    String cause = whyNotVirtual(host.address());
    if (cause != null) {
      throw new IllegalArgumentException(words.getFirst() + " cannot be a virtual IP: " + cause);
    }
    Map<String, String> options = options(words, List.of("dev", "label"));
    String device = options.get("dev");
    String label = options.get("label");
    if (label != null && !(host.address() instanceof Inet4Address)) {
      throw new IllegalArgumentException(
          "Linux has labels only for IPv4; remove 'label " + label + "'");
    }
    return new VipAddress(
        host.text(),
        host.prefix(),
        device == null ? usualDevice : device(device),
        label == null
            ? null
            : matching(LABEL, label, "a label of at most 15 ASCII characters, such as eth0:web"));
  }

  /** With {@link #host}, this refuses what is_routable_unicast in guard/net/ip.c refuses. */
  private static @Nullable String whyNotVirtual(InetAddress address) {
    if (address.isLoopbackAddress()) {
      return "it is a loopback address";
    }
    ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
    if (address instanceof Inet4Address) {
      return bytes.get() == 0 ? "0.0.0.0/8 is reserved" : null;
    }
    if (address.isLinkLocalAddress()) {
      return "it is a link-local address";
    }
    return bytes.getLong() == 0 ? "::/64 is reserved" : null;
  }

  /** One host's address, without a prefix length. */
  static String plainAddress(String text) {
    if (text.contains("/")) {
      throw expected("an address without a prefix length", text);
    }
    return host(text).text();
  }

  static String gateway(String text) {
    String what = "the IPv4 or IPv6 address of a router, such as 192.0.2.1";
    Literal gateway = literal(text, what);
    if (gateway.prefix() != null || gateway.address().isLoopbackAddress()) {
      throw expected(what, text);
    }
    return plainAddress(text);
  }

  static boolean isLinkLocalIpv6(String address) {
    return address.contains(":") && InetAddress.ofLiteral(address).isLinkLocalAddress();
  }

  /**
   * {@code DESTINATION [via GATEWAY] [dev INTERFACE] [src ADDRESS] [metric N] [table N]}.
   *
   * @param ipv6 the family of a {@code default} route that has neither gateway nor source
   */
  static VipRoute route(String text, boolean ipv6) {
    List<String> words = words(text);
    Literal written = words.getFirst().equals("default") ? null : network(words.getFirst());
    Map<String, String> options = options(words, List.of("via", "dev", "src", "metric", "table"));
    String gateway = options.containsKey("via") ? gateway(options.get("via")) : null;
    String source = options.containsKey("src") ? plainAddress(options.get("src")) : null;
    String device = options.containsKey("dev") ? device(options.get("dev")) : null;
    List<String> hosts =
        Stream.concat(Stream.ofNullable(gateway), Stream.ofNullable(source)).toList();
    boolean defaultIsIpv6 = hosts.isEmpty() ? ipv6 : hosts.getFirst().contains(":");
    Literal to = written != null ? written : network(defaultIsIpv6 ? "::/0" : "0.0.0.0/0");
    for (String host : hosts) {
      if (host.contains(":") != to.text().contains(":")) {
        throw new IllegalArgumentException(
            "a route cannot mix IPv4 and IPv6, found '" + host + "' in '" + text + "'");
      }
    }
    if (gateway != null && device == null && isLinkLocalIpv6(gateway)) {
      throw new IllegalArgumentException(
          "the link-local gateway " + gateway + " needs an interface: add 'dev INTERFACE'");
    }
    long metric = number(options.getOrDefault("metric", "0"), "a metric from 0 to " + MAX_NUMBER);
    return new VipRoute(
        to.text(),
        to.prefix() == null ? to.bits() : to.prefix(),
        gateway,
        device,
        source,
        metric == 0 ? VipRoute.defaultMetric(to.text()) : metric,
        table(options.getOrDefault("table", "main")));
  }

  private static long table(String text) {
    String what = "main, default or the number of a routing table (see /etc/iproute2/rt_tables)";
    long table =
        switch (text) {
          case "main" -> VipRoute.MAIN_TABLE;
          case "default" -> DEFAULT_TABLE;
          case "local" -> LOCAL_TABLE;
          default -> number(text, what);
        };
    if (table == LOCAL_TABLE) {
      throw new IllegalArgumentException("table " + text + " is the kernel's own; choose another");
    }
    return table == 0 ? VipRoute.MAIN_TABLE : table;
  }

  private static long number(String text, String what) {
    long number = Long.parseLong(matching(NUMBER, text, what));
    if (number > MAX_NUMBER) {
      throw expected(what, text);
    }
    return number;
  }

  private static List<String> words(String text) {
    return List.of(text.strip().split("[ \\t]+", -1));
  }

  /** The pairs of a name and a value that follow the first word. */
  private static Map<String, String> options(List<String> words, List<String> names) {
    Map<String, String> options = new HashMap<>();
    for (int i = 1; i < words.size(); i += 2) {
      String name = words.get(i);
      if (!names.contains(name)) {
        String hint =
            ADDRESS.matcher(name).matches() && names.contains("label")
                ? "; give each address a line of its own"
                : Closest.to(name, names.stream())
                    .map(w -> "; did you mean '" + w + "'?")
                    .orElse("");
        throw new IllegalArgumentException(
            "expected one of " + String.join(", ", names) + ", found '" + name + "'" + hint);
      }
      if (i + 1 == words.size()) {
        throw new IllegalArgumentException("'" + name + "' has no value");
      }
      if (options.put(name, words.get(i + 1)) != null) {
        throw new IllegalArgumentException("'" + name + "' is given twice");
      }
    }
    return options;
  }

  private static Literal literal(String text, String what) {
    Matcher parts = ADDRESS.matcher(text);
    if (!parts.matches()) {
      throw expected(what, text);
    }
    InetAddress address;
    try {
      address = InetAddress.ofLiteral(parts.group(1));
    } catch (IllegalArgumentException _) {
      throw expected(what, text);
    }
    if (address instanceof Inet4Address && text.contains(":")) {
      throw expected(what, text);
    }
    return new Literal(
        parts.group(1), address, parts.group(2) == null ? null : Integer.valueOf(parts.group(2)));
  }

  private static Literal host(String text) {
    Literal host =
        literal(
            text, "an IPv4 or IPv6 address with an optional prefix length, such as 192.0.2.10/24");
    Integer prefix = host.prefix();
    if (prefix != null && (prefix < 1 || prefix > host.bits())) {
      throw expected("a prefix length from 1 to " + host.bits(), text);
    }
    InetAddress address = host.address();
    if (address.isAnyLocalAddress()
        || address.isMulticastAddress()
        || isBroadcast(address, prefix)) {
      throw expected(
          "the address of one host, not a network, broadcast or multicast address", text);
    }
    return host;
  }

  /** Whether the host part of an IPv4 address is all ones, or all zeros. */
  private static boolean isBroadcast(InetAddress address, @Nullable Integer prefix) {
    if (!(address instanceof Inet4Address)) {
      return false;
    }
    int bits = ByteBuffer.wrap(address.getAddress()).getInt();
    int hostMask = prefix == null || prefix > 30 ? -1 : -1 >>> prefix;
    return (bits & hostMask) == hostMask || (bits & hostMask) == 0;
  }

  private static Literal network(String text) {
    Literal network = literal(text, "'default' or a destination such as 203.0.113.0/24");
    int hostBits = network.prefix() == null ? 0 : network.bits() - network.prefix();
    if (hostBits < 0) {
      throw expected("a prefix length from 0 to " + network.bits(), text);
    }
    int lowest = new BigInteger(1, network.address().getAddress()).getLowestSetBit();
    if (lowest >= 0 && lowest < hostBits) {
      throw expected("a network address, whose bits after the prefix are zero", text);
    }
    return network;
  }
}
