package dev.koi.config.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.NodeState;
import dev.koi.wire.api.DoctorReport;
import dev.koi.wire.api.NodeFacts;
import dev.koi.wire.api.NodeFacts.FailedDelivery;
import dev.koi.wire.api.NodeFacts.Item;
import dev.koi.wire.api.NodeFacts.Link;
import dev.koi.wire.api.NodeFacts.Measurement;
import dev.koi.wire.api.NodeFacts.Storage;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Nodes a and b are healthy; each test changes what c says. */
class DiagnosisTest {

  private final Map<String, String> silent = new TreeMap<>();
  private final Node a = new Node();
  private final Node b = new Node();
  private final Node c = new Node();
  private int level = 2;
  private List<StatusView.Node> nodes = List.of();

  private static final class Node {
    long offsetMicros;
    long gainedMicros;
    long roundTripMicros = 1000;
    long flushMicros = 500;
    long pathMicros = 200;
    List<Item> more = List.of();
    int loss;
    int supported = 2;
    boolean fullSize = true;
    String renew = "100ms";
    List<Item> scripts = List.of(new Item("web", "app/start", "11"));
    List<FailedDelivery> deliveries = List.of();
    @Nullable String watchdogFailure;

    List<Sample> samples(String name) {
      List<Link> paths =
          Stream.of("a", "b", "c")
              .filter(to -> !to.equals(name))
              .map(to ->
                  to.equals("a") ? new Link(to, "x", pathMicros, loss, 10, fullSize) : healthy(to))
              .toList();
      Measurement measured =
          new Measurement(
              0, new Storage("/s", flushMicros, 1L << 30, null), scripts, List.of(), deliveries);
      List<Item> settings = new ArrayList<>(more);
      settings.add(new Item("", "time.renew_interval", renew));
      List<Sample> samples = new ArrayList<>();
      for (int i = 0; i < 2; i++) {
        long at = i * 2_000_000L;
        NodeFacts facts =
            new NodeFacts(
                1,
                name,
                supported,
                at + offsetMicros,
                at + i * gainedMicros,
                null,
                watchdogFailure,
                settings,
                paths,
                measured,
                null);
        samples.add(new Sample(at - roundTripMicros / 2, at + roundTripMicros / 2, facts));
      }
      return samples;
    }

    private Link healthy(String to) {
      return new Link(to, "y", pathMicros, 0, 10, true);
    }
  }

  private List<String> findings() {
    return report().findings().stream()
        .map(f -> f.check() + " " + f.node() + " " + f.text())
        .toList();
  }

  private DoctorReport report() {
    Map<String, List<Sample>> samples =
        new TreeMap<>(Map.of("a", a.samples("a"), "b", b.samples("b"), "c", c.samples("c")));
    samples.keySet().removeAll(silent.keySet());
    StatusView status =
        new StatusView(
            1,
            13,
            "a",
            Verdict.OK,
            "a",
            1,
            new StatusView.Electors(3, 3),
            false,
            List.of(),
            List.of(),
            nodes,
            level,
            null,
            null);
    return Diagnosis.of(status, samples, silent);
  }

  private void assertOnly(String start) {
    assertThat(findings()).singleElement().asString().startsWith(start);
  }

  @Test
  void aHealthyClusterHasNoFindings() {
    assertThat(findings()).isEmpty();
  }

  @Test
  void aProfileThatIsTooShortForTheZones() {
    inZones(2, "150ms", "800ms", "300ms");
    assertThat(findings()).isEmpty();
    c.pathMicros = 30_000; // the other direction shows that the path is faster
    assertThat(findings()).isEmpty();
    inZones(100, "150ms", "800ms", "300ms");
    assertOnly("profile null Profile normal is too short for the round trip of 100.0 ms between a");
    assertThat(report().findings().getFirst().next()).contains("`profile relaxed`");
    inZones(100, "500ms", "6s", "1s");
    assertThat(findings()).isEmpty();
    inZones(200, "500ms", "6s", "1s");
    assertThat(report().findings().getFirst().next()).startsWith("no profile allows that");
  }

