package dev.koi.drivers.postgresql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UpgradeRulesTest {

  @Test
  void theNewVersionIsWhereTheOldOneIs() {
    assertThat(UpgradeRules.programs("/opt/15/pg-15/bin/postgres", 15, 18))
        .containsExactly(
            "/opt/15/pg-18/bin/postgres",
            "/usr/lib/postgresql/18/bin/postgres",
            "/usr/pgsql-18/bin/postgres");
    assertThat(UpgradeRules.programs("/usr/bin/postgres", 15, 18)).hasSize(2);
    assertThat(UpgradeRules.data("/var/lib/postgresql/15/main", 15, 18, _ -> true))
        .isEqualTo("/var/lib/postgresql/18/main");
    assertThat(UpgradeRules.data("/srv/db-17", 17, 18, _ -> true)).isEqualTo("/srv/db-18");
  }

  @Test
  void dataWithoutAVersionOrOnItsOwnDiskGetsANeighbour() {
    assertThat(UpgradeRules.data("/srv/2015/db150", 15, 18, _ -> true))
        .isEqualTo("/srv/2015/db150-18");
    assertThat(UpgradeRules.data("/mnt/15/main", 15, 18, _ -> false)).isEqualTo("/mnt/15/main-18");
  }

  @Test
  void onlyDebiansConfigurationGetsANewFolder() {
    assertThat(UpgradeRules.config("/etc/postgresql/15/x", "/d", "/e", 15, 18))
        .isEqualTo("/etc/postgresql/18/x");
    assertThat(UpgradeRules.config("/d", "/d", "/e", 15, 18)).isEqualTo("/e");
    assertThat(UpgradeRules.config("/etc/pg", "/d", "/e", 15, 18)).isEqualTo("/etc/pg");
  }

  @Test
  void onlyWholePathsAndDebiansNamesAreRewritten() {
    String text =
        """
        data_directory = '/pg/15/main'
        ssl_key_file = '/pg/15/main/key' # not /pg/15/main2 or /old/pg/15/main
        external_pid_file = '/var/run/postgresql/15-main.pid'
        cluster_name = '15/main'
        work_mem = '15MB'
        """;

    assertThat(UpgradeRules.rewritten(text, Map.of("/pg/15/main", "/pg/18/main"), 15, 18))
        .isEqualTo(
            """
            data_directory = '/pg/18/main'
            ssl_key_file = '/pg/18/main/key' # not /pg/15/main2 or /old/pg/15/main
            external_pid_file = '/var/run/postgresql/18-main.pid'
            cluster_name = '18/main'
            work_mem = '15MB'
            """);
  }

  @Test
  void theAdministratorsFilesAreCarriedOver() {
    assertThat(
            Stream.of(
                    "base",
                    "pg_wal",
                    "pg_hba.conf",
                    "standby.signal",
                    "koi_promoted",
                    "server.key",
                    "conf.d",
                    "pg_stat",
                    "pg_stat_statements.conf",
                    "postgresql.auto.conf",
                    "postmaster.opts")
                .filter(UpgradeRules::isCarriedOver))
        .containsExactly(
            "pg_hba.conf",
            "server.key",
            "conf.d",
            "pg_stat_statements.conf",
            "postgresql.auto.conf");
  }

  @Test
  void whatWouldBeLostIsRefusedByName() {
    for (String kind :
        new String[] {"tablespace", "slot", "subscription", "prepared", "closed", "unarchived"}) {
      assertThat(UpgradeRules.obstacle(kind + " a name").orElseThrow()).contains("a name");
    }
    assertThat(UpgradeRules.obstacle("database slot")).isEmpty();
  }

  @Test
  void slotsThatAreNotRefusedAndALongPauseGetAWarning() {
    assertThat(UpgradeRules.warning("physical barman", true).orElseThrow()).contains("barman");
    assertThat(UpgradeRules.warning("slot reader", false).orElseThrow()).contains("reader");
    assertThat(UpgradeRules.warning("collation shop", false)).isEmpty();
    assertThat(UpgradeRules.poolerWarning(10)).isEmpty();
    assertThat(UpgradeRules.poolerWarning(90)).isPresent();
  }

  @Test
  void onlyACopyMakesThePauseGrowWithTheData() {
    assertThat(UpgradeRules.pauseSeconds(2100, 0, 0)).isEqualTo(8);
    assertThat(UpgradeRules.pauseSeconds(2100, 0, 5000)).isEqualTo(58);
    assertThat(UpgradeRules.copySeconds(5000, "")).isEqualTo(55);
    assertThat(UpgradeRules.copySeconds(5000, "10MB")).isEqualTo(505);
    assertThat(UpgradeRules.copySeconds(1, "32k")).isEqualTo(37);
  }
}
