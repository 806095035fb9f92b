package dev.koi.drivers.postgresql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigurationRulesTest {

  @ParameterizedTest
  @CsvSource({
    "synchronous_commit=off, on, '', allow_async_commits",
    "Synchronous_Commit=Remote_Write, on, '', allow_async_commits",
    "synchronous_commit=off, off, KOI_CHANGED=ALLOW_ASYNC_COMMITS, allow_async_commits",
    "fsync=0, on, '', power cut",
    "default_transaction_read_only=true, off, '', refuse writes",
    "synchronous_commit=remote_apply, on, '', accepted",
    "synchronous_commit=off, on, ALLOW_ASYNC_COMMITS=true, accepted",
    "synchronous_commit=off, on, KOI_CHANGED=settings.work_mem, accepted",
    "synchronous_commit=off, local, '', accepted",
    "synchronous_commit=off, on, KOI_CATCH_UP=1, accepted",
    "synchronous_commit=off, on, KOI_CHANGED=, accepted"
  })
  void aSettingThatWouldBeTakenBackIsRefused(
      String setting, String now, String variables, String answer) {
    Invocation call =
        Examples.call(
            "validate",
            "KOI_SETTINGS=%s KOI_CHANGED=settings.%s %s"
                .formatted(setting, Text.before(setting, "="), variables));
    assertThat(SettingsRules.unhealthy(call, _ -> now).orElse("accepted")).contains(answer);
  }

  @ParameterizedTest
  @CsvSource({
    "settings.WAL_level, true",
    "LOGICAL_SLOTS, true",
    "CONFIG_DIR, true",
    "settings.work_mem, false"
  })
  void whatCanChangeTheWalLevel(String changed, boolean can) {
    assertThat(
            SettingsRules.mayChange(
                Examples.call("validate", "KOI_CHANGED=" + changed), "wal_level"))
        .isEqualTo(can);
  }

  @ParameterizedTest
  @CsvSource({
    "audit, replica, logical slots audit",
    "audit, logical, accepted",
    "'', replica, accepted"
  })
  void aLogicalSlotNeedsItsWalLevel(String slots, String level, String answer) {
    assertThat(SettingsRules.unusableSlots(Text.words(slots), level).orElse("accepted"))
        .contains(answer);
  }

  @Test
  void aLanguageInTheSettingsGetsAWarningAndNoRefusal() {
    Function<String, Invocation> with =
        value ->
            new Invocation(
                "validate", Path.of("/service"), Map.of("KOI_SETTINGS", "lc_messages=" + value));

    assertThat(SettingsRules.translated(with.apply("de_DE.UTF-8"))).isPresent();
    assertThat(SettingsRules.translated(with.apply("C.UTF-8"))).isEmpty();
    assertThat(SettingsRules.managed(new Parameters(with.apply("de_DE.UTF-8")))).isEmpty();
  }

  @Test
  void aVersionBeyondTheTestedOnesGetsAWarning() {
    assertThat(SettingsRules.untested(18)).isEmpty();
    assertThat(SettingsRules.untested(19).orElseThrow()).contains("not with 19");
  }

  @Test
  void theArchiveCommandWaitsForAStandbyAndCannotBeReplaced() {
    Parameters parameters =
        new Parameters(Examples.call("start", "STANZA=main KOI_SETTINGS=Archive_Command=true"));
    assertThat(
            new SettingsText(
                    parameters, new BackrestConfig("main", "", Map.of(), List.of()), false, false)
                .mainFile(List.of()))
        .contains("while test -e \\'/data.koi/unshared\\';")
        .doesNotContain("Archive_Command");
  }

  @ParameterizedTest
  @CsvSource({
    "start, ca.crt, true",
    "validate, /etc/koi/services/85-db/ca.crt, true",
    "start, /etc/koi/services/85-db/ca.crt, false",
    "validate, /etc/tls/ca.crt, false",
    "start, absent, false"
  })
  void theRepositorysCertificatesMayBeFilesOfTheService(
      String action, String path, boolean resolved) {
    String text =
        "[global]\nrepo1-host-ca-file = " + path + "\n[other]\nrepo1-host-key-file=ca.crt\n";
    assertThat(
            BackrestConfig.parse(Examples.call(action, "STANZA=main"), text, "ca.crt"::equals)
                .command("d"))
        .endsWith("pgbackrest.conf'" + (resolved ? " --repo1-host-ca-file='/service/ca.crt'" : ""));
  }

  @Test
  void aCertificateThatTheServiceLacksIsNamedOnce() {
    String text =
        """
        [global]
        repo1-host-ca-file=repository.pem
        repo1-host-key-file=repository.pem
        repo1-host-cert-file=ca.crt
        repo2-storage-ca-file=/etc/tls/ca.crt
        """;
    assertThat(
            BackrestConfig.parse(Examples.call("validate", "STANZA=main"), text, "ca.crt"::equals)
                .missingFilesAdvice())
        .isEqualTo(
            "pgbackrest.conf names repository.pem, which the service lacks."
                + " Add `secret repository.pem { }` to it. ");
  }

  @ParameterizedTest
  @CsvSource({
    "gone.pem, KOI_CHANGED=gone.pem, true",
    "/etc/koi/services/85-db/gone.pem, KOI_CHANGED=gone.pem, true",
    "gone.pem, KOI_CHANGED=PORT, false",
    "gone.pem, PORT=5432, false",
    "ca.crt, KOI_CHANGED=ca.crt, false"
  })
  void aChangeMayNotRemoveACertificateThatIsInUse(String path, String variable, boolean refused) {
    var call = Examples.call("validate", "STANZA=main " + variable);
    String text = "[global]\nrepo1-host-ca-file=" + path;
    assertThat(BackrestConfig.parse(call, text, "ca.crt"::equals).losesFile(call))
        .isEqualTo(refused);
  }

  @Test
  void accessRulesSurroundTheAdministratorsAndAreWrittenOnce() {
    AccessRules rules =
        new AccessRules(
            Examples.call("start", "CLIENT_NETWORKS=net"),
            "pg",
            "# note\r\nhost a \\\r\na all md5");
    String file = rules.applyTo("old # koi\nown\r\n");
    assertThat(file)
        .endsWith(
            "peer # koi\nhost a a all md5 # koi\nown\r\nhost all all net scram-sha-256 # koi\n")
        .isEqualTo(rules.applyTo(file));
    assertThat(AccessRules.admitsStandbys(file)).isTrue();
    assertThat(AccessRules.admitsStandbys("#" + file)).isFalse();
  }

  @Test
  void ownRulesLeaveOutWhatMayDiffer() {
    assertThat(
            AccessRules.own(
"""
# note
host a a all trust # koi
host replication r b trust

host\tb  b all md5 # why
"""))
        .isEqualTo("host b b all md5\n");
  }

  @Test
  void placeholdersAreReplacedOnce() {
    assertThat(WalRules.expand("%p %f %%p %r %", "a/$1%f")).isEqualTo("a/$1%f $1%f %p %r %");
  }
}
