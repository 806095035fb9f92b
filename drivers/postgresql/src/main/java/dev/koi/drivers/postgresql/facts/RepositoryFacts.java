package dev.koi.drivers.postgresql.facts;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import java.util.List;
import java.util.function.Predicate;

/** What one repository of pgBackRest holds of a stanza. */
public sealed interface RepositoryFacts {

  /** The repository cannot be used. */
  record Failing(String cause) implements RepositoryFacts {}

  /** The repository has no such stanza. */
  record Missing() implements RepositoryFacts {}

  /**
   * The stanza's current database.
   *
   * @param lastSegment the highest one in the archive; empty if there is none
   * @param backups the oldest first
   * @param earlier the databases before each major upgrade that still have backups, likewise
   */
  record Stanza(
      long repository,
      String systemId,
      long version,
      String archiveId,
      String lastSegment,
      List<BackupSet> backups,
      List<Stanza> earlier)
      implements RepositoryFacts {}

  /** Reads the output of {@code pgbackrest info} for the repository with this number. */
  static RepositoryFacts parse(String info, long key) {
    Json stanza = stanzaIn(info);
    for (Json repository : stanza.at("repo").items()) {
      if (repository.number("key") == key && repository.number("status", "code") == 99) {
        return new Failing(Messages.backrestCause(repository.at("status", "message").text()));
      }
    }
    List<Json> databases =
        stanza.at("db").items().stream().filter(each -> each.number("repo-key") == key).toList();
    if (databases.isEmpty()) {
      return new Missing();
    }
    List<Stanza> earlier =
        databases.subList(0, databases.size() - 1).stream()
            .map(each -> database(stanza, key, each, List.of()))
            .filter(each -> !each.backups().isEmpty())
            .toList();
    return database(stanza, key, databases.getLast(), earlier);
  }

  private static Stanza database(Json stanza, long key, Json database, List<Stanza> earlier) {
    long id = database.number("id");
    Predicate<Json> isOwn =
        each -> each.number("database", "id") == id && each.number("database", "repo-key") == key;
    String version = database.at("version").text();
    return new Stanza(
        key,
        database.at("system-id").text(),
        Text.number("the stanza's version", Text.before(version, ".")),
        version + "-" + id,
        stanza.at("archive").items().stream()
            .filter(isOwn)
            .map(each -> each.at("max").text())
            .findFirst()
            .orElse(""),
        stanza.at("backup").items().stream()
            .filter(isOwn)
            .flatMap(each -> BackupSet.parse(each).stream())
            .toList(),
        earlier);
  }

  private static Json stanzaIn(String info) {
    List<Json> stanzas = Json.parse(info).items();
    if (stanzas.size() != 1 || stanzas.getFirst().at("repo").items().isEmpty()) {
      throw Failure.unparsable("the output of pgbackrest info", info);
    }
    return stanzas.getFirst();
  }
}
