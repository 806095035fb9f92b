package dev.koi.drivers.mariadb.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.mariadb.facts.DataVersion;
import dev.koi.drivers.mariadb.facts.ServerOptions;
import dev.koi.drivers.mariadb.facts.Version;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** SAFETY Q11. */
class VersionRulesTest {
  private static final Version OLD = new Version(10, 11);
  private static final Version NEW = new Version(11, 8);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''              | 10.11 | 10.11 | START
          ''              | 10.11 | 11.8  | UPGRADE
          ''              | 10.6  | 10.11 | UPGRADE
          ''              | 11.8  | 10.11 | REFUSE
          ''              | 11.8  | 11.4  | REFUSE
          11.8 unfinished | 10.11 | 10.11 | REFUSE
          11.8 unfinished | 11.8  | 11.8  | UPGRADE
          11.8            | 10.11 | 11.8  | START
          11.8            | 11.8  | 12.3  | UPGRADE
          11.4            | 11.8  | 11.4  | REFUSE
          11.4 unfinished | 11.8  | 11.8  | START
          """)
  void aServerOpensOnlyDataThatIsNotNewer(
      String stored, String tables, String program, VersionRules.Opening opening) {
    DataVersion data = DataVersion.of(stored, Optional.of(Version.parse(tables))).orElseThrow();

    assertThat(VersionRules.opening(data, Version.parse(program))).isEqualTo(opening);
    assertThat(DataVersion.of(data.text(), Optional.empty())).contains(data);
  }

  @Test
  void aTableThatWasNotRebuiltFailsTheUpgrade() {
    var output =
        List.of("Repairing tables", "Failed to ALTER TABLE `t` FORCE", "Error: full", "OK");

    assertThat(VersionRules.failedRebuild(output))
        .contains("Failed to ALTER TABLE `t` FORCE Error: full");
    assertThat(VersionRules.failedRebuild(List.of("Repairing tables", "app.t OK"))).isEmpty();
  }

  @Test
  void versionsAreReadFromProgramsAndTableDefinitions() {
    assertThat(Version.ofProgram("/opt/11.4.2-MariaDB/mariadbd  Ver 10.11.19-MariaDB-0+deb12u1"))
        .isEqualTo(OLD);
    assertThat(Version.ofProgram("mariadb-backup based on MariaDB server 11.8.3-1-MariaDB Linux"))
        .isEqualTo(NEW);
    assertThatThrownBy(() -> Version.parse("11")).hasMessageContaining("such as 11.8");

    ByteBuffer frm = ByteBuffer.allocate(64).order(ByteOrder.LITTLE_ENDIAN).putInt(51, 101_119);
    assertThat(Version.ofDefinition(frm.array())).isEmpty();
    assertThat(Version.ofDefinition(frm.putShort(0, (short) 0x01fe).array())).contains(OLD);
    assertThat(Version.ofDefinition(new byte[0])).isEmpty();
  }

  @Test
  void anUpgradeNeedsItsVersionInstalled() {
    assertThat(VersionRules.upgradeRefusal(OLD, NEW, NEW)).isEmpty();
    assertThat(VersionRules.upgradeRefusal(NEW, NEW, NEW)).isEmpty();
    assertThat(VersionRules.upgradeRefusal(OLD, OLD, NEW).orElseThrow()).contains("not 11.8");
    assertThat(VersionRules.upgradeRefusal(NEW, OLD, OLD).orElseThrow()).contains("cannot go back");
  }

  @Test
  void aNewerPackageDegradesOnlyTheMasterAndAnOlderOneEveryNode() {
    assertThat(VersionRules.replacedProgram("a", OLD, NEW, true, "")).matches(Finding::degrades);
    assertThat(VersionRules.replacedProgram("b", OLD, NEW, false, "").degrades()).isFalse();
    assertThat(VersionRules.replacedProgram("b", NEW, OLD, false, "")).matches(Finding::degrades);
  }

  @Test
  void onlyChangesThatApplicationsNoticeAreNamed() {
    var before =
        Map.of("innodb_snapshot_isolation", "OFF", "explicit_defaults_for_timestamp", "ON");
    var after =
        Map.of(
            "innodb_snapshot_isolation", "TRUE",
            "explicit_defaults_for_timestamp", "TRUE",
            "innodb_undo_tablespaces", "3",
            "old_mode", "(No default value)");

    assertThat(VersionRules.changedSettings(new ServerOptions(before), new ServerOptions(after)))
        .singleElement()
        .asString()
        .startsWith("innodb_snapshot_isolation changes to \"ON\"")
        .endsWith("innodb_snapshot_isolation \"OFF\"");
  }
}
