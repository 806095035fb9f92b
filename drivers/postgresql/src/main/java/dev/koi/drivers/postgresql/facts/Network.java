package dev.koi.drivers.postgresql.facts;

import dev.koi.drivers.kit.contract.Text;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An IPv4 or IPv6 network, or a single address.
 *
 * @param text as pg_hba.conf takes it, with the prefix length
 * @param bits of an address in its family
 */
public record Network(String text, BigInteger address, int bits, int prefix) {

  /** Reads ADDRESS or ADDRESS/PREFIX, and drops an IPv6 zone. Empty for a host name. */
  public static Optional<Network> parse(String word) {
    String host = Text.before(Text.before(word, "/"), "%");
    if (!host.matches("\\d+(\\.\\d+){3}|.*:.*")) {
      return Optional.empty();
    }
    try {
      InetAddress address = InetAddress.ofLiteral(host);
      byte[] bytes = address.getAddress();
      int bits = bytes.length * Byte.SIZE;
      int prefix = word.contains("/") ? Integer.parseInt(Text.after(word, "/")) : bits;
      String text = address.getHostAddress() + "/" + prefix;
      return Optional.of(new Network(text, new BigInteger(1, bytes), bits, prefix));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** The words that are networks or addresses. */
  public static List<Network> among(List<String> words) {
    return words.stream().flatMap(word -> parse(word).stream()).toList();
  }

  /** The single address with this number, in the same family. */
  public Network single(BigInteger number) {
    String digits = String.format("%0" + bits / 4 + "x", number);
    String host =
        bits == 32
            ? String.join(
                ".",
                Stream.of(24, 16, 8, 0).map(at -> "" + (number.longValue() >> at & 255)).toList())
            : digits.replaceAll("(.{4})(?!$)", "$1:");
    return new Network(host + "/" + bits, number, bits, bits);
  }

  /** Whether one of these networks contains this address. */
  public boolean isIn(List<Network> networks) {
    return networks.stream()
        .anyMatch(each ->
            each.bits == bits && each.address.xor(address).bitLength() <= bits - each.prefix);
  }
}
