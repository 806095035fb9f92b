package dev.koi.drivers.postgresql.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.facts.RepositoryFacts.Stanza;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EarlierVersionsTest {
  private static final List<Stanza> EARLIER =
      List.of(database(15, List.of(), 100), database(17, List.of(), 200));

  private static Stanza database(long version, List<Stanza> earlier, long... times) {
    List<BackupSet> backups =
        LongStream.of(times)
            .mapToObj(
                time -> new BackupSet(1, "F" + time, "full", time, new Position(1, 5), 0, "", 0))
            .toList();
    return new Stanza(1, "id" + version, version, "", "", backups, earlier);
  }

  @ParameterizedTest
  @CsvSource({
    "50, '', 15",
    "150, '', 15",
    "300, '', 17",
    "301, '', ''",
    "400, F100, 15",
    "150, F300, ''",
    "150, typo, ''"
  })
  void aTimeOrALabelChoosesTheVersion(long time, String label, String version) {
    List<Stanza> stanzas = List.of(database(18, EARLIER, 300));
    assertThat(EarlierVersions.sources(stanzas, new RestoreTarget.At("", time), label))
        .map(each -> String.valueOf(each.version()))
        .isEqualTo(Text.words(version));
  }

  @Test
  void latestAloneNeverMeansAnEarlierVersion() {
    RestoreTarget latest = new RestoreTarget.Latest();
    assertThat(EarlierVersions.sources(List.of(database(18, EARLIER, 300)), latest, "")).isEmpty();
    assertThatThrownBy(() -> EarlierVersions.sources(List.of(database(18, EARLIER)), latest, ""))
        .hasMessageContainingAll("no backup since the upgrade", "PostgreSQL 17", "--backup F200");
  }

  @Test
  void nothingExpiresBeforeTheSecondFullBackupOfANewVersion() {
    assertThat(EarlierVersions.postponesExpiry(database(18, EARLIER), true)).isTrue();
    assertThat(EarlierVersions.postponesExpiry(database(18, EARLIER, 300), false)).isTrue();
    assertThat(EarlierVersions.postponesExpiry(database(18, EARLIER, 300), true)).isFalse();
    assertThat(EarlierVersions.postponesExpiry(database(18, List.of()), true)).isFalse();
  }
}
