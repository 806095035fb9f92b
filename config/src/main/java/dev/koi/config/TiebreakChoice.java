package dev.koi.config;

import dev.koi.core.name.Tiebreak;
import org.jspecify.annotations.Nullable;

/**
 * A value of {@code cluster.tiebreak}.
 *
 * @param gateway an IPv4 address with {@link Tiebreak#GATEWAY}; null otherwise
 */
public record TiebreakChoice(Tiebreak kind, @Nullable String gateway) {
  public static final TiebreakChoice NONE = new TiebreakChoice(Tiebreak.NONE, null);

  static final String SYNTAX = "none, manual, fence or gateway ADDRESS";

  public static TiebreakChoice of(Configuration.Cluster cluster) {
    return new TiebreakChoice(cluster.tiebreak(), cluster.gateway());
  }

  /**
   * Reads what a person wrote.
   *
   * @throws IllegalArgumentException with a clause that says what was expected
   */
  public static TiebreakChoice parse(String text) {
    return switch (read(text)) {
      case Reading.Good<TiebreakChoice>(TiebreakChoice choice) -> choice;
      case Reading.Bad<TiebreakChoice>(String why) -> throw new IllegalArgumentException(why);
    };
  }

  static Reading<TiebreakChoice> read(String text) {
    String[] words = text.strip().split("\\s+", 2);
    if (words[0].equals(Tiebreak.GATEWAY.word())) {
      String address = words.length == 2 ? words[1] : "";
      return isIpv4Host(address)
          ? Reading.good(new TiebreakChoice(Tiebreak.GATEWAY, address))
          : Reading.expected("the IPv4 address of a router after 'gateway'", address);
    }
    for (Tiebreak kind : Tiebreak.values()) {
      if (kind.word().equals(text)) {
        return Reading.good(new TiebreakChoice(kind, null));
      }
    }
    return Reading.expected(SYNTAX, text);
  }

  private static boolean isIpv4Host(String text) {
    return text.matches("(?!127\\.|255\\.)[1-9][0-9]{0,2}(\\.(0|[1-9][0-9]{0,2})){3}")
        && Address.parse(text) instanceof Reading.Good<Address>(Address address)
        && !address.multicast();
  }

  /** As it is written in koi.conf. */
  public String text() {
    return gateway == null ? kind.word() : kind.word() + " " + gateway;
  }
}