  @Test
  void aGroupWhoseOwnProfileIsTooShortForTheZones() {
    inZones(
        30,
        "500ms",
        "6s",
        "1s",
        new Item("web", "renew_interval", "100ms"),
        new Item("web", "lease_soft", "350ms"));
    assertOnly("profile null Profile fast of group web is too short");
    nodes = List.of();
    assertThat(findings()).isEmpty();
  }

  private void inZones(long millis, String renew, String soft, String election, Item... groups) {
    nodes = Stream.of("a", "b", "c").map(DiagnosisTest::inItsOwnZone).toList();
    for (Node node : List.of(a, b, c)) {
      node.pathMicros = millis * 1000;
      node.renew = renew;
      node.more = new ArrayList<>(List.of(groups));
      node.more.add(new Item("", "time.lease_soft", soft));
      node.more.add(new Item("", "time.election_timeout", election));
    }
  }

  private static StatusView.Node inItsOwnZone(String name) {
    return new StatusView.Node(
        name,
        name,
        true,
        true,
        NodeState.SLAVE,
        null,
        null,
        null,
        null,
        List.of(),
        List.of(),
        List.of(),
        false,
        null,
        name,
        false);
  }

  @Test
  void aNarrowPath() {
    c.fullSize = false;
    assertOnly("mtu c The path from c to a (x) drops datagrams of 1232 bytes");
  }

  @Test
  void aLossyPathAndADeadOne() {
    c.loss = 20;
    assertOnly("path c The path from c to a (x) lost 20 %");
    c.loss = 100;
    c.fullSize = false;
    assertOnly("path c The path from c to a (x) is down");
  }

  @Test
  void aReceiverThatFailsAndOneThatHasLostEvents() {
    c.deliveries =
        List.of(new FailedDelivery("notify.slack", "Slack on h", "HTTP status 404", true, 2));
    assertOnly("notify c Cannot notify Slack on h: HTTP status 404; dropped 2 events");
    c.deliveries = List.of(new FailedDelivery("notify.folder", "hook /h", "exit 1", false, 1));
    assertOnly("notify c Dropped 1 event for hook /h: exit 1");
  }

  @Test
  void aSlowDisk() {
    c.flushMicros = 80_000;
    assertOnly("disk c A flush in /s takes 80.0 ms");
  }

  @Test
  void aClockThatIsBehind() {
    c.offsetMicros = -2_000_000;
    assertOnly("clock c The clock of c is 2000.0 ms behind");
  }

  @Test
  void aClockThatRunsFast() {
    c.gainedMicros = 40_000;
    assertOnly("clock c The clock of c runs 2.0 % faster");
  }

  @Test
  void aSlowAnswerIsNotTakenForABadClock() {
    c.offsetMicros = 600_000;
    c.gainedMicros = 40_000;
    c.roundTripMicros = 400_000;
    assertThat(findings()).isEmpty();
  }

  @Test
  void aSettingThatDiffers() {
    c.renew = "150ms";
    assertOnly("settings null time.renew_interval differs: 100ms on a, b; 150ms on c");
  }

  @Test
  void settingsThatDifferBetweenReleasesMayBeDefaults() {
    c.renew = "150ms";
    c.supported = 3;
    assertThat(report().findings())
        .singleElement()
        .matches(finding -> finding.next().startsWith("finish the upgrade first"));
  }

  @Test
  void scriptsAreComparedAmongTheNodesThatHaveTheGroup() {
    c.scripts = List.of();
    assertThat(findings()).isEmpty();
    c.scripts = List.of(new Item("web", "app/start", "22"), new Item("web", "app/stop", "33"));
    assertThat(findings())
        .containsExactly(
            "scripts null app/start of group web differs: 11 on a, b; 22 on c",
            "scripts null app/stop of group web differs: missing on a, b; 33 on c");
  }

  @Test
  void aWatchdogThatIsNotFed() {
    c.watchdogFailure = "cannot open /dev/watchdog";
    assertOnly("watchdog c cannot open");
  }

  @Test
  void finalizingIsAdvisedOnlyWhenAllNodesAnswered() {
    level = 1;
    assertOnly("version null The cluster is at feature level 1");
    silent.put("c", "it runs an older koi");
    assertOnly("node c c could not be checked: it runs an older koi");
  }
}
