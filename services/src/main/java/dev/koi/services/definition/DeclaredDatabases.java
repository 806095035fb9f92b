package dev.koi.services.definition;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.core.name.NodeName;
import dev.koi.core.service.ConnectionString;
import dev.koi.core.service.DatabaseDriver;
import dev.koi.core.service.DatabaseLogin;
import dev.koi.core.service.DatabaseLogin.Server;
import dev.koi.core.service.DatabaseLogin.Tls;
import dev.koi.core.service.ServicePlace;
import dev.koi.services.TemplateStamp;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds how applications log in to the databases that a definition declares. */
public final class DeclaredDatabases {

  static final String DATABASE = "database";
  static final String OWN_PASSWORD = "secrets/owner";
  static final String GENERATED_PASSWORD = "secrets/owner-generated";

  /** Too few to confirm a guess of the password. */
  private static final int TOKEN_DIGITS = 4;

  private final List<DefinedService> services;
  private final List<NodeName> nodes;

  /** Of a definition with the links of its poolers and its defaults written out. */
  DeclaredDatabases(Definition effective) {
    this.services = DefinedService.allOf(effective);
    this.nodes =
        effective.namedNodes().keySet().stream()
            .filter(NodeName::isLegal)
            .map(NodeName::new)
            .toList();
  }

  public static DeclaredDatabases of(Definition definition) {
    return new DeclaredDatabases(definition.effective());
  }

  static boolean mayDeclare(DefinedService service) {
    return service.isOf("postgresql") || service.isOf("mariadb");
  }

  static boolean declares(DefinedService service) {
    return mayDeclare(service) && service.key(DATABASE).isPresent();
  }

  /**
   * The login at the database or pooler of this name, or without a name at the only database.
   *
   * @param driver null for the server's usual one
   * @throws IllegalArgumentException if there is none
   */
  public DatabaseLogin login(@Nullable String name, @Nullable DatabaseDriver driver) {
    return login(name == null ? only() : server(name), driver, null, true);
  }

  /** The nodes that have values of their own. */
  List<NodeName> nodes() {
    return nodes;
  }

  private DefinedService only() {
    List<DefinedService> all = services.stream().filter(DeclaredDatabases::declares).toList();
    if (all.size() == 1) {
      return all.getFirst();
    }
    throw new IllegalArgumentException(
        all.isEmpty()
            ? "no service declares a database; give postgresql or mariadb the key `database NAME`"
            : "name one of " + String.join(", ", all.stream().map(DefinedService::place).toList()));
  }

  /**
   * The service that a user means.
   *
   * @throws IllegalArgumentException if there is none, or there are several
   */
  DefinedService named(String name) {
    List<DefinedService> named = services.stream().filter(each -> each.isNamed(name)).toList();
    if (named.size() == 1) {
      return named.getFirst();
    }
    throw new IllegalArgumentException(
        named.isEmpty()
            ? DefinedService.unknown(name, services.stream())
            : DefinedService.ambiguous(name, named));
  }

  /** The same for a database or pooler, which a user may have named by its declared database. */
  DefinedService server(String name) {
    boolean exists =
        services.stream()
            .anyMatch(each -> each.isNamed(name) && (mayDeclare(each) || each.isOf("pgbouncer")));
    for (DefinedService each : exists ? List.<DefinedService>of() : services) {
      if (declares(each) && each.value(DATABASE).orElseThrow().equals(name)) {
        throw new IllegalArgumentException(
            "%s is the name of a database; write its service, %s"
                .formatted(name, Entries.text(each.entry())));
      }
    }
    return named(name);
  }

  /** The database of a pooler; any other service itself. */
  DefinedService behind(DefinedService server) {
    return server.isOf("pgbouncer")
        ? server.value(DATABASE).map(this::named).orElse(server)
        : server;
  }

