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
 * @param host for one that names this database, the name of its node
 * @param managed whether it comes from the template {@code pgbouncer}
 * @param nodeAddresses of that node; empty for any other
 */
public record Pooler(String host, int port, boolean managed, List<String> nodeAddresses) {
  /** The template's poolers look logins up as this role, and their consoles admit it. */
  public static final String ROLE = "koi_pooler";

  private static final Pattern ADDRESS =
      Pattern.compile("(\\w[\\w.-]*|\\[[\\p{XDigit}:.]+])(?::([1-9]\\d{0,4}))?");

  private static final int DEFAULT_PORT = 6432;

  private static final String GROUPS = "koi.pooler_groups";

  /** One that is listed by its address. */
  public Pooler(String host, int port, boolean managed) {
    this(host, port, managed, List.of());
  }

  /** Those of {@link #listed}, and one on each node of the groups that name this database. */
  public static List<Pooler> all(Invocation call, PeerAddresses nodes) {
    List<Pooler> linked = linked(call, nodes);
    List<Pooler> all = new ArrayList<>(listed(call));
    all.removeIf(each -> linked.stream().anyMatch(other -> other.isAt(each.address())));
    all.addAll(linked);
    return all;
  }

  /** A node that was never heard has no pooler yet, or is a witness. */
  static List<Pooler> linked(Invocation call, PeerAddresses nodes) {
    List<Pooler> linked = new ArrayList<>();
    for (String pool : call.flag("REHEARSAL") ? List.<String>of() : groups(call)) {
      int port = (int) Text.number("pooler_groups", Text.after(pool, ":"));
      nodes
          .byNode()
          .forEach((place, addresses) -> {
            if (place.startsWith(Text.before(pool, ":") + "/") && !addresses.isEmpty()) {
              linked.add(new Pooler(Text.after(place, "/"), port, true, addresses));
            }
          });
    }
    return linked;
  }

  private static List<String> groups(Invocation call) {
    return Text.words(call.settings().getOrDefault(GROUPS, "").replace(',', ' '));
  }

  /** A rehearsal has a copy of production's definition, and must leave its poolers alone. */
  public static List<Pooler> listed(Invocation call) {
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
  public static void requireListed(Invocation call, List<Pooler> own, String ofMaster) {
    for (String word : Text.words(ofMaster.replace(',', ' '))) {
      if (groups(call).contains(word) || call.flag("REHEARSAL")) {
        continue;
      }
      Pooler pooler = parse("poolers", word);
      if (own.stream().noneMatch(each -> each.isAt(pooler.address()))) {
        throw new Failure(
            "It would not resume %s, which only the master lists. Change the poolers by themselves first."
                .formatted(pooler.subject()));
      }
    }
  }

  /** Whether the master's list has this one. It lacks one that a roll-out is still adding. */
  public boolean isKnownToMaster(Invocation call, String ofMaster) {
    return Text.words(ofMaster.replace(',', ' ')).stream()
        .anyMatch(word ->
            groups(call).contains(word)
                ? !nodeAddresses.isEmpty() && word.endsWith(":" + port)
                : isAt(word) || isAt(word + ":" + DEFAULT_PORT));
  }

  public static boolean anyManaged(Invocation call) {
    return call.settings().containsKey("koi.pooler_nodes") || anyLinked(call);
  }

  public static boolean anyLinked(Invocation call) {
    return call.settings().containsKey(GROUPS);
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
        !parts.matches()
            ? 0
            : parts.group(2) == null ? DEFAULT_PORT : Integer.parseInt(parts.group(2));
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

  /** Whether another node, which may still list it by its address, means this one. */
  public boolean isAt(String address) {
    return address().equals(address)
        || nodeAddresses.stream()
            .anyMatch(each -> new Pooler(each, port, managed).address().equals(address));
  }

  /** Where it is reached. A client tries them in turn. */
  public List<String> hosts() {
    return nodeAddresses.isEmpty() ? List.of(host) : nodeAddresses;
  }

  public String adviceForMissingServer(String node) {
    return nodeAddresses.isEmpty()
        ? "add the address of " + node + " to the parameter servers of the service pgbouncer"
        : "wait a few seconds, or check that the nodes %s and %s hear each other"
            .formatted(host, node);
  }

  public String subject() {
    return "PgBouncer at " + address();
  }

  public String adviceForLogin() {
    if (!nodeAddresses.isEmpty()) {
      return "wait if "
          + host
          + " is down or its pooler is starting; otherwise open its port for all nodes";
    }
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
