package dev.koi.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;

import dev.koi.config.join.JoinToken;
import dev.koi.config.keys.KeyFile;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.JsonObjects;
import dev.koi.wire.api.Response;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code --if-missing} of init and join, and the fields of their JSON. */
class RepeatedSetupTest {

  private static final String INIT = "init --name a --address 127.0.0.1";

  @TempDir private Path folder;

  @Test
  void initAddsFieldsBehindThoseOfAResponse() throws Exception {
    Run run = koi(INIT + " -o json");
    Map<String, Object> json = json(run);
    String released = ApiJson.write(Response.done((String) json.get("message")));
    assertThat(run.out()).startsWith(released.substring(0, released.length() - 1) + ",");
    assertThat(json).containsEntry("changed", true);
    assertThat(json.get("tokens"))
        .asInstanceOf(LIST)
        .hasSize(2)
        .doesNotHaveDuplicates()
        .allMatch(token -> run.out().contains("koi join " + token + "\\n"));
  }

  @Test
  void aRepeatedInitChangesNoFileAndStillGivesTokens() throws Exception {
    assertThat(json(koi(INIT + " --if-missing -o json"))).containsEntry("changed", true);
    Files.writeString(
        folder.resolve("koi.conf.peers"), "elector a\nelector b\naddress 127.0.0.2\n");
    Map<Path, String> before = files();
    Map<String, Object> again = json(koi(INIT + " --if-missing -o json"));
    assertThat(again).containsEntry("changed", false);
    assertThat(again.get("tokens")).asInstanceOf(LIST).hasSize(2);
    assertThat(koi("init --name a --if-missing").out())
        .contains("nothing changed")
        .doesNotContain("koi1-");
    assertThat(koi(INIT).code()).isEqualTo(1);
    assertThat(files()).isEqualTo(before);
  }

  @Test
  void theZoneIsWrittenAndComparedOnlyIfItIsGiven() throws Exception {
    for (String command : List.of(INIT, "join koi1-x")) {
      Run refused = koi(command + " --zone a/b");
      assertThat(refused.code()).isEqualTo(2);
      assertThat(refused.err()).contains("--zone has 1 to 64 letters");
    }
    assertThat(files()).isEmpty();
    koi(INIT + " --zone east");
    Path file = folder.resolve("koi.conf");
    assertThat(file).content().contains("zone east");
    assertThat(koi(INIT + " --if-missing").code()).isZero();
    assertThat(koi(INIT + " --if-missing --zone east").code()).isZero();
    assertRefused(koi(INIT + " --if-missing --zone west"), "node.zone is east, not west");

    Files.writeString(file, "node {\n  zone \"room 1\"\n}\n");
    Run check = Run.koi("config", "check", "-f", file.toString());
    assertThat(check.code()).isNotZero();
    assertThat(check.out() + check.err()).contains("koi.conf:2:", "a zone's name", "room 1");
  }

  @Test
  void aDistantNodeMustBeElectorAndRunner() throws Exception {
    assertThat(koi("join koi1-x --distant --witness").err())
        .contains("--distant without --witness");
    koi(INIT);
    Path file = folder.resolve("koi.conf");
    String ordinary = Files.readString(file);
    String path = file.toString();
    Files.writeString(file, ordinary.replace("node {", "node {\n  distant true"));
    assertThat(Run.koi("config", "check", "-f", path).err()).doesNotContain("node.distant");
    Files.writeString(file, Files.readString(file).replace("runner true", "runner false"));
    Run check = Run.koi("config", "check", "-f", path);
    assertThat(check.code()).isNotZero();
    assertThat(check.out() + check.err())
        .contains("koi.conf:", "node.distant needs `elector true`");
  }

  @Test
  void initNamesEachDifference() throws Exception {
    koi(INIT);
    Map<Path, String> before = files();
    Map.of(
            "--name b", "node.name is a, not b",
            "--port 5000", "node.port is 42012, not 5000",
            "--no-runner", "node.runner is true, not false",
            "--cluster-id 7", "cluster.id is 13, not 7",
            "--profile fast", "time.profile is normal, not fast",
            "--last-resort reboot", "node.last_resort is none, not reboot",
            "--address 127.0.0.2", "cluster.transport is 127.0.0.1:42012, not 127.0.0.2:42012",
            "--address a=127.0.0.1,b=127.0.0.2", "cluster.electors is a, not a, b",
            "--no-store", "store.backend is raft, not none",
            "--keyfile /other.key", "koi.key, not /other.key")
        .forEach((options, cause) -> assertRefused(koi(INIT + " --if-missing " + options), cause));
    assertThat(files()).isEqualTo(before);
  }

