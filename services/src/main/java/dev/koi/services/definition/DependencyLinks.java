package dev.koi.services.definition;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.config.info.Mistake;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.service.ConnectionString;
import dev.koi.core.service.DatabaseDriver;
import dev.koi.core.service.DatabaseLogin;
import dev.koi.core.service.Dependency;
import dev.koi.core.service.ServicePlace;
import dev.koi.services.LoginSection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Resolves the keys {@code after} and {@code uses} into what service.conf needs. */
final class DependencyLinks {

  static final String AFTER = "after";
  static final String USES = "uses";
  static final String DRIVER = "database_driver";
  static final String LOGIN = "database_login";
  static final List<String> KEYS = List.of(AFTER, USES, DRIVER, LOGIN);
  private static final String TOKEN = "login_id";

  private record Wait(GroupName group, GroupName other, Entry key) {}

  private final Definition definition;
  private final DeclaredDatabases databases;
  private final Map<String, List<Entry>> keys = new LinkedHashMap<>();
  private final List<Wait> waits = new ArrayList<>();
  private final List<Mistake> mistakes = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  /** Of a definition with the links of its poolers and its defaults written out. */
  DependencyLinks(Definition definition) {
    this.definition = definition;
    this.databases = new DeclaredDatabases(definition);
    DefinedService.allOf(definition).forEach(this::link);
    waits.stream()
        .filter(wait -> !path(wait.other(), wait.group(), List.of()).isEmpty())
        .findFirst()
        .ifPresent(this::refuseCycle);
  }

  List<Mistake> mistakes() {
    return mistakes;
  }

  List<String> warnings() {
    return warnings;
  }

  Definition writeOut() {
    return keys.isEmpty()
        ? definition
        : definition.withServices((group, entry) ->
            DefinitionTree.override(
                entry.children(),
                keys.getOrDefault(new DefinedService(group, entry).place(), List.of()).stream()
                    .map(key -> Entries.at(key, entry.at()))
                    .toList()));
  }

  /** Whether a service starts after this one, or after a pooler of it. */
  boolean isAwaited(DefinedService service) {
    return keys.values().stream()
        .flatMap(each -> Entries.all(each, AFTER).stream())
        .anyMatch(
            key -> Dependency.parse(Entries.text(key)).place().toString().equals(service.place()));
  }

  private void link(DefinedService service) {
    if (DeclaredDatabases.mayDeclare(service)) {
      refuseOnSingleNodes(
          service, DeclaredDatabases.DATABASE, "owner", DeclaredDatabases.OWN_PASSWORD);
    }
    if (DeclaredDatabases.declares(service)) {
      add(service, Entries.value(TOKEN, DeclaredDatabases.token(service)));
    }
    refuseOnSingleNodes(service, AFTER, USES, DRIVER);
    Entry driver = service.key(DRIVER).orElse(null);
    if (driver != null && service.key(USES).isEmpty()) {
      mistakes.add(new Mistake(driver.at(), DRIVER + ": it needs `uses SERVICE`"));
    }
    SortedMap<String, Dependency> after = new TreeMap<>();
    for (Entry key : service.entry().children()) {
      if (key.key().equals(AFTER) || key.key().equals(USES)) {
        try {
          link(service, key, driver, after);
        } catch (IllegalArgumentException e) {
          mistakes.add(new Mistake(key.valueAt(), key.key() + ": " + e.getMessage()));
        }
      }
    }
    after.values().forEach(each -> add(service, Entries.value(AFTER, each.toString())));
  }

