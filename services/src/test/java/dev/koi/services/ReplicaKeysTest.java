package dev.koi.services;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.text.LagAmounts;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.replication.OtherZone;
import dev.koi.core.runner.ServiceSetup;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.BackupSchedule;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.StandbyOf;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The keys of service.conf for settings, lag limits, restrictions and backups. */
class ReplicaKeysTest {
  private static ServiceOptions options(String text) {
    ServiceConf conf = ServiceConf.parse("service.conf", "type script\n" + text);
    assertThat(conf.errors()).isEmpty();
    return conf.options();
  }

  private static String errors(String text) {
    return ServiceConf.parse("service.conf", text).errors().toString();
  }

  @Test
  void theyAreRead() {
    assertThat(
            options(
                    """
                    replicated true
                    sync_replicas 0
                    max_failover_lag 1MB
                    promotable false
                    backup_time 2:30
                    """)
                .replication())
        .isEqualTo(
            new ServiceOptions.Replicated(
                0,
                false,
                List.of(),
                false,
                true,
                1L << 20,
                new BackupSchedule(Duration.ofDays(1), Duration.ofMinutes(150))));
    assertThat(options("standby_of db\nmax_lag 512").standbyOf())
        .isEqualTo(new StandbyOf(new GroupName("db"), 512L));
    assertThat(options("settings {\n b \"x = y\"\n a.c 1\n}").settingsVariable())
        .isEqualTo(Map.of("KOI_SETTINGS", "a.c=1\nb=x = y\n"));
  }

  @Test
  void scriptsLearnOfProbingWithoutReadingTheFile() {
    assertThat(variables("probe_interval 5s")).containsEntry("KOI_PROBE_INTERVAL_MS", "5000");
    assertThat(variables("replicated true")).isEmpty();
  }

  private Map<String, String> variables(String keys) {
    var name = new ServiceName("db");
    var spec =
        new ServiceSpec(
            name, null, false, "/db", Map.of(), false, null, options(keys), ServiceSetup.PLAIN);
    return spec.environment();
  }

  @Test
  void asynchronousReplicationNeedsBothKeys() {
    assertThat(errors("replicated true\nsync_replicas 0"))
        .contains(":2:", "say how much with max_failover_lag");
    assertThat(errors("replicated true\nmax_failover_lag 1MB"))
        .contains("it needs 'sync_replicas 0'");
    assertThat(
            errors(
                "replicated true\nsync_replicas 0\nmax_failover_lag 1MB\nwithout_standbys block"))
        .contains("no write waits");
  }

  @Test
  void anotherZoneIsPreferredUnlessItIsRequiredOrOff() {
    assertThat(options("replicated true").replication().otherZone()).isEqualTo(OtherZone.PREFER);
    assertThat(options("replicated true\nother_zone require").replication().otherZone())
        .isEqualTo(OtherZone.REQUIRE);
    assertThat(errors("replicated true\nother_zone always")).contains(":2:", "require");
    assertThat(errors("replicated true\nsync_replicas 0\nmax_failover_lag 1\nother_zone require"))
        .contains(":4:", "no write waits");
  }

  @Test
  void mistakesAreNamed() {
    assertThat(errors("type script\nsettings { a \"1\\nport = 2\" }")).contains("line break");
    assertThat(errors("type run\ncommand /bin/true\nsettings { a 1 }"))
        .contains("only scripts can apply them");
    assertThat(errors("type script\nmax_lag 1MB")).contains("it needs 'standby_of GROUP'");
    assertThat(errors("type script\nstandby_of db\nmax_lag 10s"))
        .contains("expected an amount of data");
    assertThat(errors("type script\nstandby_of db\nmax_lag 999999999999TB"))
        .contains("expected an amount of data");
    assertThat(errors("type script\npromotable false")).contains("it needs 'replicated true'");
    assertThat(errors("replicated true\nbackup_time 24:00")).contains("a time of day");
    assertThat(errors("replicated true\nstandby_of db")).contains("cannot depend on another one");
  }

  @Test
  void amountsAreWrittenAsTheyAreRead() {
    assertThat(Stream.of("0", "1023", "16kB", "1536MB", "2TB"))
        .allMatch(text -> LagAmounts.format(LagAmounts.parse(text)).equals(text));
  }
}
