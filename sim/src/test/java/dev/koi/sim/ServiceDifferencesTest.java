package dev.koi.sim;

import static dev.koi.sim.GroupCluster.section;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.ServiceDigest;
import dev.koi.core.name.GroupName;
import dev.koi.node.port.Event;
import dev.koi.services.FolderScan;
import dev.koi.services.ServiceDigester;
import dev.koi.services.TemplateStamp;
import dev.koi.wire.api.Verdict;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole daemons compare the digests of real service folders. */
class ServiceDifferencesTest {

  private static final GroupName WEB = new GroupName("web");
  private static final String VIP = "80-vip/service.conf";
  private static final String DB = "db/service.conf";
  private static final String OLD_ADDRESS = "type vip\naddress 10.1.0.9/24\n";
  private static final String NEW_ADDRESS = "type vip\naddress 10.1.0.10/24\n";

  @TempDir Path folder;
  private GroupCluster cluster = new GroupCluster(section("web", "prefer \"a, c, b\""));

  @Test
  void aForgottenNodeIsNamedAndChosenLast() throws IOException {
    cluster.move("web", "a");
    give("a", VIP, NEW_ADDRESS);
    give("b", VIP, NEW_ADDRESS);
    give("c", VIP, OLD_ADDRESS);

    assertStatus(Verdict.DEGRADED, "c: web: vip/service.conf on c differs from a: address");

    cluster.node("a").killDaemon();
    cluster.settle();
    assertThat(cluster.masters("web")).contains("b").doesNotContain("c");
  }

  @Test
  void theMasterIsNamedIfMostNodesHaveAnotherValue() throws IOException {
    cluster.move("web", "a");
    give("a", VIP, OLD_ADDRESS);
    give("b", VIP, NEW_ADDRESS);
    give("c", "70-vip/service.conf", NEW_ADDRESS);

    assertStatus(
        Verdict.DEGRADED,
        "a: web: vip/service.conf on a differs from b: address",
        "c: web: vip on c differs from a: the priority before its name");
    assertThat(cluster.masters("web")).containsExactly("a");
  }

  @Test
  void everyScriptAndHelperFileCountsButNoDataOrBackup() throws IOException {
    cluster.move("web", "a");
    for (String node : List.of("a", "b", "c")) {
      String text = node.equals("c") ? "old" : "new";
      give(
          node,
          DB,
          "type script\nenvironment { PASSWORD hunter-" + text + " }\n",
          "db/follow",
          "#!/bin/sh\n: " + text,
          "db/lib.sh",
          text,
          "db/server.pid",
          node,
          "db/follow.1.bak",
          "#!/bin/sh\n: " + node);
    }

    assertStatus(
        Verdict.DEGRADED,
        "c: web: db/service.conf on c differs from a: environment.PASSWORD",
        "c: web: db/follow, db/lib.sh on c differ from a");
    assertThat(cluster.status().toString()).doesNotContain("hunter");
  }

  @Test
  void whatDescribesTheMachineMayDiffer() throws IOException {
    String db = "type script\nenvironment { NODE_ID %s\nPGDATA %s\nLISTEN %s }\nstop_timeout %s\n";
    String worker = "worker/service.conf";
    String run = "type run\ncommand \"%s/worker --queue big\"\n";
    give(
        "a",
        VIP,
        "type vip\naddress 2001:db8::10/64\ninterface eth0\n",
        DB,
        db.formatted(1, "/srv/db", "*", "60s"),
        worker,
        run.formatted("/usr/bin"));
    give(
        "b",
        VIP,
        "; the address\n\n  address   2001:DB8:0::10\ntype vip\nrole master\n",
        DB,
        db.formatted(2, "/srv/db", "*", "60s"),
        worker,
        run.formatted("/usr/bin"));
    give(
        "c",
        VIP,
        "type vip\naddress 2001:db8::10/64\ninterface ens3\n",
        DB,
        db.formatted(3, "/data", "10.1.0.3", "1m"),
        worker,
        run.formatted("/opt/bin"));

    assertStatus(Verdict.OK);
  }

  @Test
  void theAdviceForAnIntendedDifferenceWorks() throws IOException {
    give("a", VIP, NEW_ADDRESS);
    give("b", VIP, NEW_ADDRESS);
    give("c", VIP, OLD_ADDRESS);
    cluster.settle();
    assertThat(cluster.status().problems().getFirst().next())
        .contains("add the line \"vip/address\" to .node-specific");

    give("c", VIP, OLD_ADDRESS, ".node-specific", "vip/address\n");
    assertStatus(Verdict.OK);

    give("c", VIP, OLD_ADDRESS, ".node-specific", "vip\n");
    assertStatus(Verdict.OK);
  }

