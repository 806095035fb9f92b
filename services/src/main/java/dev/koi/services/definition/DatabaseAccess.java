package dev.koi.services.definition;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Warns of poolers and containers that would lose their access to the definition's PostgreSQL. */
record DatabaseAccess(Definition definition) {
  private static final String PASSWORD = "secrets/pooler";
  private static final String BRIDGE = "10.88.0.0/16";
  private static final long BRIDGE_PREFIX = 10 * 256 + 88;
  private static final Pattern IPV4_NETWORK =
      Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.\\d+\\.\\d+/(\\d{1,2})");

  Stream<String> warnings() {
    return Stream.of(otherPasswords(), movingNames(), omittedBridges()).flatMap(each -> each);
  }

  private Stream<String> otherPasswords() {
    List<String> ofDatabases =
        services("postgresql").stream()
            .filter(database -> !words(database, "pooler_nodes").isEmpty())
            .map(DatabaseAccess::password)
            .toList();
    return services("pgbouncer").stream()
        .filter(pooler -> words(pooler, "database").isEmpty())
        .filter(pooler -> !ofDatabases.isEmpty() && !ofDatabases.contains(password(pooler)))
        .map(pooler ->
            ("%s has another password than its database, so it cannot log in there. Give both"
                    + " services the same `secret %s { }`")
                .formatted(Entries.text(pooler), PASSWORD));
  }

  /** Returns an empty text for the derived password. */
  private static String password(Entry service) {
    return service.children().stream()
        .filter(entry -> DefinitionTree.isFile(entry) && Entries.text(entry).equals(PASSWORD))
        .flatMap(file -> file.children().stream())
        .map(content -> Entries.text(content).strip())
        .findFirst()
        .orElse("");
  }

  private Stream<String> movingNames() {
    List<String> names =
        services("dns").stream().flatMap(dns -> words(dns, "name").stream()).toList();
    return services("pgbouncer").stream()
        .flatMap(pooler -> words(pooler, "servers").stream())
        .filter(names::contains)
        .map(name ->
            ("servers: PgBouncer caches the address of %s, so its clients get errors after each"
                    + " move. List the addresses of the database's nodes instead")
                .formatted(name));
  }

  /** Podman replaces a container's address only in packets that leave the machine. */
  private Stream<String> omittedBridges() {
    List<String> containers =
        services("container").stream()
            .filter(each -> List.of("bridge", "podman").containsAll(words(each, "network")))
            .map(Entries::text)
            .toList();
    return services("postgresql").stream()
        .filter(database -> !containers.isEmpty() && !words(database, "clients").isEmpty())
        .filter(
            database -> words(database, "clients").stream().noneMatch(DatabaseAccess::hasBridge))
        .map(database ->
            ("clients of %s omits Podman's default subnet, from which a container reaches a"
                    + " database or pooler on its own node. If %s uses this database, add %s")
                .formatted(Entries.text(database), String.join(" or ", containers), BRIDGE));
  }

  private static boolean hasBridge(String network) {
    Matcher parts = IPV4_NETWORK.matcher(network);
    if (!parts.matches()) {
      return List.of("all", "samenet").contains(network);
    }
    long prefix = Long.parseLong(parts.group(1)) * 256 + Long.parseLong(parts.group(2));
    int freeBits = 16 - Integer.parseInt(parts.group(3));
    return freeBits >= 0 && (prefix >> freeBits) == (BRIDGE_PREFIX >> freeBits);
  }

  private List<Entry> services(String template) {
    List<Entry> found = new ArrayList<>();
    definition.forEachService((_, service) -> found.add(service));
    found.removeIf(service -> !words(service, DefinitionTree.TEMPLATE).contains(template));
    return found;
  }

  /** Returns the items of a list, in lower case and without the final period of a DNS name. */
  private static List<String> words(Entry service, String key) {
    return Entries.all(service.children(), key).stream()
        .flatMap(entry -> Stream.of(Entries.text(entry).split("[,\\s]+")))
        .map(word -> word.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""))
        .filter(word -> !word.isEmpty())
        .toList();
  }
}
