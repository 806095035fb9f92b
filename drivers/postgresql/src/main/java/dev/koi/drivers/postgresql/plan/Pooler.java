package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A PgBouncer that the service's parameters name.
 *
 * @param managed whether it comes from the template {@code pgbouncer}
 */
public record Pooler(String host, int port, boolean managed) {
  /** The template's poolers look logins up as this role, and their consoles admit it. */
  public static final String ROLE = "koi_pooler";

  private static final Pattern ADDRESS =
      Pattern.compile("(\\w[\\w.-]*|\\[[\\p{XDigit}:.]+])(?::([1-9]\\d{0,4}))?");

  /** A rehearsal has a copy of production's definition, and must leave its poolers alone. */
  public static List<Pooler> all(Invocation call) {
    List<Pooler> all = new ArrayList<>();
    for (String parameter : List.of("poolers", "pooler_nodes")) {
      String value = call.settings().getOrDefault("koi." + parameter, "");
      for (String word : Text.words(value.replace(',', ' '))) {
        Pooler pooler = parse(parameter, word);
        if (all.stream().anyMatch(other -> other.address().equals(pooler.address()))) {
          throw new Failure(parameter + ": " + pooler.address() + " is listed twice.");
        }
        all.add(pooler);
      }
    }
    return call.flag("REHEARSAL") ? List.of() : all;
  }

  /** Refuses a successor that would not resume one of the poolers in its master's list. */
  public static void requireListed(Invocation call, String ofMaster) {
    List<String> own = all(call).stream().map(Pooler::address).toList();
    for (String word : Text.words(ofMaster.replace(',', ' '))) {
      Pooler pooler = parse("poolers", word);
      if (!own.contains(pooler.address()) && !call.flag("REHEARSAL")) {
        throw new Failure(
            "It would not resume %s, which only the master lists. Change the poolers by themselves first."
                .formatted(pooler.subject()));
      }
    }
  }

  public static boolean anyManaged(Invocation call) {
    return call.settings().containsKey("koi.pooler_nodes");
  }

  /**
   * The hosts in {@code pooler_nodes}. A malformed entry must not keep the server from starting.
   */
  static List<String> managedHosts(Invocation call) {
    String value =
        call.flag("REHEARSAL") ? "" : call.settings().getOrDefault("koi.pooler_nodes", "");
    return Text.words(value.replace(',', ' ')).stream()
        .map(ADDRESS::matcher)
        .filter(Matcher::matches)
        .map(Pooler::hostIn)
        .toList();
  }

  private static String hostIn(Matcher address) {
    return address.group(1).replaceAll("[\\[\\]]", "");
  }

  public static boolean anyListed(Invocation call) {
    return anyManaged(call) || call.settings().containsKey("koi.poolers");
  }

  private static Pooler parse(String parameter, String word) {
    Matcher parts = ADDRESS.matcher(word);
    int port =
        !parts.matches() ? 0 : parts.group(2) == null ? 6432 : Integer.parseInt(parts.group(2));
    if (port == 0 || port > 65535) {
      throw new Failure(
          "%s: expected HOST or HOST:PORT, with an IPv6 address in brackets, found '%s'."
              .formatted(parameter, word));
    }
    return new Pooler(hostIn(parts), port, parameter.equals("pooler_nodes"));
  }

  public String address() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }

  public String subject() {
    return "PgBouncer at " + address();
  }

  public String adviceForLogin() {
    return managed
        ? "if its machine is up, run the template pgbouncer there and open its port for all"
            + " nodes, or take it out of pooler_nodes"
        : "open its port for all nodes and give koi the password of pooler.password in its"
            + " userlist.txt, or take it out of poolers";
  }

  public String user() {
    return managed ? ROLE : "koi";
  }

  /** The application's machines know the one password, so it must not be that of the lookup. */
  public String passwordFile() {
    return managed ? "secrets/pooler" : "pooler.password";
  }
}