  private void link(
      DefinedService service, Entry key, @Nullable Entry driver, Map<String, Dependency> after) {
    String name = Entries.text(key).split("@", 2)[0]; // a node's export has the token
    if (key.section() || name.isEmpty()) {
      throw new IllegalArgumentException("expected the name of a service of another group");
    }
    DefinedService named = key.key().equals(USES) ? databases.server(name) : databases.named(name);
    for (DefinedService other : List.of(databases.behind(named), named)) {
      if (other.group().equals(service.group())) {
        throw new IllegalArgumentException(
            "%s is in the same group, where `priority` gives the order. Put %s into a group of its own"
                .formatted(Entries.text(other.entry()), Entries.text(service.entry())));
      }
      String token =
          !DeclaredDatabases.mayDeclare(other)
              ? null
              : key.key().equals(USES) && DeclaredDatabases.declares(other)
                  ? DeclaredDatabases.token(other)
                  : Dependency.ANY_TOKEN;
      Dependency dependency = new Dependency(ServicePlace.parse(other.place()), token);
      after.merge(
          other.place(), dependency, (known, next) -> key.key().equals(USES) ? next : known);
      waits.add(new Wait(service.group(), other.group(), key));
    }
    if (key.key().equals(USES)) {
      addLogin(service, named, driver);
    }
  }

  private void addLogin(DefinedService service, DefinedService server, @Nullable Entry driverKey) {
    Entries.all(Entries.inside(service.entry().children(), "environment"), "DATABASE_URL")
        .forEach(own ->
            mistakes.add(new Mistake(own.at(), "remove DATABASE_URL: `uses` takes its place")));
    DatabaseDriver driver;
    try {
      driver = driverKey == null ? null : DatabaseDriver.parse(Entries.text(driverKey));
    } catch (IllegalArgumentException e) {
      mistakes.add(
          new Mistake(Objects.requireNonNull(driverKey).valueAt(), DRIVER + ": " + e.getMessage()));
      return;
    }
    boolean onNode =
        !service.isOf("container") || service.value("network").orElse("").equals("host");
    DatabaseLogin usual = databases.login(server, driver, null, onNode);
    add(service, Entries.value(USES, server.place()));
    add(service, section(usual));
    for (NodeName node : databases.nodes()) {
      DatabaseLogin there = databases.login(server, driver, node, onNode);
      if (!there.equals(usual)) {
        add(service, Entries.section(DefinitionTree.NODE, node.text(), List.of(section(there))));
        if (!ConnectionString.takesSeveralHosts(there.server(), there.driver())) {
          warnings.add(
              "the driver %s takes one address, so %s reaches its database only while both run at one site"
                  .formatted(there.driver().word(), Entries.text(service.entry())));
        }
      }
    }
  }

  private static Entry section(DatabaseLogin login) {
    List<Entry> values = new ArrayList<>();
    LoginSection.write(login).forEach((key, value) -> values.add(Entries.value(key, value)));
    return Entries.section(LOGIN, "", values);
  }

  private void add(DefinedService service, Entry key) {
    keys.computeIfAbsent(service.place(), _ -> new ArrayList<>()).add(key);
  }

  private void refuseOnSingleNodes(DefinedService service, String... names) {
    service
        .onSingleNodes(names)
        .forEach(key ->
            mistakes.add(
                new Mistake(key.at(), DefinedService.nameOf(key) + " is the same on all nodes")));
  }

  /**
   * The groups from one to the other, each waiting for the next; empty if there is no such chain.
   */
  private List<GroupName> path(GroupName from, GroupName to, List<GroupName> before) {
    if (before.contains(from)) {
      return List.of();
    }
    List<GroupName> chain = new ArrayList<>(before);
    chain.add(from);
    return from.equals(to)
        ? chain
        : waits.stream()
            .filter(wait -> wait.group().equals(from))
            .map(Wait::other)
            .distinct()
            .map(next -> path(next, to, chain))
            .filter(found -> !found.isEmpty())
            .findFirst()
            .orElse(List.of());
  }

  private void refuseCycle(Wait wait) {
    String chain =
        path(wait.other(), wait.group(), List.of()).stream()
            .map(GroupName::text)
            .collect(Collectors.joining(", which waits for "));
    mistakes.add(
        new Mistake(
            wait.key().valueAt(),
            "%s: this is a cycle: the group %s waits for %s"
                .formatted(wait.key().key(), wait.group(), chain)));
  }
}
