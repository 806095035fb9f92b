package dev.koi.services;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.info.Mistake;
import dev.koi.core.guard.Leftover;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceConfTest {

  @TempDir Path folder;

  @Test
  void readsEveryCommonKey() {
    ServiceOptions options =
        good(
            """
            user postgres
            environment { PGPORT 5432 EMPTY "" }
            role any
            start_timeout 30s
            follow_timeout 2h
            status_interval 500ms
            fall 3
            rise 2
            replicated true
            sync_replicas 2
            without_standbys block
            leftover "/srv/my data"
            leftover 192.0.2.1
            """);
    assertThat(options)
        .isEqualTo(
            new ServiceOptions(
                new ServiceType.Scripts(),
                "postgres",
                Map.of("PGPORT", "5432", "EMPTY", ""),
                ServiceRole.ANY,
                Map.of("start", Duration.ofSeconds(30), "follow", Duration.ofHours(2)),
                Duration.ofMillis(500),
                3,
                2,
                new ServiceOptions.Replicated(2, true, List.of()),
                List.of(Leftover.named("/srv/my data"), Leftover.named("192.0.2.1"))));
  }

  @Test
  void readsEachType() {
    assertThat(good("type vip\naddress 192.0.2.10/24\ninterface eth0").type())
        .isEqualTo(new ServiceType.Vip("192.0.2.10", 24, "eth0"));
    assertThat(good("type vip\naddress 2001:db8::a").type())
        .isEqualTo(new ServiceType.Vip("2001:db8::a", null, null));
    assertThat(good("type vip\naddress 192.0.2.10\nprobe_time 0").type())
        .isEqualTo(new ServiceType.Vip("192.0.2.10", null, null, Duration.ZERO));
    assertThat(good("type vip\naddress 192.0.2.10\nprobe_time 6ms").type())
        .isEqualTo(new ServiceType.Vip("192.0.2.10", null, null, Duration.ofMillis(6)));
    ServiceOptions usual = good("type vip\naddress 192.0.2.10");
    ServiceOptions off = good("type vip\naddress 192.0.2.10\nreset_connections false");
    assertThat(SettingDigests.of(usual)).doesNotContainKey("reset_connections");
    assertThat(SettingDigests.of(off)).containsKey("reset_connections");
    assertThat(off.type().runsLike(usual.type())).isTrue();
    assertThat(off.type().runsLike(good("type vip\naddress 192.0.2.11").type())).isFalse();
    assertThat(good("type run\ncommand \"/bin/prog --flag 'a b' $HOME\"").type())
        .isEqualTo(new ServiceType.Run(List.of("/bin/prog", "--flag", "a b", "$HOME")));
    assertThat(good("type systemd\nunit nginx").type())
        .isEqualTo(new ServiceType.Systemd("nginx.service"));
    assertThat(good("type ocf\nagent ocf:heartbeat:IPaddr2\nparams { ip 192.0.2.10 }").type())
        .isEqualTo(new ServiceType.Ocf("heartbeat", "IPaddr2", Map.of("ip", "192.0.2.10")));
  }

  @Test
  void refusesTheAddressesThatTheGuardCannotAdd() {
    Map.of(
            "127.0.0.9/8", "it is a loopback address",
            "::1", "it is a loopback address",
            "fe80::9/64", "it is a link-local address",
            "febf::9", "it is a link-local address",
            "0.1.2.3", "0.0.0.0/8 is reserved",
            "::1:0:0:2", "::/64 is reserved")
        .forEach((address, cause) ->
            assertError(
                "type vip\naddress " + address,
                "f:2:9: address: " + address + " cannot be a virtual IP: " + cause));
    for (String address : List.of("169.254.0.9/16", "240.0.0.9", "fec0::9", "64:ff9b::9")) {
      good("type vip\naddress " + address);
    }
    good("leftover fe80::9\nleftover 127.0.0.9");
  }

  @Test
  void errorsNameFileLineAndCause() {
    assertThat(errors("type vip\nadress 192.0.2.10"))
        .containsExactly(
            "f:1:1: type vip needs the key 'address'",
            "f:2:1: unknown key 'adress'; did you mean 'address'?");
    assertError("fall 1\nfall 2", "f:2:1: fall is set twice, first on line 1");
    assertError("fall 0", "f:1:6: fall: expected a whole number from 1");
    assertError("role mastr", "did you mean 'master'?");
    assertError("user", "user has no value");
    assertError("address 192.0.2.1", "address needs 'type vip', but the type is script");
    assertError(
        "type vip\naddress 192.0.2.1\nprobe_time 2s", "f:3:12: probe_time: expected a duration");
    assertError("sync_replicas 2", "it needs 'replicated true'");
    assertError("replicated true\nrole master", "runs on every node");
    assertError("type run\ncommand /bin/sleep 5", "put a value with spaces in double quotes");
    assertError("type run\ncommand \"prog > log\"", "'>' needs a shell");
    assertError("type run\ncommand \"prog 'a\"", "is not closed");
    assertError("environment { A=b }", "expected a name, a space and a value, found 'A=b'");
    assertError("environment { KOI_EPOCH 1 }", "reserved");
    assertError("environment { A \"\\0\" }", "NUL");
    assertError("type systemd\nunit --now", "expected the name of a systemd unit");
    assertError("type ocf\nagent ../x:y", "expected PROVIDER:AGENT");
  }

  @Test
  void refusesWhatIsNoHostAddress() {
    for (String address :
        List.of(
            "192.0.2",
            "192.0.2.256",
            "192.0.2.010",
            "192.0.2.1/33",
            "192.0.2.0/24",
            "192.0.2.255/24",
            "0.0.0.0",
            "224.0.0.1",
            "::",
            "1::2::3",
            "example.org",
            "192.0.2.1:80",
            "::ffff:c000:201")) {
      assertError("type vip\naddress " + address, "f:2:9: address: expected");
    }
  }

  @Test
  void writtenValuesAreReadBackUnchanged() {
    for (String value :
        List.of(
            "",
            "=",
            "a b",
            "\"; }",
            "it's",
            "$(x) `y`",
            "a\\",
            "1\n2\r",
            "#include",
            ">",
            "päß 密")) {
      List<String> command = List.of("/bin/echo", value);
      String text =
          new ServiceConfWriter()
              .comment(value)
              .set("type", "run")
              .command(command)
              .section("environment", Map.of("V", value))
              .text();
      assertThat(good(text).type()).isEqualTo(new ServiceType.Run(command));
      assertThat(good(text).environment()).isEqualTo(Map.of("V", value));
    }
  }

  @Test
  void anotherProgramsFileIsIgnoredWithAWarning() throws IOException {
    for (String text :
        List.of(
            "# settings\nPORT=80\n",
            "[main]\nuser = bob\ntype = simple\n",
            "user www-data;\nworker_processes 4;\nevents { }\n",
            "{\"user\": \"bob\"}")) {
      Files.writeString(folder.resolve("service.conf"), text);
      ServiceConf conf = ServiceConf.read(folder);
      assertThat(conf.applies()).as(text).isFalse();
      assertThat(conf.options()).isEqualTo(ServiceOptions.DEFAULT);
      assertThat(conf.errors()).isEmpty();
      assertThat(conf.warnings()).singleElement().asString().contains("service.conf:1:1: ignored");
    }
  }

  @Test
  void aReplicatedServiceIsNeverTakenForAnotherProgramsFile() throws IOException {
    Files.writeString(folder.resolve("service.conf"), "replicated true\nfoo 1\nbar 2\n");
    assertThat(ServiceConf.read(folder).errors()).hasSize(2);
  }

  @Test
  void aFileThatIsOneCommentBecauseOfItsLineEndsIsReported() throws IOException {
    Files.writeString(folder.resolve("service.conf"), "; address\rtype vip\raddress 192.0.2.1\r");
    assertThat(ServiceConf.read(folder).warnings())
        .singleElement()
        .asString()
        .contains("carriage return");
  }

  private static ServiceOptions good(String text) {
    assertThat(errors(text)).isEmpty();
    return ServiceConf.parse("f", text).options();
  }

  private static List<String> errors(String text) {
    return ServiceConf.parse("f", text).errors().stream().map(Mistake::toString).toList();
  }

  private static void assertError(String text, String part) {
    assertThat(errors(text)).as(text).singleElement().asString().contains(part);
  }
}
