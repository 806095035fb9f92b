package dev.koi.drivers.postgresql.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.facts.Repositories;
import dev.koi.drivers.postgresql.facts.RepositoryFacts;
import dev.koi.drivers.postgresql.facts.RepositoryNote;
import dev.koi.drivers.postgresql.facts.RepositoryOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RepositoryRulesTest {
  private static final List<BackupSet> BACKUPS =
      List.of(new BackupSet(1, "F", "full", 100, new Position(1, 5), 0, "", 0));

  /** A word for each repository. This node has the database {@code own} of version 15. */
  private static Repositories found(String words) {
    SortedMap<Long, RepositoryFacts> all = new TreeMap<>();
    for (String word : Text.words(words)) {
      long key = all.size() + 1L;
      all.put(
          key,
          switch (word) {
            case "down" -> new RepositoryFacts.Failing("denied");
            case "missing" -> new RepositoryFacts.Missing();
            case "empty" ->
                new RepositoryFacts.Stanza(key, "own", 15, "", "", List.of(), List.of());
            default ->
                new RepositoryFacts.Stanza(
                    key, word, word.equals("older") ? 14 : 15, "", "", BACKUPS, List.of());
          });
    }
    return new Repositories(all);
  }

  @ParameterizedTest
  @CsvSource({
    "missing, false, stanza-create",
    "own missing, false, stanza-create",
    "missing own, false, stanza-create",
    "own own, true, ''",
    "missing other, true, ''",
    "missing down, true, ''",
    "older older, false, ''",
    "older missing, true, stanza-upgrade stanza-create",
    "older other, true, ''"
  })
  void theStanzaIsCreatedOnlyIfNoOtherDatabaseMayBeMeant(
      String words, boolean ordered, String commands) {
    assertThat(RepositoryRules.preparation(found(words), "own", 15, ordered))
        .isEqualTo(Text.words(commands));
  }

  @ParameterizedTest
  @CsvSource({
    "down own, 2",
    "own down, 1",
    "missing other, 2",
    "empty other, 2",
    "other own, 2",
    "empty own, 1 2"
  })
  void aRestoreUsesAllRepositoriesOfOneDatabase(String words, String used) {
    assertThat(RepositoryRules.sources(found(words), "main", "own"))
        .map(stanza -> Long.toString(stanza.repository()))
        .isEqualTo(Text.words(used));
  }

  @ParameterizedTest
  @CsvSource({
    "down, cannot be read: denied",
    "empty down, cannot be read: repo2: denied",
    "missing missing, has no stanza main",
    "empty missing, There is no backup",
    "other older, hold different databases"
  })
  void aRestoreWithoutASourceNamesTheCause(String words, String cause) {
    assertThatThrownBy(() -> RepositoryRules.sources(found(words), "main", "own"))
        .hasMessageContaining(cause);
  }

  @ParameterizedTest
  @CsvSource({
    "ok 20 B, ok 10 C, ok 10 B, (repo2)",
    "ok 20 B, failing -, failing 20 B, (repo2)",
    "lost -, failing -, failing 5 A, (repo2)",
    "foreign -, failing -, foreign 5 A, (repo1)"
  })
  void statusReportsTheWorstRepository(String first, String second, String summary, String place) {
    SortedMap<Long, RepositoryNote> notes =
        new TreeMap<>(Map.of(1L, RepositoryNote.parse(first), 2L, RepositoryNote.parse(second)));
    RepositoryNote note =
        RepositoryRules.summary(notes, found("own own"), RepositoryNote.parse("ok 5 A"));
    assertThat(note.text()).startsWith(summary + "\n");
    assertThat(note.place()).isEqualTo(" " + place);
  }

  @Test
  void aRepetitionSparesAWorkingRepositoryForAnHour() {
    assertThat(RepositoryRules.skipsRepetition(BACKUPS, 3699)).isTrue();
    assertThat(RepositoryRules.skipsRepetition(BACKUPS, 3700)).isFalse();
    assertThat(RepositoryRules.skipsRepetition(List.of(), 0)).isFalse();
  }

  @Test
  void onlyALockOnTheRepositoryHostMayBeThatOfALostMaster() {
    String local = "[050]: unable to acquire lock";
    String remote = "[050]: raised from remote-0 tls protocol on 'c': unable to acquire lock";
    assertThat(RepositoryRules.explainBackupError(local)).isEqualTo(local);
    assertThat(RepositoryRules.explainBackupError(remote)).contains("master was lost", remote);
  }

  @Test
  void repositoriesComeFromTheSectionsOfTheStanzaAndTheEnvironment() {
    String config =
        """
        [main]
        repo2-path = /b
        [other]
        repo5-path=/e
        [global]
        repo2-path=/a
        #repo6-path=/f
        repo3-type=s3
        """;
    var all = RepositoryOptions.parse(config, "main", Map.of("PGBACKREST_REPO4_HOST", "d"));
    assertThat(all.keySet()).containsExactly(2L, 3L, 4L);
    assertThat(all.values())
        .map(RepositoryOptions::folder)
        .containsExactly(Optional.of("/b"), Optional.empty(), Optional.empty());
    assertThat(RepositoryOptions.parse("", "main", Map.of()).keySet()).containsExactly(1L);
  }
}
