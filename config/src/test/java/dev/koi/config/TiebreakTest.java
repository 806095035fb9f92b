package dev.koi.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TiebreakTest {
  private static final String PAIR = "electors \"a, b\"\n";

  private static Loaded load(String tiebreak, String cluster, String more) {
    return Loader.parse(
        "koi.conf",
        """
        node { name a }
        cluster {
        tiebreak %s
        password long-enough-password
        transport "10.0.0.2, 10.0.0.3"
        %s }
        %s
        """
            .formatted(tiebreak, cluster, more));
  }

  private static void assertProblem(Loaded loaded, Severity severity, String text) {
    assertThat(loaded.problems())
        .anyMatch(p -> p.severity() == severity && p.line() == 3 && p.text().contains(text));
    assertThat(loaded.configuration() == null).isEqualTo(severity == Severity.ERROR);
  }

  private static String bounds(Loaded loaded) {
    return String.join("\n", Bounds.describe(Objects.requireNonNull(loaded.configuration())));
  }

  private static List<Changed> changes(Loaded from, Loaded to) {
    return Objects.requireNonNull(from.stated()).changesTo(Objects.requireNonNull(to.stated()));
  }

  @Test
  void aNodeThatHadAGatewayKeepsItsQuorumUnlessOneIsWritten(@TempDir Path folder)
      throws IOException {
    assertThat(quorum(folder, "")).isZero();
    GatewayMark.write(folder);
    assertThat(quorum(folder, "")).isEqualTo(2);
    assertThat(quorum(folder, "tiebreak none")).isEqualTo(2);
    assertThat(quorum(folder, "quorum 0")).isZero();
  }

  private static int quorum(Path folder, String line) throws IOException {
    String text =
        "node { state_dir \"%s\" }\ncluster {\npassword long-enough-password\n%s\n}\n"
            .formatted(folder, line);
    Path file = Files.writeString(folder.resolve("koi.conf"), text);
    return Objects.requireNonNull(Loader.load(List.of(file)).configuration()).cluster().quorum();
  }

  @Test
  void thePromiseReplacesTheChoices() {
    assertThat(bounds(load("none", PAIR, ""))).contains(TiebreakText.choices());
    Loaded manual = load("manual", PAIR, "");
    assertThat(manual.problems()).isEmpty();
    assertThat(bounds(manual))
        .contains("koi confirm-dead")
        .doesNotContain("tiebreak fence", "2 of the 2");
  }

  @Test
  void aPairIsNotPromisedTheTimesOfAMajority() {
    assertThat(bounds(load("manual", PAIR, "group g { }"))).doesNotContain("elsewhere within");
    assertThat(bounds(load("fence", PAIR, "")))
        .doesNotContain("elsewhere within", "unnoticed")
        .contains("starts the fence agent after 4092ms");
    assertThat(bounds(load("fence", PAIR, "fence { command /bin/true }")))
        .contains("starts the fence agent after 24046ms");
    assertThat(bounds(load("fence", PAIR, "group g { profile relaxed }")))
        .contains("each lease (up to 23470ms)");
  }

  @Test
  void manualAndFenceNeedTwoVotersOfTheEmbeddedStore() {
    assertProblem(load("manual", "", ""), Severity.ERROR, "needs a store");
    assertProblem(
        load("fence", PAIR, "store { backend etcd endpoints http://e }"),
        Severity.ERROR,
        "embedded store");
    assertProblem(load("manual", "electors \"a, b, c\"", ""), Severity.WARNING, "not in force");
  }

  @Test
  void fenceNeedsAnAgentThatSwitchesThePeerOff() {
    assertProblem(load("fence", PAIR, ""), Severity.WARNING, "no agent for b");
    assertProblem(
        load("fence", PAIR, "fence { node b { agent fence_scsi\ndevices /dev/shared } }"),
        Severity.ERROR,
        "leaves the machine running");
    assertProblem(load("fence", PAIR, "fence { command off }"), Severity.ERROR, "absolute path");
    assertThat(load("fence", PAIR, "fence { command /bin/off }").problems()).isEmpty();
  }

  @Test
  void theGatewayNeedsNoQuotesAndStatesItsWeakerPromise() {
    Loaded loaded = load("gateway 10.0.0.1", "", "");
    assertThat(loaded.problems()).isEmpty();
    assertThat(changes(loaded, load("\"gateway 10.0.0.1\"", "", ""))).isEmpty();
    assertThat(Objects.requireNonNull(loaded.configuration()).cluster().quorum()).isEqualTo(2);
    assertThat(bounds(loaded)).contains("Two masters are possible").doesNotContain("never two");
    Changed restart = new Changed("cluster.tiebreak", OnReload.RESTART);
    assertThat(changes(loaded, load("none", "", ""))).containsExactly(restart);
    assertThat(changes(load("none", "", ""), loaded)).containsExactly(restart);
  }

  @Test
  void theGatewayExcludesAStoreAndMounts() {
    assertProblem(load("gateway 10.0.0.1", PAIR, ""), Severity.ERROR, "remove cluster.electors");
    assertProblem(load("gateway 10.0.0.3", "", ""), Severity.ERROR, "name the router");
    for (String group : List.of("default", "files")) {
      assertProblem(
          load("gateway 10.0.0.1", "", "group " + group + " { leftovers /srv }"),
          Severity.ERROR,
          "the mount /srv");
    }
  }

  @Test
  void manualAndFenceChangeInPlace() {
    assertThat(changes(load("manual", PAIR, ""), load("fence", PAIR, "")))
        .containsExactly(new Changed("cluster.tiebreak", OnReload.IN_PLACE));
  }

  @Test
  void theGatewayIsTheIpv4AddressOfOneMachine() {
    for (String address :
        List.of("", "router", "fe80::1", "224.0.0.1", "127.0.0.1", "10.0.0.256", "10.0.0.1:53")) {
      assertProblem(load("gateway " + address, "", ""), Severity.ERROR, "IPv4 address of a router");
    }
  }
}
