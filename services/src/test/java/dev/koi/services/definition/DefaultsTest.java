package dev.koi.services.definition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.info.Entries;
import dev.koi.core.name.NodeName;
import dev.koi.core.service.Probing;
import dev.koi.services.ServiceConf;
import dev.koi.services.template.TemplateDefault;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DefaultsTest {

  private static final NodeName A = new NodeName("a");
  private static final String WEB = "service web { template nginx  config /etc/web.conf %s }\n";

  private static Definition parse(String text) {
    DefinitionParser.Result result = DefinitionParser.parse("cluster.conf", text);
    assertThat(result.mistakes()).isEmpty();
    return result.definition();
  }

  private static String interval(String text, NodeName node) {
    return Entries.find(parse(text).services(node).getFirst().keys(), "probe_interval");
  }

  @Test
  void onlyTheLineAddsAKey() {
    assertThat(interval("defaults 2\n" + WEB.formatted(""), A)).isEqualTo("15s");
    assertThat(interval(WEB.formatted(""), A)).isNull();
    assertThat(parse("defaults 1\n" + WEB.formatted("")).text())
        .isEqualTo(parse(WEB.formatted("")).text());
  }

  @Test
  void aFolderTlsOfTheUserKeepsKoisCertificateAway() {
    String pooler = "defaults 2\nservice p { template pgbouncer servers 127.0.0.1 %s }\n";
    assertThat(Entries.find(parse(pooler.formatted("")).services(A).getFirst().keys(), "tls"))
        .isEqualTo("offer");
    Definition own = parse(pooler.formatted("file tls/ca.crt { text mine }"));
    assertThat(Entries.find(own.services(A).getFirst().keys(), "tls")).isNull();
  }

  @Test
  void aWrittenKeyWins() {
    assertThat(interval("defaults 2\n" + WEB.formatted("probe_interval 1m"), A)).isEqualTo("1m");
    String ofOneNode = "defaults 2\n" + WEB.formatted("node b { probe_interval 1m }");
    assertThat(interval(ofOneNode, new NodeName("b"))).isEqualTo("1m");
    assertThat(interval(ofOneNode, A)).isEqualTo("15s");
  }

  @Test
  void onlyAServiceWithAProbeIsProbed() {
    String unit = "defaults 2\nservice shop { type systemd  unit shop.service %s }";
    assertThat(interval(unit.formatted(""), A)).isNull();
    assertThat(interval(unit.formatted("probe \"tcp 80\""), A)).isEqualTo("15s");
  }

  @Test
  void aContainerIsProbedOnlyWithAPortOrAProbe() {
    String shop = "defaults 2\nservice shop { template container  image example.org/shop:1 %s }";
    assertThat(interval(shop.formatted(""), A)).isNull();
    assertThat(interval(shop.formatted("publish 80:8080"), A)).isEqualTo("15s");
    assertThat(interval(shop.formatted("network host  probe \"tcp 80\""), A)).isEqualTo("15s");
    String written = shop.formatted("publish 80:8080  probe_interval 5s").replace("defaults 2", "");
    assertThat(parse(written).newestFeature().orElseThrow().level()).isEqualTo(6);
  }

  @Test
  void onlyAUnitOnTheMasterIsFrozenAndThatNeedsLevel7() {
    String shop = "service shop { %s systemd  unit shop.service  suspend %s }";
    for (String key : List.of("template", "type")) {
      assertThat(parse(shop.formatted(key, "true")).newestFeature())
          .contains(new Definition.Feature("suspend true for a unit", 7));
      assertThat(parse(shop.formatted(key, "false")).newestFeature().orElseThrow().level())
          .isEqualTo(6);
    }
    for (String key : List.of("role any", "role standby", "leftover docker/shop")) {
      String text = "type systemd\nunit shop\nsuspend true\n" + key;
      assertThat(ServiceConf.parse("service.conf", text).errors().toString())
          .contains("suspend: koi ");
    }
  }

  @Test
  void theProbeCanBeTurnedOffFromLevel6() {
    String off = WEB.formatted("probe_interval off");
    assertThat(interval("defaults 2\n" + off, A)).isEqualTo("off");
    assertThat(parse(off).newestFeature())
        .contains(new Definition.Feature("probe_interval off", 6));
    assertThat(ServiceConf.parse("service.conf", "probe_interval off").options().probing())
        .isEqualTo(Probing.DEFAULT);
    assertThat(
            ServiceConf.parse("service.conf", "probe_interval off\nprobe_failure move")
                .errors()
                .toString())
        .contains("needs probe_interval");
  }

  @Test
  void aStanzaGetsDailyBackupsUnlessItIsRehearsedOrHasASchedule() {
    assertThat(backupTime("stanza main")).isEqualTo("02:00");
    assertThat(backupTime("stanza main  rehearsal false")).isEqualTo("02:00");
    assertThat(backupTime("stanza main  rehearsal true")).isNull();
    assertThat(backupTime("stanza main  backup_interval 6h")).isNull();
    assertThat(backupTime("")).isNull();
  }

  private static String backupTime(String keys) {
    Definition definition = parse("defaults 2\nservice db { template postgresql  " + keys + " }");
    return Entries.find(definition.services(A).getFirst().keys(), "backup_time");
  }

  @Test
  void aBackupFolderNeedsAWrittenRetentionOnlyWithTheLine() {
    String service = "service db {\n template mariadb\n backup_folder /mnt\n %s }\n";
    for (String keys : List.of("", "node b { keep_backups 3 }")) {
      String text = "defaults 2\n" + service.formatted(keys);
      assertThat(DefinitionParser.parse("cluster.conf", text).mistakes())
          .singleElement()
          .asString()
          .matches("cluster.conf:4:.*backup_folder needs keep_backups.*`keep_backups all`.*");
    }
    Definition daily = parse("defaults 2\n" + service.formatted("keep_backups all"));
    assertThat(Entries.find(daily.services(A).getFirst().keys(), "backup_time")).isEqualTo("02:00");
    assertThat(parse(service.formatted("")).newestFeature()).isEmpty();
    assertThat(parse(service.formatted("keep_backups 3")).newestFeature()).isEmpty();
    assertThat(parse(service.formatted("keep_backups all")).newestFeature()).isPresent();
  }

  @Test
  void theStoredTextHasOnlyTheLine() throws Exception {
    Definition stored = Definition.ofText(parse("defaults 2\n" + WEB.formatted("")).text());
    assertThat(stored.text()).startsWith("defaults 2\n").doesNotContain("probe_interval");
    assertThat(stored.hasNewDefaults()).isTrue();
    assertThat(stored.settings(A)).noneMatch(entry -> entry.key().equals("defaults"));
  }

  @Test
  void aWrongOrRepeatedLineIsRefusedWithItsPlace() {
    for (String line : List.of("defaults 3", "defaults two", "defaults { }", "defaults 2 { }")) {
      assertThat(DefinitionParser.parse("cluster.conf", line + "\n" + WEB.formatted("")).mistakes())
          .singleElement()
          .asString()
          .matches("cluster.conf:1:.*expected `defaults 2`.*");
    }
    String twice = "defaults 1\ndefaults 2\n" + WEB.formatted("");
    assertThat(DefinitionParser.parse("cluster.conf", twice).mistakes().toString())
        .contains("defaults is written twice");
  }

  @Test
  void theDifferenceListsEachEffect() {
    Definition without = parse(WEB.formatted(""));
    Definition with = parse("defaults 2\n" + WEB.formatted(""));
    String effect = "web: probe_interval 15s: the other nodes use it as a client does";
    assertThat(DefinitionDiff.between(without, with).lines())
        .containsExactly("+ defaults 2", "    + " + effect);
    assertThat(DefinitionDiff.between(with, without).lines())
        .containsExactly("- defaults 2", "    - " + effect);
    assertThat(DefinitionDiff.between(parse("defaults 2\ngroup default { }"), with).summary())
        .isEqualTo("add service web");
  }

  @Test
  void theLineAndANewParameterNeedTheirLevel() {
    assertThat(parse(WEB.formatted("")).newestFeature()).isEmpty();
    assertThat(parse("defaults 2\n" + WEB.formatted("")).newestFeature())
        .contains(new Definition.Feature("defaults 2", 6));
    assertThat(parse("service db { template mariadb  tls require }").newestFeature())
        .contains(new Definition.Feature("tls", 6));
  }

  @Test
  void aDefaultCanDependOnOtherKeys() {
    var daily = new TemplateDefault("time", "2:00", List.of("stanza"), List.of("interval"), "");
    assertThat(daily.appliesTo(Set.of("stanza"))).isTrue();
    assertThat(daily.appliesTo(Set.of())).isFalse();
    assertThat(daily.appliesTo(Set.of("stanza", "interval"))).isFalse();
  }
}
