package dev.koi.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Action;
import dev.koi.services.ServiceChecks;
import dev.koi.services.ServiceConf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigCheckServicesTest {

  private static final String AGENT =
      """
      #!/bin/sh
      # crm_mon in a comment is no call
      echo '<?xml version="1.0"?><!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd"><resource-agent><parameters>
      <parameter name="device" required="1"><content type="string" default=""/></parameter>
      <parameter name="mode" required="1"><content type="string" default="rw"/></parameter>
      </parameters><actions><action name="stop" timeout="2m"/><action name="start" timeout="soon"/>
      <action name="monitor" timeout="90"/><action name="monitor" timeout="20s"/></actions></resource-agent>'
      """;

  private static final String QUORUM = "cluster { quorum 2 }\n";

  @TempDir Path folder;

  @Test
  void whatThisMachineLacksIsAnErrorAtItsLine() throws IOException {
    write("flat/a/service.conf", "type run\ncommand /no/such/program\nuser no-such-user\n");
    write("flat/b/service.conf", "type run\ncommand \"no-such-program -x\"\n");
    write("flat/c/service.conf", "type vip\naddress 192.0.2.300\n");
    write("flat/d/service.conf", "type run\ncommand \"sleep 1\"\nuser root\n");
    Run run = check("");
    assertThat(run.code()).isEqualTo(1);
    assertThat(run.out())
        .contains("a/service.conf:2:1: error: command: /no/such/program is not installed")
        .contains("a/service.conf:3:1: error: user: there is no user no-such-user")
        .contains("b/service.conf:2:1: error: command: no-such-program is not installed")
        .contains("c/service.conf:2:9: error: address: expected an IPv4 or IPv6 address")
        .contains("4 errors in service.conf: this node is no candidate")
        .doesNotContain("no node starts");
  }

  @Test
  void onlyAVirtualIpFitsProfileInstant() throws IOException {
    write("flat/a/service.conf", "type run\ncommand \"sleep 1\"\n");
    write("flat/b/service.conf", "type vip\naddress 2001:db8::1\n");
    assertThat(check("time { profile instant }\n").out())
        .contains("flat/a:1:1: warning: the lease of default is meant for virtual IPs")
        .doesNotContain("flat/b:1:1: warning");
  }

  @Test
  void anAgentIsCheckedAgainstItsMetaData() throws IOException {
    write("ocf/resource.d/test/Disk", AGENT);
    write("ocf/resource.d/test/Scored", "#!/bin/sh\ncrm_master -v 5\n");
    String head = "type ocf\nenvironment { OCF_ROOT \"" + folder + "/ocf\" }\nagent test:";
    write("flat/a/service.conf", head + "Disk\nparams { devcie /dev/x }\n");
    write("flat/b/service.conf", head + "disk\n");
    write("flat/c/service.conf", head + "Scored\n");
    write("flat/d/service.conf", head + "Disk\nparams { device /dev/x }\n");
    assertThat(check("").out())
        .contains(
            "a/service.conf:4:1: error: params: test:Disk has no parameter 'devcie'; did you mean"
                + " 'device'?")
        .contains("test:Disk needs the parameter 'device'")
        .contains("test:disk is not installed", "did you mean 'Disk'?")
        .contains("test:Scored is refused: it calls crm_master")
        .contains("4 errors in service.conf");
  }

  @Test
  void servicesAreComparedWithEachOtherAndWithKoiConf() throws IOException {
    write("flat/a/service.conf", "replicated true\n");
    write("flat/b/service.conf", "replicated true\n");
    write("flat/c/service.conf", "type vip\naddress 2001:db8::1\n");
    write("web/d/service.conf", "type vip\naddress 2001:DB8:0::1/64\n");
    write("flat/e/service.conf", "type vip\naddress 192.0.2.1\n");
    write("flat/f/service.conf", "type vip\naddress 192.0.2.9\n");
    write("flat/g/service.conf", "role standby\n");
    assertThat(check("group web { folder DIR/web leftovers 192.0.2.9 }\n").out())
        .contains("a group has at most one replicated service", "replication needs the store")
        .contains("d/service.conf:2:1: error: address: " + folder + "/flat/c has it too")
        .contains("e/service.conf:2:1: error: address: it is a node's own address")
        .contains("f/service.conf:2:1: error: address: it is a leftover of group web")
        .contains("g/service.conf:1:1: error: role: role standby needs a stop script");
  }

  @Test
  void mountsOfDifferentGroupsMustNotBeNested() throws IOException {
    write("flat/a/service.conf", "leftover /srv\n");
    write("flat/b/service.conf", "leftover /srv/own\n");
    write("web/c/service.conf", "leftover /srv2\n");
    assertThat(check("group web { folder DIR/web }\n").out()).doesNotContain("lies below");
    assertThat(check("group web { folder DIR/web leftovers /srv/web }\n").out())
        .contains("/srv/web of group web lies below /srv of group default");
    write("web/c/service.conf", "leftover /srv/db\n");
    Run run = check("group web { folder DIR/web }\n");
    assertThat(run.code()).isEqualTo(1);
    assertThat(run.out())
        .contains("/srv/db of group web lies below /srv of group default")
        .doesNotContain("no candidate", "no node starts");
  }

  @Test
  void theTimeoutsOfAnAgentAreRead() throws IOException {
    write("ocf/resource.d/test/Disk", AGENT);
    ServiceConf conf = ServiceConf.parse("c", disk());
    assertThat(new ServiceChecks(null).installed(conf, folder).timeouts())
        .containsEntry(Action.STOP, Duration.ofMinutes(2))
        .containsEntry(Action.STATUS, Duration.ofSeconds(90));
  }

  @Test
  void whatACutCannotEndWithdrawsThePromise() throws IOException {
    write("ocf/resource.d/test/Disk", AGENT);
    write("flat/a/service.conf", disk() + "leftover 10.0.0.9\n");
    write("flat/b/service.conf", "type run\ncommand \"sleep 1\"\n");
    assertThat(check(QUORUM).out()).contains("never two masters");
    assertThat(check(QUORUM + "node { guard off }\n").out()).doesNotContain("never two masters");

    write("flat/a/service.conf", disk());
    write("flat/c/service.conf", "leftover /srv/data\n");
    assertThat(check(QUORUM + "group default { leftovers srv.mount }\n").out())
        .doesNotContain("never two masters")
        .contains("one lease at a time", "with group default: stopping srv.mount")
        .contains("two masters are possible with service a of default: only the agent test:Disk")
        .contains("service c of default: unmounting /srv/data", "class watchdog or fence");
    assertThat(check(QUORUM + "node { last_resort reboot }\n").out()).contains("never two masters");

    write("flat/b/service.conf", "type run\ncommand \"env docker run app\"\n");
    assertThat(check(QUORUM + "node { last_resort reboot }\n").out())
        .doesNotContain("never two masters")
        .contains("does not end the container");
  }

  @Test
  void aSharedDiskIsNamedUntilTheClassProtectsIt() throws IOException {
    templated("15-volumes", "lvm", "leftover /dev/data environment { VOLUME_GROUP data }");
    mount("20-volume", "/dev/data/files", "defaults");
    mount("20-tag", "UUID=1234", "defaults");
    mount("20-mirror", "/dev/drbd0", "defaults");
    mount("20-remote", "server:/export", "defaults");
    mount("20-folder", "/dev/shm/a", "ro,bind");
    write("ocf/resource.d/heartbeat/Filesystem", AGENT);
    write(
        "flat/agent/service.conf",
        disk().replace("test:Disk", "heartbeat:Filesystem").replace("device x", "device /dev/sdx"));

    for (String settings : List.of("", "node { last_resort reboot }\n")) {
      String out = check(QUORUM + settings).out();
      assertThat(out.lines().filter(line -> line.contains("class graceful cannot protect")))
          .satisfiesExactly(
              line -> assertThat(line).contains("service volumes", "the volume group data;"),
              line -> assertThat(line).contains("service tag", "UUID=1234;"),
              line -> assertThat(line).contains("service agent", "/dev/sdx;"));
      assertThat(out)
          .contains("`group default { class watchdog }`")
          .doesNotContain("never two masters", "class fence with");
    }
    assertThat(check(QUORUM + "group default { class watchdog }\n").out())
        .contains("never two masters")
        .doesNotContain("cannot protect");
  }

  private void mount(String service, String device, String options) throws IOException {
    String conf =
        "leftover /srv/%s environment { FS_DEVICE \"%s\" FS_OPTIONS \"%s\" }"
            .formatted(service, device, options);
    templated(service, "filesystem", conf);
  }

  private void templated(String service, String template, String conf) throws IOException {
    write("flat/" + service + "/service.conf", "type script " + conf + "\n");
    write("flat/" + service + "/.template", "template " + template + " { }\n");
  }

  @Test
  void aStorageFenceAgentFailsTheCheck() throws IOException {
    write("flat/a/service.conf", "type run\ncommand \"sleep 1\"\n");
    Run run = check("fence { node a { agent fence_mpath } }\n");
    assertThat(run.code()).isEqualTo(1);
    assertThat(run.out()).contains("error: fence.node.a: fence_mpath", "a node still starts");
  }

  private String disk() {
    return "type ocf\nenvironment { OCF_ROOT \"%s/ocf\" }\nagent test:Disk\nparams { device x }\n"
        .formatted(folder);
  }

  @Test
  void anotherProgramsFileIsOnlyAWarning() throws IOException {
    write("flat/a/service.conf", "PORT=80\n");
    write("flat/a/start", "#!/bin/sh\n");
    Run run = check("");
    assertThat(run.code()).isZero();
    assertThat(run.out()).contains("a/service.conf:1:1: warning: ignored");
  }

  @Test
  void whatKoiWouldIgnoreByMistakeIsAnError() throws IOException {
    write("flat/a/service.conf", "type=run\ncommand=/bin/sleep 1000\n");
    write("flat/b/promte", "#!/bin/sh\n");
    write("flat/c/service.conf", "type run\ncommand /bin/true\nstop_timeout 30\n");
    Files.createDirectories(folder.resolve("flat/empty"));
    Run run = check("grup db { }\ngroup web { folder DIR/flot }\n");
    assertThat(run.code()).isEqualTo(1);
    assertThat(run.out())
        .contains("a/service.conf:1:1: error: it does not look like", "write 'type VALUE'")
        .contains("b/promte:1:1: error: never run; did you mean promote?")
        .contains("c/service.conf:3:14: error: stop_timeout: 30 without a unit")
        .contains("koi.conf:4:1: error: unknown section 'grup'")
        .contains("koi.conf:5:20: error: group.web.folder: ", "/flat?")
        .contains("\n5 errors")
        .doesNotContain("no node starts", "flat/empty", "ignored");
  }

  private void write(String name, String text) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private Run check(String groups) throws IOException {
    String head =
        """
        node { name a runner true }
        cluster { password long-enough-secret transport 192.0.2.1 }
        service { folder DIR/flat }
        """;
    write("koi.conf", (head + groups).replace("DIR", folder.toString()));
    return Run.koi("config", "check", "-f", folder.resolve("koi.conf").toString());
  }
}
