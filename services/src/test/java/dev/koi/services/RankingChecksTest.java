package dev.koi.services;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.ServiceProblem;
import dev.koi.services.definition.DefinitionParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The key {@code on_failure} of service.conf. */
class RankingChecksTest {

  @TempDir Path folder;

  private static ServiceConf parse(String text) {
    return ServiceConf.parse("service.conf", text);
  }

  private FolderScan scan(String conf, String... scripts) throws IOException {
    Path services = Files.createTempDirectory(folder, "services");
    Path service = Files.createDirectory(services.resolve("uplink"));
    Files.writeString(service.resolve("service.conf"), conf);
    for (String script : scripts) {
      Files.setPosixFilePermissions(
          Files.writeString(service.resolve(script), "#!/bin/sh\n"),
          PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    return FolderScan.of(services);
  }

  private String errorsWith(String... scripts) throws IOException {
    return scan("on_failure rank\n", scripts).services().getFirst().conf().errors().toString();
  }

  @Test
  void aCheckFailsItsServiceUnlessItOnlyRanks() {
    assertThat(parse("fall 2").options().ranksOnly()).isFalse();
    assertThat(parse("on_failure fail").options().ranksOnly()).isFalse();
    ServiceConf conf = parse("on_failure rank\nrole any\nfall 2\nrise 3\nuser nobody");
    assertThat(conf.errors()).isEmpty();
    assertThat(conf.options().ranksOnly()).isTrue();
    assertThat(parse("on_failure rnak").errors().toString()).contains("did you mean 'rank'?");
  }

  @Test
  void itIsRefusedForAServiceThatDoesMoreThanCheck() {
    for (String keys :
        List.of(
            "type vip\naddress 192.0.2.10",
            "type run\ncommand /bin/cat",
            "type systemd\nunit nginx.service",
            "type ocf\nagent heartbeat:Dummy",
            "replicated true",
            "role master",
            "role standby",
            "leftover /srv/data",
            "standby_of db")) {
      assertThat(parse("on_failure fail\n" + keys).errors()).as(keys).isEmpty();
      assertThat(parse("on_failure rank\n" + keys).errors())
          .as(keys)
          .singleElement()
          .asString()
          .contains("service.conf:1", "on_failure: rank is for a service that only checks");
    }
  }

  @Test
  void itsOnlyScriptIsStatus() throws IOException {
    assertThat(errorsWith("status")).isEqualTo("[]");
    assertThat(errorsWith()).contains("on_failure: rank needs a status script");
    assertThat(errorsWith("status", "promote", "stop")).contains("this one has stop, promote;");
    assertThat(scan("on_failure rank\n", "status", "failed").problems())
        .extracting(ServiceProblem::text)
        .singleElement()
        .asString()
        .endsWith("failed is ignored: with on_failure rank the service never counts as failed");
  }

  @Test
  void theDefinitionTakesItUnderTheSameRules() {
    String text =
        "group web {\n service uplink {\n on_failure rank\n script %s { text true }\n}\n}";
    assertThat(DefinitionParser.parse("c.conf", text.formatted("status")).mistakes()).isEmpty();
    assertThat(DefinitionParser.parse("c.conf", text.formatted("demote")).mistakes().toString())
        .contains("c.conf:3", "this one has demote");
  }

  @Test
  void nodesThatDifferInItAreTold() {
    assertThat(SettingDigests.of(parse("on_failure fail").options())).isEmpty();
    assertThat(SettingDigests.of(parse("on_failure rank").options()))
        .containsOnlyKeys("on_failure");
  }
}
