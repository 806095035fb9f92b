package dev.koi.services.definition;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.config.info.Mistake;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives a pooler with the key {@code database} and that database what each needs of the other. */
final class PoolerLinks {

  private static final String DATABASE = "database";
  private static final String GROUPS = "pooler_groups";
  private static final String PORT = "port";
  private static final String SERVER_PORT = "server_port";
  private static final String SERVERS = "servers";
  private static final String PASSWORD = "secrets/pooler";

  private record Link(DefinedService pooler, DefinedService database) {}

  private final Definition definition;
  private final List<DefinedService> services;
  private final List<Link> links = new ArrayList<>();
  private final List<Mistake> mistakes = new ArrayList<>();

  PoolerLinks(Definition definition) {
    this.definition = definition;
    this.services = DefinedService.allOf(definition);
    services.stream().filter(each -> each.isOf("pgbouncer")).forEach(this::link);
    services.stream().filter(each -> each.isOf("postgresql")).forEach(this::checkDatabase);
  }

  List<Mistake> mistakes() {
    return mistakes;
  }

  Definition writeOut() {
    if (links.isEmpty()) {
      return definition;
    }
    return definition.withServices((group, entry) ->
        DefinitionTree.override(
            entry.children(),
            keysOf(new DefinedService(group, entry).place()).stream()
                .map(key -> Entries.at(key, entry.at()))
                .toList()));
  }

  private List<Entry> keysOf(String place) {
    List<Entry> keys = new ArrayList<>();
    for (Link link : links) {
      DefinedService database = link.database();
      if (link.pooler().place().equals(place)) {
        keys.add(Entries.value(DATABASE, database.place()));
        database.key(PORT).ifPresent(p -> keys.add(Entries.value(SERVER_PORT, Entries.text(p))));
      } else if (database.place().equals(place)) {
        keys.add(
            Entries.value(
                GROUPS,
                poolersOf(database)
                    .map(p -> p.group() + ":" + p.key(PORT).map(Entries::text).orElse("6432"))
                    .collect(Collectors.joining(","))));
      } else {
        continue;
      }
      passwords(database).stream().findFirst().ifPresent(keys::add);
    }
    return keys;
  }

  private Stream<DefinedService> poolersOf(DefinedService database) {
    return links.stream().filter(link -> link.database().equals(database)).map(Link::pooler);
  }

  private List<Entry> passwords(DefinedService database) {
    return Stream.concat(Stream.of(database), poolersOf(database))
        .flatMap(each -> each.key(PASSWORD).stream())
        .toList();
  }

  private void link(DefinedService pooler) {
    pooler.onSingleNodes(DATABASE).forEach(this::refuseOnOneNode);
    Entry key = pooler.key(DATABASE).orElse(null);
    if (key == null) {
      if (pooler.anywhere(SERVERS, DATABASE).findAny().isEmpty()) {
        error(
            pooler.entry(),
            "pgbouncer needs the key database, with the name of its service of PostgreSQL");
      }
      return;
    }
    pooler
        .anywhere(SERVERS, SERVER_PORT)
        .forEach(other -> error(other, "remove " + other.key() + ": `database` takes its place"));
    pooler.onSingleNodes(PORT, PASSWORD).forEach(this::refuseOnOneNode);
    String name = Entries.text(key);
    List<DefinedService> named = services.stream().filter(each -> each.isNamed(name)).toList();
    List<DefinedService> databases =
        named.stream().filter(each -> each.isOf("postgresql")).toList();
    if (databases.size() == 1) {
      links.add(new Link(pooler, databases.getFirst()));
    } else {
      mistakes.add(new Mistake(key.valueAt(), "database: " + whyNotFound(name, named, databases)));
    }
  }

  private String whyNotFound(
      String name, List<DefinedService> named, List<DefinedService> databases) {
    if (!databases.isEmpty()) {
      return DefinedService.ambiguous(name, databases);
    }
    if (!named.isEmpty()) {
      return name + " is not a service of the template postgresql";
    }
    return DefinedService.unknown(name, services.stream().filter(each -> each.isOf("postgresql")));
  }

  private void checkDatabase(DefinedService database) {
    database
        .anywhere(GROUPS)
        .forEach(key -> error(key, "koi sets " + GROUPS + "; give the pooler the key `database`"));
    if (poolersOf(database).findAny().isEmpty()) {
      return;
    }
    if (services.stream()
        .noneMatch(each -> each.isOf("pgbouncer") && each.key(DATABASE).isEmpty())) {
      database
          .anywhere("pooler_nodes")
          .forEach(
              key -> error(key, "remove pooler_nodes: the pooler's `database` takes its place"));
    }
    database.onSingleNodes(PASSWORD).forEach(this::refuseOnOneNode);
    List<Entry> passwords = passwords(database);
    passwords.stream()
        .filter(each -> !Objects.equals(content(each), content(passwords.getFirst())))
        .forEach(each ->
            error(
                each,
                "%s differs from that at %s; write it once, and koi gives it to both services"
                    .formatted(PASSWORD, passwords.getFirst().at())));
  }

  private static List<String> content(Entry file) {
    return file.children().stream().map(each -> Entries.text(each).strip()).toList();
  }

  private void refuseOnOneNode(Entry key) {
    error(
        key,
        DefinedService.nameOf(key)
            + " is the same on all nodes if a pooler has the key `database`");
  }

  private void error(Entry entry, String text) {
    mistakes.add(new Mistake(entry.at(), text));
  }
}
