package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.postgresql.facts.Network;
import dev.koi.drivers.postgresql.facts.Serving;
import dev.koi.drivers.postgresql.facts.Serving.Certificate;
import dev.koi.drivers.postgresql.facts.Serving.Rule;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides whether a standby would serve the clients that the master serves.
 *
 * @param subnets what {@code samenet} is taken to mean in the rules of both
 */
public record ServingRules(Invocation call, Serving master, Serving own, List<Network> subnets) {
  public static final String LACKS_TLS = "POSTGRESQL_STANDBY_LACKS_TLS";
  public static final String REFUSES_CLIENTS = "POSTGRESQL_STANDBY_REFUSES_CLIENTS";

  /** Stands for each user or database that no rule names. */
  private static final String OTHER = "";

  private static final Set<String> PASSWORDS = Set.of("scram-sha-256", "md5", "password");
  private static final List<Network> LOOPBACK = Network.among(List.of("127.0.0.0/8", "::1"));

  private record Login(boolean tls, String database, String user) {}

  /** Nothing while the two have different revisions: a roll-out must be able to go on. */
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    if (!master.definition().isEmpty() && master.definition().equals(own.definition())) {
      lackOfTls().or(this::lackOfRules).ifPresent(findings::add);
      alteredSettings().ifPresent(findings::add);
    }
    return findings;
  }

  private Optional<Finding> lackOfTls() {
    Certificate theirs = master.certificate();
    if (!own.certificate().isBelow(theirs)) {
      return Optional.empty();
    }
    String lack =
        own.certificate() == Certificate.NONE
            ? "offers no TLS, as the master %s does"
            : "lacks a certificate like that of the master %s";
    return Optional.of(
        Finding.problem(
                LACKS_TLS,
                "PostgreSQL on %s %s: after a failover, clients that need it could not connect"
                    .formatted(call.node(), lack.formatted(call.master())),
                theirs == Certificate.OWN
                    ? "give it the master's ssl settings and files, or name them in tls_cert and"
                        + " tls_key"
                    : "give the service `tls offer`, and undo an ALTER SYSTEM of ssl on that node")
            .fromLevel(6, call));
  }

  private Optional<Finding> lackOfRules() {
    return refusedClient()
        .map(client ->
            Finding.problem(
                    REFUSES_CLIENTS,
                    "pg_hba.conf on %s would not admit %s, as that of the master %s does"
                        .formatted(call.node(), client, call.master()),
                    "first check that clients can log in at the master; if so, move its rules"
                        + " into the service's file pg_hba.conf, or copy them to that node and"
                        + " run `koi reload "
                        + call.service()
                        + "`")
                .fromLevel(6, call));
  }

  /** The rules can only change their answer where a network begins or ends. */
  private Optional<String> refusedClient() {
    List<Rule> theirs = master.rules();
    List<Rule> ours = own.rules();
    if (theirs.equals(ours)) {
      return Optional.empty();
    }
    List<Network> nodes =
        Stream.of(master.addresses(), own.addresses(), LOOPBACK).flatMap(List::stream).toList();
    Set<List<List<Rule>>> tried = new HashSet<>();
    for (Rule rule : Stream.concat(theirs.stream(), ours.stream()).toList()) {
      for (Network address : networks(rule).stream().flatMap(ServingRules::edges).toList()) {
        List<List<Rule>> both = List.of(at(address, theirs, false), at(address, ours, true));
        if (!address.isIn(nodes) && tried.add(both)) {
          Optional<Login> login = refusedLogin(both.getFirst(), both.getLast());
          if (login.isPresent()) {
            return Optional.of(describe(login.get(), address));
          }
        }
      }
    }
    return Optional.empty();
  }

  private List<Network> networks(Rule rule) {
    return switch (rule.address()) {
      case "all" -> Network.among(List.of("0.0.0.0/0", "::/0"));
      case "samenet" -> subnets;
      case "samehost" -> LOOPBACK;
      default -> Network.among(List.of(rule.address()));
    };
  }

  private static Stream<Network> edges(Network network) {
    int free = network.bits() - network.prefix();
    BigInteger first = network.address().shiftRight(free).shiftLeft(free);
    BigInteger beyond = first.add(BigInteger.ONE.shiftLeft(free));
    return Stream.of(first, beyond.subtract(BigInteger.ONE), beyond, first.subtract(BigInteger.ONE))
        .filter(each -> each.signum() >= 0 && each.bitLength() <= network.bits())
        .map(network::single);
  }

  /** A host name is not resolved. In doubt, the standby's rule for one is taken to admit. */
  private List<Rule> at(Network address, List<Rule> rules, boolean lenient) {
    return rules.stream()
        .filter(rule ->
            networks(rule).isEmpty()
                ? lenient && admits(rule) && !master.rules().contains(rule)
                : address.isIn(networks(rule)))
        .toList();
  }

  private Optional<Login> refusedLogin(List<Rule> theirs, List<Rule> ours) {
    List<Rule> all = Stream.concat(theirs.stream(), ours.stream()).toList();
    Set<String> databases = names(all, Rule::databases);
    databases.remove("replication"); // such rules often name the other nodes
    Set<String> users = names(all, Rule::users);
    users.removeAll(Set.of(Parameters.REPLICATION_ROLE, Pooler.ROLE));
    List<Boolean> ways =
        master.certificate() == Certificate.NONE ? List.of(false) : List.of(true, false);
    for (boolean tls : ways) {
      for (String database : databases) {
        for (String user : users) {
          Login login = new Login(tls, database, user);
          Optional<Rule> there = first(theirs, login, List.of()).filter(ServingRules::admits);
          List<Rule> doubtful = ours.stream().filter(rule -> !theirs.contains(rule)).toList();
          Optional<Rule> here = first(ours, login, doubtful);
          if (there.isPresent() && here.filter(rule -> serves(rule, there.get())).isEmpty()) {
            return Optional.of(login);
          }
        }
      }
    }
    return Optional.empty();
  }

  private static Set<String> names(List<Rule> rules, Function<Rule, List<String>> field) {
    Set<String> names = new TreeSet<>(Set.of(OTHER));
    rules.forEach(rule -> names.addAll(field.apply(rule)));
    names.remove("all");
    return names;
  }

  /** The groups and patterns of the {@code doubtful} rules are taken to cover what they admit. */
  private static Optional<Rule> first(List<Rule> rules, Login login, List<Rule> doubtful) {
    return rules.stream()
        .filter(rule -> !rule.type().equals(login.tls() ? "hostnossl" : "hostssl"))
        .filter(rule -> {
          boolean lenient = admits(rule) && doubtful.contains(rule);
          return covers(rule.databases(), login.database(), lenient)
              && covers(rule.users(), login.user(), lenient);
        })
        .findFirst();
  }

  private static boolean covers(List<String> words, String name, boolean lenient) {
    return words.contains("all")
        || words.contains(name)
        || (lenient
            && !name.equals(OTHER)
            && words.stream().anyMatch(word -> word.matches("[+/].*|same(user|role|group)")));
  }

  private static boolean admits(Rule rule) {
    return !rule.method().equals("reject");
  }

  /** Whether a client that passes the master's rule has what this one asks for. */
  private static boolean serves(Rule rule, Rule masters) {
    String theirs = Text.before(masters.method(), "+");
    return rule.method().equals(masters.method())
        || rule.method().equals(theirs)
        || rule.method().equals("trust")
        || (PASSWORDS.contains(rule.method()) && PASSWORDS.contains(theirs));
  }

  private static String describe(Login login, Network address) {
    return (login.user().equals(OTHER) ? "every user" : "the user " + login.user())
        + (login.database().equals(OTHER) ? "" : " to the database " + login.database())
        + " from "
        + Text.before(address.text(), "/")
        + (login.tls() ? "" : " without TLS");
  }

  private Optional<Finding> alteredSettings() {
    List<String> names =
        master.altered().entrySet().stream()
            .filter(each -> !each.getValue().equals(own.altered().get(each.getKey())))
            .filter(each -> !each.getValue().equals(call.settings().get(each.getKey())))
            .map(each -> each.getKey())
            .limit(5)
            .toList();
    if (names.isEmpty()) {
      return Optional.empty();
    }
    List<String> pairs =
        names.stream()
            .map(name -> Text.shellWord("settings." + name + "=" + master.altered().get(name)))
            .toList();
    return Optional.of(
        Finding.notice(
            "POSTGRESQL_SETTINGS_ALTERED",
            "A failover to %s would lose what ALTER SYSTEM has set on %s: %s"
                .formatted(call.node(), call.master(), String.join(", ", names)),
            "to keep it, run `koi service set %s %s --cluster`, and then ALTER SYSTEM RESET there"
                .formatted(call.service(), String.join(" ", pairs))));
  }
}
