package dev.koi.drivers.mariadb.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.mariadb.facts.ServerOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SettingsRulesTest {

  private static Invocation call(String settings) {
    return new Invocation(
        "validate",
        Path.of("/service"),
        Map.of("KOI_SETTINGS", settings, "MARIADB_DATA", "/data", "MARIADB_PORT", "3306"));
  }

  @Test
  void onlyARecentMariadbAndItsOwnDataAreAccepted() {
    assertThat(SettingsRules.programRefusal("d", "d  Ver 10.11.19-MariaDB-0+deb12u1 for x"))
        .isEmpty();
    assertThat(SettingsRules.programRefusal("d", "d  Ver 11.8.3-MariaDB for x")).isEmpty();
    assertThat(SettingsRules.programRefusal("d", "d  Ver 10.6.1-MariaDB").orElseThrow())
        .contains("version 10.6");
    assertThat(SettingsRules.programRefusal("d", "d  Ver 8.4.3 for Linux (MySQL)").orElseThrow())
        .contains("Oracle's MySQL");
    assertThat(SettingsRules.untested("d  Ver 11.8.3-MariaDB for x")).isEmpty();
    assertThat(SettingsRules.untested("d  Ver 12.3.1-MariaDB").orElseThrow())
        .contains("not with 12.3");
    assertThat(SettingsRules.dataRefusal("/d", List.of("ibdata1", "mysql"))).isEmpty();
    assertThat(SettingsRules.dataRefusal("/d", List.of("mysql.ibd")).orElseThrow())
        .contains("Oracle");
    assertThat(SettingsRules.dataRefusal("/d", List.of("grastate.dat")).orElseThrow())
        .contains("Galera");
  }

  @Test
  void settingsThatBreakARuleAreRefusedInEverySpelling() {
    Map.of(
            "Sync-Binlog=0", "koi manages Sync-Binlog",
            "skip_log_bin=1", "koi manages skip_log_bin",
            "rpl_semi_sync_master_timeout=1", "koi manages",
            "loose_x=1", "plain name",
            "bind-address=::", "the parameter listen",
            "wsrep_on=on", "Galera",
            "binlog_ignore_db=x", "keep commits from the standbys",
            "innodb_undo_directory=/undo", "not the data directory",
            "innodb_data_file_path=ibdata1:12M;/data/ibdata2:12M", "only file names",
            "require_secure_transport=1", "tls_ca")
        .forEach((setting, cause) ->
            assertThat(SettingsRules.settingRefusals(call(setting)).toString()).contains(cause));
    assertThat(SettingsRules.settingRefusals(call("binlog_storage_engine=innodb")).toString())
        .contains("no semi-synchronous");
    assertThat(
            SettingsRules.settingRefusals(
                call("event_scheduler=ON\nskip_name_resolve=1\ninnodb_undo_directory=./")))
        .isEmpty();
  }

  @Test
  void settingsOverrideTheAdministratorsFileAndStayText() {
    assertThat(OptionFile.service(call("init_connect=DO \"\\\" # x"), "/etc/my.cnf", "/s"))
        .containsSubsequence(
            "max_binlog_size=64M", "!include /etc/my.cnf", "init_connect=\"DO \\\"\\\\\\\" # x\"");
    assertThat(SettingsRules.assignment("a", "it's \\")).isEqualTo("SET GLOBAL a = 'it''s \\\\'");
    assertThat(SettingsRules.assignment("a", "0.5")).isEqualTo("SET GLOBAL a = 0.5");
  }

  @Test
  void aServerOnACopyOpensNoFileOfTheServicesData() {
    for (String name : OptionFile.FOLDERS) {
      assertThat(OptionFile.service(call(name + "=/data"), "/etc/my.cnf", "/s"))
          .containsSubsequence("!include /etc/my.cnf", name + "=\"/data\"", name + "=\"./\"");
    }
    assertThat(SettingsRules.settingRefusals(call("innodb_temp_data_file_path=../tmp:12M")))
        .hasSize(1);
    assertThat(SettingsRules.settingRefusals(call("innodb_data_file_path=./a:12M;./b:12M")))
        .isEmpty();
  }

  @Test
  void optionsAndWarningsAreRead() {
    ServerOptions options =
        ServerOptions.parse(
            """
            d would have been started with the following arguments:
            --loose-wsrep-on --socket=/a b --max_connections=1 --max-connections=2\s
            """);
    assertThat(options.values())
        .isEqualTo(Map.of("wsrep_on", "ON", "socket", "/a b", "max_connections", "2"));
    String errors =
        """
        2026-01-01  1:00:00 0 [Warning] Changed limits: max_connections: 200 (was 200)
        2026-01-01  1:00:00 0 [Warning] Buffered warning: option 'max_connections': adjusted to 10
        2026-01-01  1:00:00 0 [Warning] option 'back_log': adjusted to 1
        2026-01-01  1:00:00 0 [ERROR] mariadbd: unknown variable 'a=1'
        """;
    assertThat(SettingsRules.objections(errors, options))
        .containsExactly("option 'max_connections': adjusted to 10", "unknown variable 'a=1'");
  }
}