  /**
   * The login through this database or pooler.
   *
   * @param node whose own addresses count; null for those of most nodes
   * @param onNode whether the client shares the network of a node, and so reaches its pooler
   */
  DatabaseLogin login(
      DefinedService server,
      @Nullable DatabaseDriver driver,
      @Nullable NodeName node,
      boolean onNode) {
    DefinedService database = behind(server);
    if (!declares(database)) {
      String name = Entries.text(database.entry());
      throw new IllegalArgumentException(
          mayDeclare(database)
              ? name + " declares no database; give it the key `database NAME`"
              : name + " is no service of PostgreSQL or MariaDB, nor a pooler that names one");
    }
    Server kind =
        server.isOf("pgbouncer")
            ? Server.PGBOUNCER
            : server.isOf("mariadb") ? Server.MARIADB : Server.POSTGRESQL;
    DatabaseDriver chosen = driver == null ? kind.usualDriver() : driver;
    boolean takesOneHost = !ConnectionString.takesSeveralHosts(kind, chosen);
    // At a distant site the server has another address, and the master may be at either site.
    List<String> addresses =
        Stream.concat(
                address(server, node).stream(),
                Stream.concat(
                    address(server, null).stream(),
                    nodes.stream().flatMap(each -> address(server, each).stream())))
            .distinct()
            .limit(takesOneHost ? 1 : Long.MAX_VALUE)
            .toList();
    String local = kind == Server.PGBOUNCER && takesOneHost && onNode ? "127.0.0.1" : null;
    DatabaseLogin login =
        new DatabaseLogin(
            ServicePlace.parse(server.place()),
            kind,
            addresses.isEmpty() ? local : String.join(",", addresses),
            port(server, kind),
            tls(server),
            database.value(DATABASE).orElseThrow(),
            owner(database),
            password(database),
            chosen);
    ConnectionString.objection(login)
        .ifPresent(why -> {
          throw new IllegalArgumentException(why);
        });
    return login;
  }

  private static int port(DefinedService server, Server kind) {
    int usual =
        switch (kind) {
          case POSTGRESQL -> 5432;
          case PGBOUNCER -> 6432;
          case MARIADB -> 3306;
        };
    // The template's own check refuses any other value.
    return server
        .value("port")
        .filter(text -> text.matches("[0-9]{1,5}"))
        .map(Integer::valueOf)
        .orElse(usual);
  }

  private static Tls tls(DefinedService server) {
    if (server.key("tls_cert").isPresent()) {
      return Tls.OWN;
    }
    return server.value("tls").orElse("off").equals("off") ? Tls.OFF : Tls.ISSUED;
  }

  private Optional<String> address(DefinedService server, @Nullable NodeName node) {
    List<DefinedService> group =
        services.stream().filter(each -> each.group().equals(server.group())).toList();
    Stream<String> virtual =
        group.stream()
            .filter(each -> each.isOf("vip") || each.value("type").orElse("").equals("vip"))
            .flatMap(each -> first(each, "address", node))
            .map(text -> text.strip().split("[/\\s]", 2)[0]);
    Stream<String> names =
        group.stream().filter(each -> each.isOf("dns")).flatMap(each -> first(each, "name", node));
    return Stream.of(first(server, "probe_address", node), virtual, names)
        .flatMap(each -> each)
        .findFirst();
  }

  private static Stream<String> first(DefinedService service, String key, @Nullable NodeName node) {
    List<Entry> keys = service.entry().children();
    return Entries.all(node == null ? keys : DefinitionTree.onNode(keys, node), key).stream()
        .limit(1)
        .map(Entries::text);
  }

  private static String owner(DefinedService database) {
    return database.value("owner").or(() -> database.value(DATABASE)).orElseThrow();
  }

  /** A file that was only read has no generated password yet. */
  private static String password(DefinedService database) {
    return database
        .key(OWN_PASSWORD)
        .or(() -> database.key(GENERATED_PASSWORD))
        .map(file -> new String(FileEntries.file(file).content().toArray(), StandardCharsets.UTF_8))
        .flatMap(text -> text.lines().findFirst())
        .orElse("none");
  }

  /** Changes with the login, so that an application and its database can tell if they agree. */
  static String token(DefinedService database) {
    String login =
        String.join(
            "\n", database.value(DATABASE).orElseThrow(), owner(database), password(database));
    return TemplateStamp.hash(login.getBytes(StandardCharsets.UTF_8)).substring(0, TOKEN_DIGITS);
  }
}