  @Test
  void anUpgradeKeepsTheVerdictAndNamesEditedScripts() throws IOException {
    cluster.move("web", "a");
    tell("a", List.of()); // as a daemon of the level 2 release
    give("b", "db/.template", stamp("new"), "db/follow", "new");
    give("c", "db/.template", stamp("old"), "db/follow", "old");
    assertStatus(
        Verdict.OK, "c: web: The scripts of db come from another release of koi than those on b");

    String edited = "c: web: db/follow is edited, so upgrades do not refresh the scripts of db";
    give("a", "db/.template", stamp("new"), "db/follow", "new");
    give("c", "db/.template", stamp("old"), "db/follow", "mine");
    assertStatus(Verdict.OK, edited);

    give("c", "db/.template", stamp("new"), "db/follow", "mine");
    assertStatus(Verdict.DEGRADED, "c: web: db/follow on c differs from a", edited);
  }

  @Test
  void aCopyWithoutTheTemplatesStampDiffers() throws IOException {
    give("a", "db/.template", stamp("new"), "db/follow", "new");
    give("b", "db/.template", stamp("new"), "db/follow", "new");
    give("c", "db/follow", "#!/bin/sh");
    assertStatus(Verdict.DEGRADED, "c: web: db/.template on c differs from a");

    give("c", "db/follow", "#!/bin/sh", ".node-specific", "db/.template");
    assertStatus(Verdict.OK);
  }

  @Test
  void aRunnerThatLacksAServiceDegradesUnlessItCannotBecomeMaster() throws IOException {
    cluster.move("web", "a");
    cluster.node("c").tell(new Event.Found(WEB, List.of(), List.of(), List.of()));
    assertStatus(
        Verdict.DEGRADED,
        "c: it lacks s, which others have in web: they are chosen first as master");
    assertThat(cluster.move("web", "c")).contains("It lacks s, which other nodes have");

    cluster = new GroupCluster(section("web", "runners \"a, b\""));
    give("a", VIP, NEW_ADDRESS);
    give("b", VIP, NEW_ADDRESS);
    give("c", VIP, OLD_ADDRESS);
    assertStatus(Verdict.OK);
    cluster.node("c").tell(new Event.Found(WEB, List.of(), List.of(), List.of()));
    assertStatus(Verdict.OK);
  }

  @Test
  void tooManySettingsForAReportAreComparedAsAWhole() throws IOException {
    cluster.move("web", "a");
    String many =
        IntStream.range(0, 150)
            .mapToObj(i -> "A_RATHER_LONG_NAME_OF_A_VARIABLE_" + i + " 1\n")
            .collect(Collectors.joining("", "type script\nenvironment {\n", "}\n"));
    give("a", DB, many);
    give("b", DB, many);
    give("c", DB, "type script\n");

    assertStatus(Verdict.DEGRADED, "c: web: db/service.conf on c differs from a");
  }

  private static String stamp(String follow) {
    String hash = TemplateStamp.hash(follow.getBytes(StandardCharsets.UTF_8));
    return new TemplateStamp("postgresql", Map.of("follow", hash)).text();
  }

  /** Makes the node report a folder with these pairs of path and content. */
  private void give(String node, String... files) throws IOException {
    Path services = Files.createTempDirectory(folder, node);
    for (int i = 0; i < files.length; i += 2) {
      Path file = services.resolve(files[i]);
      Files.createDirectories(file.getParent());
      Files.writeString(file, files[i + 1]);
      if (files[i + 1].startsWith("#!")) {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
      }
    }
    FolderScan scan = FolderScan.of(services);
    List<String> complaints = new ArrayList<>();
    List<ServiceDigest> digests = ServiceDigester.of(services, scan, complaints);
    assertThat(scan.services())
        .allSatisfy(service -> assertThat(service.conf().errors()).isEmpty());
    assertThat(complaints).isEmpty();
    tell(node, digests);
  }

  private void tell(String name, List<ServiceDigest> digests) {
    SimNode node = cluster.node(name);
    var running = node.scripts().specs(WEB, "/etc/koi/groups/web");
    node.tell(new Event.Found(WEB, running, List.of(), List.of(), digests));
  }

  private void assertStatus(Verdict verdict, String... problems) {
    cluster.settle();
    assertThat(cluster.problems())
        .filteredOn(line -> !line.contains("unguarded"))
        .containsExactly(problems);
    assertThat(cluster.status().verdict()).isEqualTo(verdict);
  }
}
