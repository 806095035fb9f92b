package dev.koi.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Outage;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupSectionsTest {

  private static final String BULLY =
      "node { name a runner true }\ncluster { password long-enough-secret }\n";
  private static final String STORE =
      "node { name a runner true }\ncluster { password long-enough-secret electors \"a b c\""
          + " transport \"10.0.0.1 10.0.0.2 10.0.0.3\" }\n";

  @TempDir Path folder;

  @Test
  void readsEveryKeyAndFillsInDefaults() {
    Configuration configuration =
        valid(
            STORE
                + """
                time { lease_hard 3s }
                package { folder /opt/packages }
                group web {
                  folder /srv/web
                  runners "a, b"
                  prefer b
                  failback after 5m
                  profile relaxed
                  class crash-only
                  leftovers 10.0.0.9
                }
                group db { }
                group nfs { type package }
                group vm { type package profile fast }
                """);
    GroupConfig web = group(configuration, "web");
    assertThat(web.folder()).isEqualTo("/srv/web");
    assertThat(web.runners()).containsExactly(new NodeName("a"), new NodeName("b"));
    assertThat(web.prefer()).containsExactly(new NodeName("b"));
    assertThat(web.failback()).isEqualTo(Duration.ofMinutes(5));
    assertThat(web.lease().hard()).isEqualTo(Profile.RELAXED.lease().hard());
    assertThat(web.lease().kind()).isEqualTo(GroupClass.CRASH_ONLY);
    assertThat(web.spec().resources()).containsExactly("10.0.0.9");
    GroupConfig db = group(configuration, "db");
    assertThat(db.folder()).isEqualTo("/etc/koi/groups/db");
    assertThat(db.lease()).isEqualTo(configuration.time().lease());
    assertThat(db.failback()).isNull();
    GroupConfig nfs = group(configuration, "nfs");
    assertThat(nfs.type()).isEqualTo(GroupSpec.Type.PACKAGE);
    assertThat(nfs.folder()).isEqualTo("/opt/packages");
    assertThat(nfs.leaseFromScript()).isTrue();
    assertThat(group(configuration, "vm").leaseFromScript()).isFalse();
  }

  @Test
  void defaultIsDeclaredOnlyWithSettingsToReplicate() {
    assertThat(valid(STORE + "group default { class crash-only }").groups().sections()).isEmpty();
    Configuration own = valid(STORE + "group default { profile relaxed folder /srv/flat }");
    assertThat(group(own, "default").lease())
        .isEqualTo(own.time().lease())
        .isEqualTo(Profile.RELAXED.lease());
    assertThat(own.service().folder()).isEqualTo("/srv/flat");
  }

  @Test
  void relaxedRidesOutAStallOfThreeSecondsAndGivesDemoteTen() {
    Timing lease = Profile.RELAXED.lease();
    Duration stall = Duration.ofSeconds(3);
    Duration election = Profile.RELAXED.election().longest().plus(Outage.ROUND_TRIPS);
    assertThat(lease.soft()).isGreaterThan(stall.plus(lease.renew()).plus(election));
    assertThat(lease.budget().dividedBy(2)).isGreaterThan(stall);
    assertThat(lease.demoteBound()).isEqualTo(Duration.ofSeconds(10));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          leftovers 10.0.0.9 | leftovers 10.0.0.9  | address 10.0.0.9 is in two groups, one and two | false
          leftovers fd00::9  | leftovers FD00:0::09 | address FD00:0::09 is in two groups | false
          leftovers /srv/x   | leftovers /srv/x    | mount /srv/x is in two groups | false
          leftovers x.socket | leftovers x.socket  | unit x.socket is in two groups | false
          folder /srv/x      | folder /srv/./x/    | folder /srv/./x/ is in two groups | false
          prefer a           | folder /etc/koi/services | is in two groups, default and two | false
          prefer a           | runners ""          | group two has no eligible runner | false
          prefer a           | class fence         | group two: group.class fence cannot hold | false
          prefer a           | runners "a, d"      | names the unknown node d | true
          prefer a           | runners a prefer b  | names b, which is not among its runners | true
          """)
  void aBrokenRuleIsAnErrorExceptAtStart(String one, String two, String text, boolean runs)
      throws IOException {
    Path file = write(STORE + "group one { " + one + " }\ngroup two { " + two + " }\n");
    Loaded checked = Loader.load(List.of(file));
    assertThat(checked.configuration()).isNull();
    assertThat(errors(checked)).singleElement().asString().startsWith(file + ":4:").contains(text);
    Loaded started = Loader.loadAtStart(List.of(file), null);
    assertThat(started.problems()).anyMatch(p -> p.text().contains(text));
    assertThat(group(started.configuration(), "one")).isNotNull();
    assertThat(group(started.configuration(), "two") != null).isEqualTo(runs);
  }

  @Test
  void anElectorThatRunsNothingNeedsNoAddressesOfRunners() {
    Loaded loaded =
        Loader.parse("c", STORE.replace("runner true", "") + "group web { runners \"x, y\" }");
    assertThat(errors(loaded)).isEmpty();
  }

  @Test
  void aGroupWhoseOnlyNodeRunsNoServicesIsRefused() {
    Loaded loaded = Loader.parse("c", STORE.replace("runner true", "") + "group web { runners a }");
    assertThat(errors(loaded))
        .singleElement()
        .asString()
        .contains("only a, which has `runner false`");
  }

  @Test
  void aNodeIsUnknownOnlyIfTheFileNamesAllNodes() {
    String more = STORE.replace("10.0.0.3", "10.0.0.3 10.0.0.4");
    assertThat(group(valid(more + "group web { runners d }"), "web")).isNotNull();
  }

  @Test
  void reservedTypesAndRolesAreNotRun() {
    Loaded loaded = Loader.parse("c", STORE + "group a { type ocf }\ngroup b { role standby }");
    assertThat(loaded.configuration().groups().sections()).isEmpty();
    assertThat(loaded.problems())
        .extracting(Problem::text)
        .containsExactly(
            "group a is not run: this version does not support `type ocf`",
            "group b is not run: this version does not support `role standby`");
  }

  @Test
  void theNumberOfGroupsIsLimited() {
    assertThat(valid(STORE + groups(255, "")).groups().sections()).hasSize(255);
    assertThat(errors(Loader.parse("c", STORE + groups(300, ""))))
        .singleElement()
        .asString()
        .startsWith("c:258:1: error: group g255 is one too many: a node runs at most 255 groups");
    String spread =
        groups(200, "runners a") + groups(200, "runners b").replace("group g", "group h");
    assertThat(valid(STORE + spread).groups().sections()).hasSize(400);
    assertThat(valid(BULLY + groups(16, "")).groups().sections()).hasSize(16);
    assertThat(errors(Loader.parse("c", BULLY + groups(17, ""))))
        .singleElement()
        .asString()
        .contains("at most 16 groups");
  }

  @Test
  void theDeviceFollowsFromAnyGroupThatMayRunHere() {
    assertThat(valid(STORE + "group db { class watchdog }").node().guards().device()).isNotNull();
    assertThat(valid(STORE + "group db { class watchdog runners b }").node().guards().device())
        .isNull();
  }

  @Test
  void aReloadRestartsOnlyToOpenTheDevice() {
    Stated before = Loader.parse("c", STORE + "group a { }\ngroup b { }").stated();
    assertThat(before.changesTo(Loader.parse("c", STORE + "group a { class crash-only }").stated()))
        .containsExactly(
            new Changed("group a", OnReload.IN_PLACE), new Changed("group b", OnReload.IN_PLACE));
    assertThat(before.changesTo(Loader.parse("c", STORE + "group a { class watchdog }").stated()))
        .contains(new Changed("watchdog.device", OnReload.RESTART));
  }

  @Test
  void boundsOfManyGroupsAreShort() {
    int alone = Bounds.describe(valid(STORE)).size();
    List<String> lines =
        Bounds.describe(valid(STORE + groups(200, "") + "group slow { profile relaxed }"));
    assertThat(lines.size() - alone).isLessThan(20);
    assertThat(lines.getLast())
        .startsWith("group slow: class graceful")
        .contains("`demote` may take 10s");
    assertThat(String.join("\n", lines))
        .contains(" g0,", " g199,", "a first master within 26940ms");
  }

  @Test
  void keysAreListedAndSet() throws Exception {
    KeyBook book = KeyBook.read(List.of(write(STORE + "group web { profile watchdog }\n")));
    assertThat(book.row("group.web.class").value()).isEqualTo("watchdog");
    assertThat(book.row("group.web.folder").value()).isEqualTo("/etc/koi/groups/web");
    assertThat(book.row("package.folder").value()).isEqualTo("/etc/koi/packages");
    assertThat(book.set("group.web.prefer", "b").line()).isPositive();
    KeyBook bare =
        KeyBook.read(List.of(write(STORE + "group web { failback after 5m prefer a }\n")));
    assertThat(bare.set("group.web.failback", "never").text())
        .endsWith("group web { failback never prefer a }\n");
  }

  private Path write(String text) throws IOException {
    return Files.writeString(folder.resolve("koi.conf"), text);
  }

  private static String groups(int count, String keys) {
    return IntStream.range(0, count)
        .mapToObj(i -> "group g" + i + " { " + keys + " }\n")
        .collect(Collectors.joining());
  }

  private static Configuration valid(String text) {
    Loaded loaded = Loader.parse("c", text);
    assertThat(errors(loaded)).isEmpty();
    return loaded.configuration();
  }

  private static List<String> errors(Loaded loaded) {
    return loaded.problems().stream()
        .filter(problem -> problem.severity() == Severity.ERROR)
        .map(Problem::toString)
        .toList();
  }

  private static GroupConfig group(Configuration configuration, String name) {
    return configuration.groups().sections().get(new GroupName(name));
  }
}
