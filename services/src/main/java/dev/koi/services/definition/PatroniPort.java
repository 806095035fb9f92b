package dev.koi.services.definition;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.config.info.Mistake;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Refuses a database's port for Patroni's routes: koinode would take it while the server restarts.
 */
final class PatroniPort {

  private static final Map<String, String> USUAL_PORTS =
      Map.of(
          "postgresql",
          "5432",
          "pgbouncer",
          "6432",
          "mariadb",
          "3306",
          "redis",
          "6379",
          "valkey",
          "6379");

  private PatroniPort() {}

  static List<Mistake> mistakes(Definition definition) {
    return Entries.all(Entries.inside(definition.entries(), "api"), "patroni_listen").stream()
        .flatMap(key ->
            DefinedService.allOf(definition).stream()
                .filter(service -> port(service).filter(port -> names(key, port)).isPresent())
                .map(service ->
                    new Mistake(
                        key.valueAt(),
                        "patroni_listen: that is the port of %s; Patroni's is 8008"
                            .formatted(Entries.text(service.entry())))))
        .toList();
  }

  private static Optional<String> port(DefinedService service) {
    return service
        .value(DefinitionTree.TEMPLATE)
        .map(USUAL_PORTS::get)
        .map(usual -> service.value("port").orElse(usual));
  }

  private static boolean names(Entry key, String port) {
    return Stream.of(Entries.text(key).split("[,\\s]+", -1))
        .anyMatch(each -> each.endsWith(":" + port));
  }
}
