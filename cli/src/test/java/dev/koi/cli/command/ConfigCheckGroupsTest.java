package dev.koi.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigCheckGroupsTest {

  @TempDir Path folder;

  @Test
  void eachGroupIsSaidToBeSuspendedOrDemoted() throws IOException {
    String run = "type run\ncommand /bin/true\n";
    String groups =
        group("frozen", "", run + "suspend true")
            + group("off", "", run + "suspend false")
            + group("plain", "", run)
            + group("shared", "", run + "role any")
            + group("jobs", "", "type systemd\nunit app.service")
            + group("unit", "", "type systemd\nunit shop.service\nsuspend true")
            + group("db", "", "replicated true")
            + group("left", "leftovers 10.0.0.9", run + "suspend true");
    Files.writeString(folder.resolve("db/s/.template"), "template postgresql { }");
    for (String script :
        List.of("start", "stop", "status", "promote", "demote", "position", "follow")) {
      Files.createSymbolicLink(folder.resolve("db/s/" + script), Path.of("/bin/true"));
    }
    assertThat(check(groups + "cluster { electors a transport 10.0.0.1 }\n").out())
        .contains(
            "db: suspended (s is frozen if koi has started it)",
            "frozen: suspended (s is frozen)",
            "jobs, plain: demoted, because s lacks `suspend true`",
            "unit: suspended (s is frozen unless its status has a notice)",
            "off: demoted, because s has `suspend false`",
            "shared: suspended (s keeps running)",
            "left: demoted, because the group has leftovers");
    assertThat(check(groups).out())
        .contains(
            "frozen, jobs, left, off, plain, shared, unit: demoted, because a suspension needs");
  }

  @Test
  void eachGroupsFolderIsInspectedAndTheFlatOneIsNotMissed() throws IOException {
    Files.createDirectories(folder.resolve("empty"));
    Files.writeString(folder.resolve("nfs"), "#!/bin/sh\n");
    Run run =
        check(
            """
            group web { folder DIR/empty }
            group nfs { type package }
            group far { folder DIR/none runners b }
            """);
    assertThat(run.code()).isZero();
    assertThat(run.out())
        .contains("koi.conf:5:1: warning: group.web.folder: " + folder + "/empty has no services")
        .contains("koi.conf:6:1: warning: group.nfs.folder: " + folder + "/nfs cannot be run")
        .doesNotContain("group.far.folder", "service.folder");
  }

  @Test
  void aFaultyGroupIsAnErrorThatDoesNotKeepANodeFromStarting() throws IOException {
    Run run = check("group one { leftovers 10.0.0.9 }\ngroup two { leftovers 10.0.0.9 }\n");
    assertThat(run.code()).isEqualTo(1);
    assertThat(run.out())
        .contains("koi.conf:6:23: error: address 10.0.0.9 is in two groups, one and two")
        .contains("leaves out the faulty groups");
  }

  @Test
  void theFlatFolderCountsAsAGroupIfItHasServices() throws IOException {
    StringBuilder groups = new StringBuilder();
    for (int i = 0; i < 16; i++) {
      groups.append("group g").append(i).append(" { }\n");
    }
    assertThat(check(groups.toString()).code()).isZero();
    Files.createDirectories(folder.resolve("flat/web"));
    assertThat(check(groups.toString()).out()).contains("the group default, which is one too many");
  }

  @Test
  void theQuorumIsThatOfTheElectorsThatHaveJoined() throws IOException {
    Files.writeString(folder.resolve("koi.conf.peers"), "elector a\nelector b\nelector c\n");
    assertThat(check("cluster { electors a transport 10.0.0.1 }\n").out())
        .contains("2 of the 3 electors decide");
  }

  private Run check(String groups) throws IOException {
    String head =
        """
        node { name a runner true }
        cluster { password long-enough-secret }
        service { folder DIR/flat }
        package { folder DIR }
        """;
    String text = (head + groups).replace("DIR", folder.toString());
    return Run.koi(
        "config", "check", "-f", Files.writeString(folder.resolve("koi.conf"), text).toString());
  }

  private String group(String name, String keys, String serviceConf) throws IOException {
    Path service = Files.createDirectories(folder.resolve(name + "/s"));
    Files.writeString(service.resolve("service.conf"), serviceConf + "\n");
    return "group %s { folder DIR/%s %s }\n".formatted(name, name, keys);
  }
}
