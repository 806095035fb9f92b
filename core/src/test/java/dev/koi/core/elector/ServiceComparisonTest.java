package dev.koi.core.elector;

import static dev.koi.core.name.Cast.DB;
import static dev.koi.core.name.Cast.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Wish;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupDigests;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.ServiceDigest;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.message.ServiceState;
import dev.koi.core.name.Cast;
import dev.koi.core.name.ServiceName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Nodes a, b and c each have service s. Its digest is written as words: {@code key=1} for a
 * setting, {@code /file=1} for a file, {@code T=1} for its template's release, and {@code
 * specific}. The hash 0 is not compared. A node may be {@code silent} or {@code master}, {@code
 * lack} the service, send no digest ({@code old}), or only a {@code summary}.
 */
class ServiceComparisonTest {

  private static final Moment NOW = Moment.ofMillis(1000);
  private static final ServiceName SERVICE = new ServiceName("s");

  private Agreed agreed = Agreed.EMPTY.replay(new Change.LevelRaised(FeatureLevel.GROUPS));
  private Heard heard = Heard.NOBODY;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          user=1 /stop=1  | user=1 /stop=1  | user=1 /stop=1  |
          user=2          | user=1          | user=1          | a: user from b
          user=2 master   | user=1          | user=1          | a: user from b
          user=1          | user=1          | /stop=1         | c: user from a, c: file stop from a
          # In a tie the master is right, else the first name.
          /stop=1         | /stop=2 master  | old             | a: file stop from b
          /stop=1         | /stop=2         | old             | b: file stop from a
          # A silent node votes, but is neither blamed nor named.
          user=1 silent   | user=2          | user=1          | b: user from c
          user=2 silent   | user=1          | user=1          |
          user=1 silent   | user=2 silent   | old             |
          # What is meant to differ.
          user=1          | user=1          | user=2 specific |
          user=1          | user=2          | user=0          |
          environment.N=1 | environment.N=2 | environment.N=3 |
          params.n=1      | params.n=2      | params.n=3      |
          params.n=1      | params.n=2      | params.n=1      | b: params.n from a
          params.n=1      | params.n=2      | old             | b: params.n from a
          params.n=1      | params.n=2      | T=0             | b: params.n from a, c: params.n from a
          user=1          | user=2          | user=3          | b: user from a, c: user from a
          # Files are compared only within one release of a template.
          T=1 /stop=1     | T=1 /stop=1     | T=2 /stop=2     | c: template from a
          T=1 /stop=1     | T=1 /stop=1     | T=1 /stop=2     | c: file stop from a
          T=1             | T=1             | /stop=2         | c: file .template from a
          T=1             | T=1             | /.template=0    |
          # A summary is compared with the summaries of the others.
          user=1 summary  | user=1          | user=1          |
          user=1 summary  | user=1          | user=2          | c: /all from a
          """)
  void aNodeDiffersFromMostNodes(String a, String b, String c, String expected) {
    ServiceComparison comparison = compare(a, b, c);

    List<String> found = new ArrayList<>();
    for (String name : List.of("a", "b", "c")) {
      for (ServiceComparison.Difference d : comparison.differences(node(name))) {
        String what =
            switch (d.kind()) {
              case SETTING -> d.item();
              case FILE -> "file " + d.item();
              case TEMPLATE -> "template";
            };
        found.add(name + ": " + what + " from " + d.reference());
      }
    }
    assertThat(String.join(", ", found)).isEqualTo(expected == null ? "" : expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          user=1   | user=1        | user=2 | c
          user=1   | user=1        | lack   | c
          lack     | user=1 silent | lack   |
          specific | lack          | lack   |
          T=1      | T=1           | T=2    |
          """)
  void aNodeIsFaultyIfItLacksOrDiffersButNotDuringAnUpgrade(
      String a, String b, String c, String faulty) {
    assertThat(compare(a, b, c).faulty())
        .isEqualTo(faulty == null ? List.of() : List.of(node(faulty)));
  }

  @Test
  void aStoppedOrDrainedNodeIsFaultyOnlyWhileItIsMaster() {
    agreed = agreed.replay(new Change.GroupWished(DB, node("b"), new Wish(true, 0)));
    agreed = agreed.replay(new Change.Drained(node("c"), true));

    assertThat(compare("user=1", "lack", "lack").faulty()).isEmpty();
    assertThat(compare("user=1", "lack", "lack master").faulty()).containsExactly(node("c"));
  }

  @Test
  void aNodeThatIsNoRunnerOfTheGroupIsLeftOut() {
    agreed = new GroupCluster().run("group db runners=a,b").agreed;

    ServiceComparison comparison = compare("user=1", "user=1", "user=2");

    assertThat(comparison.runners()).extracting(Peer::id).containsExactly(node("a"), node("b"));
    assertThat(comparison.differing(node("c"))).isNull();
  }

  @Test
  void aCopyThatDiffersFromTheDefinitionIsFaultyFromLevel4EvenInTheMajority() {
    assertThat(compare("user=1", "user=1", "user=1 drifted").faulty()).isEmpty();

    agreed = agreed.replay(new Change.LevelRaised(FeatureLevel.DERIVED_VERDICT));
    heard = Heard.NOBODY;
    ServiceComparison comparison = compare("user=1", "user=2 drifted", "user=2 drifted");

    assertThat(comparison.faulty()).containsExactly(node("b"), node("c"));
    assertThat(comparison.differing(node("b"))).isEqualTo(SERVICE);
  }

  @Test
  void keepAsideMayDifferOnceNoOlderNodeCanLead() {
    String other = "user=1 environment.KEEP_ASIDE=2";
    assertThat(compare("user=1", "user=1", other).faulty()).containsExactly(node("c"));

    agreed = agreed.replay(new Change.LevelRaised(FeatureLevel.LOCAL_KEEP_ASIDE));

    assertThat(compare("user=1", "user=1", other).faulty()).isEmpty();
  }

  private ServiceComparison compare(String a, String b, String c) {
    hear("a", a);
    hear("b", b);
    hear("c", c);
    return new ServiceComparison(DB, agreed, heard, Duration.ofMillis(160), NOW);
  }

  private void hear(String name, String text) {
    List<String> words = List.of(text.split(" ", -1));
    if (words.contains("master")) {
      Holder holder = new Holder(Cast.run(name), Subject.FAST);
      agreed = agreed.replay(new Change.Granted(DB, Cast.epoch(1), holder, null));
    }
    boolean lacks = words.contains("lack");
    var service = new ServiceReport(SERVICE, ServiceState.STARTED, null, false, null);
    List<ServiceDigest> digests =
        lacks || words.contains("old") ? List.of() : List.of(digest(words));
    GroupReport report =
        Peers.report(null, lacks ? List.of() : List.of(service))
            .with(new GroupDigests(0, 0, digests));
    heard =
        Peers.reporting(heard, name, report, words.contains("silent") ? Moment.ofMillis(0) : NOW);
  }

  private static ServiceDigest digest(List<String> words) {
    SortedMap<String, Integer> settings = new TreeMap<>();
    SortedMap<String, Integer> files = new TreeMap<>();
    for (String word : words) {
      String[] pair = word.split("=", 2);
      if (pair.length == 2) {
        (word.startsWith("/") ? files : settings)
            .put(pair[0].replace("/", ""), Integer.valueOf(pair[1]));
      }
    }
    int template = settings.getOrDefault("T", 0);
    settings.remove("T");
    ServiceDigest digest =
        new ServiceDigest(
            SERVICE,
            words.contains("specific"),
            template,
            settings,
            files,
            List.of(),
            words.contains("drifted"));
    return words.contains("summary") ? digest.summary() : digest;
  }
}
