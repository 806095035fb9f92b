package dev.koi.drivers.postgresql.facts;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** What each repository holds of the stanza, by its number. */
public record Repositories(SortedMap<Long, RepositoryFacts> all) {

  public List<RepositoryFacts.Stanza> stanzas() {
    return all.values().stream()
        .filter(RepositoryFacts.Stanza.class::isInstance)
        .map(RepositoryFacts.Stanza.class::cast)
        .toList();
  }

  /** Those that hold this database. */
  public List<RepositoryFacts.Stanza> stanzasOf(String systemId) {
    return stanzas().stream().filter(each -> each.systemId().equals(systemId)).toList();
  }

  /** The cause for each one that cannot be read. */
  public List<String> failures() {
    List<String> causes = new ArrayList<>();
    all.forEach((key, facts) -> {
      if (facts instanceof RepositoryFacts.Failing(String cause)) {
        causes.add(about(key, cause));
      }
    });
    return causes;
  }

  public boolean allFail() {
    return failures().size() == all.size();
  }

  /** The text, with the repository's name if there are several. */
  public String about(long key, String text) {
    return all.size() > 1 ? "repo" + key + ": " + text : text;
  }

  public Repositories map(BiFunction<Long, RepositoryFacts, RepositoryFacts> change) {
    SortedMap<Long, RepositoryFacts> changed = new TreeMap<>(all);
    changed.replaceAll(change);
    return new Repositories(changed);
  }
}