  @Test
  void passwordsAreComparedAndNotShown() {
    koi(INIT + " --password first-long-password");
    assertThat(koi(INIT + " --if-missing --password first-long-password").code()).isZero();
    Run run = koi(INIT + " --if-missing --password other-long-password");
    assertRefused(run, "cluster.password differs");
    assertThat(run.err()).doesNotContain("long-password");
  }

  @Test
  void etcdSettingsAreCompared() {
    String init = INIT + " --if-missing --etcd http://127.0.0.1:2379";
    koi(init);
    assertThat(koi(init).out()).contains("nothing changed");
    assertRefused(koi(init + " --etcd-prefix /other/"), "store.prefix is /koi/, not /other/");
    assertRefused(koi(init + "0"), "store.endpoints is");
  }

  @Test
  void aLostKeyOrABrokenFileIsAnErrorAndIsNotReplaced() throws Exception {
    koi(INIT);
    Files.delete(folder.resolve("koi.key"));
    assertRefused(koi(INIT + " --if-missing"), "koi.key");
    assertThat(folder.resolve("koi.key")).doesNotExist();
    Files.writeString(folder.resolve("koi.conf"), "node {\n");
    assertRefused(koi(INIT + " --if-missing"), "koi.conf:");
  }

  @Test
  void onLoopbackOnlyTheMissingNodesAreWritten() throws Exception {
    String init = "init --loopback 3 --if-missing -o json";
    assertThat(json(koi(init))).containsEntry("changed", true).containsEntry("tokens", List.of());
    Map<Path, String> before = files();
    assertThat(json(koi(init))).containsEntry("changed", false);
    Files.delete(folder.resolve("a/koi.conf"));
    assertRefused(koi("init --loopback 2 --if-missing"), "cluster.electors is a, b, c, not a, b");
    assertThat(json(koi(init))).containsEntry("changed", true);
    assertThat(files()).isEqualTo(before);
  }

  @Test
  void joinAcceptsAMemberAlsoWithAnExpiredToken() throws Exception {
    koi(INIT);
    Map<Path, String> before = files();
    Map<String, Object> issued =
        json(Run.koi("join-token", "-o", "json", "-f", folder + "/koi.conf"));
    assertThat(issued.get("token")).isEqualTo(issued.get("message"));
    JoinToken fresh = JoinToken.parse((String) issued.get("token"));
    JoinToken expired =
        JoinToken.issue(
            KeyFile.read(folder.resolve("koi.key")).ring(), 1, Instant.EPOCH, fresh.nodes());
    for (JoinToken token : List.of(fresh, expired)) {
      String join = "join " + token.text() + " --name a";
      assertThat(json(koi(join + " --if-missing -o json"))).containsEntry("changed", false);
      assertRefused(koi(join), "exists already");
    }
    assertThat(files()).isEqualTo(before);
  }

  @Test
  void joinNamesEachDifference(@TempDir Path other) throws Exception {
    String join = "join --if-missing --name a " + firstToken(koi(INIT + " -o json"));
    Map.of(
            "--name b", "node.name is a, not b",
            "--witness", "node.runner is true, not false",
            "--no-elector", "node.elector is true, not false",
            "--address 127.0.0.2", "cluster.transport lacks 127.0.0.2:42012",
            "--port 5000", "node.port is 42012, not 5000")
        .forEach((options, cause) -> assertRefused(koi(join + " " + options), cause));
    assertThat(koi(join + " --address 127.0.0.1").code()).isZero();
    String foreign = firstToken(Run.koi((INIT + " -o json --folder " + other).split(" ")));
    assertRefused(koi("join --if-missing --name a " + foreign), "another cluster");
  }

  @Test
  void forceContradictsIfMissing() {
    for (String command : List.of(INIT, "join TOKEN")) {
      Run run = koi(command + " --force --if-missing");
      assertThat(run.code()).isEqualTo(2);
      assertThat(run.err()).contains("--force or --if-missing, not both");
    }
  }

  private Run koi(String line) {
    return Run.koi((line + " --folder " + folder).split(" "));
  }

  private static void assertRefused(Run run, String cause) {
    assertThat(run.err()).contains(cause);
    assertThat(run.code()).isEqualTo(1);
  }

  private static Map<String, Object> json(Run run) throws Exception {
    assertThat(run.code()).as(run.out() + run.err()).isZero();
    return JsonObjects.read(run.out().strip());
  }

  private static String firstToken(Run run) throws Exception {
    return (String) ((List<?>) json(run).get("tokens")).getFirst();
  }

  private Map<Path, String> files() throws Exception {
    Map<Path, String> texts = new TreeMap<>();
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        texts.put(file, Files.readString(file));
      }
    }
    return texts;
  }
}
