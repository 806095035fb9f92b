package dev.koi.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.ReplicaReport.FinalAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Node a was master of epoch 2, which began at position 10; each write is on one standby. An answer
 * is {@code b=20}, {@code b=?} while it is pending, or {@code b=!20} if {@code position} failed on
 * a node that had reached 20. {@code @1} is another lineage than 2, and {@code -} before the name
 * means that the node is not ready. {@code ~9} is a backlog, and {@code v2} a version. {@code *}
 * marks a replica that reports lost data, and {@code %} one that could serve no client. The other
 * members are silent.
 */
class SuccessionTest {

  private static final Epoch VACANCY = new Epoch(2);

  /** SAFETY D2. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          b=20 c=30     | 0    | c at 30
          b=30 c=30     | 0    | b at 30
          b=30~9 c=30   | 0    | c at 30
          b=30~2 c=30~9 | 0    | b at 30
          b=30~9 c=29   | 0    | b at 30
          b=30v2 c=30v1 | 0    | c at 30
          b=30v2 c=30v1% | 0   | c at 30
          b=30v1% c=30v1 | 0   | c at 30
          b=30v2 c=29v1 | 0    | b at 30
          b=30v2 c=30   | 0    | b at 30
          a=31v2 b=30v1 c=30v1 | 0 | b at 30
          b=30v2 c=30v2 a=30v1 | 0 | b at 30
          a=? b=20 c=30 | 499  | waits for [a]
          a=? b=20 c=30 | 500  | c at 30
          a=30          | 500  | a at 30
          b=20 -c=30    | 500  | NoneReady
          b=20          | 9000 | TooFewAnswers
          b=?           | 9000 | TooFewAnswers
          b=? c=!20     | 9000 | TooFewAnswers
          b=20 c=?      | 9000 | waits for [c]
          a=?           | 9000 | waits for [a]
          b=20 c=30@1   | 9000 | TooFewAnswers
          b=20 c=30@3   | 9000 | Outdated
          """)
  void aFailoverNeedsBothStandbysOrTheLastMaster(String answers, long waited, String outcome) {
    assertThat(decide("abc", answers, null, false, waited)).isEqualTo(outcome);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a=30 b=30 c=?   | 0    | b at 30
          a=30 b=20 c=20  | 0    | Behind, back to a
          a=30 b=? c=30   | 4999 | waits for [b]
          a=30 b=? c=30   | 5000 | Pending, back to a
          a=? b=30 c=30   | 4999 | waits for [a]
          a=? b=30 c=30   | 5000 | b at 30
          -a=30 b=20 c=30 | 4999 | waits for [a]
          -a=30 b=20 c=30 | 5000 | Behind, back to the highest
          """)
  void aMoveNeedsItsTargetAtTheOldMastersPosition(String answers, long waited, String outcome) {
    assertThat(decide("abc", answers, replica("b"), false, waited)).isEqualTo(outcome);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          b=20 c=30     | c at 30
          b=? c=20      | c at 20
          # Without a position the saved one counts, and the grant starts at 0.
          b=20 c=!30    | c at 0
          b=!20 c=20    | c at 20
          b=0 c=!       | c at 0
          b=!10@1 c=!10 | c at 0
          # SAFETY D3: what lies beyond the start of a grant that was not followed does not count.
          b=50@1 c=20   | c at 20
          b=!50@1 c=20  | c at 20
          a=!50@1 c=20  | a at 0
          # SAFETY D5: with an outdated set the latest lineage wins.
          b=50 c=20@3   | c at 20
          b=50 c=0@3    | b at 50
          """)
  void acceptingALossChoosesTheReplicaThatLosesLeast(String answers, String outcome) {
    assertThat(decide("abcd", answers, null, true, 500)).isEqualTo(outcome + ", may lose");
  }

  @Test
  void acceptingALossGrantsToTheNamedNodeAlthoughItIsBehind() {
    assertThat(decide("abc", "a=30 b=20 c=30", replica("b"), true, 0))
        .isEqualTo("b at 20, may lose");
  }

  /** SAFETY D10. Node b has kept the service, and there is no set. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a=*20@0 b=30@0  | false | b at 30
          a=*30@0 b=30@0  | false | b at 30
          a=*30@0 -b=30@0 | false | NoneReady
          a=*30@0 b=20@0  | false | Outdated
          a=*30@0 b=0@0   | false | Outdated
          a=*30@0         | false | Outdated
          a=*30@0 b=!@0   | false | FirstGrant
          a=20@2 b=30@0   | false | Outdated
          a=*0@0          | false | Outdated
          a=*0@0 b=0@0    | false | b at 0
          a=*30@0 b=20@0  | true  | b at 20, may lose
          a=*30@0 b=!@0   | true  | b at 0, may lose
          a=*30@0 b=0@0   | true  | a at 30, may lose
          """)
  void afterAHandBackNoFormerStandbyIsChosenUnasked(String answers, boolean force, String outcome) {
    assertThat(decide("", answers, null, force, 9000)).isEqualTo(outcome);
  }

  @Test
  void aKeptCopyMustReachItsFormerStandbysAlsoIfTheSetHasOutlivedTheHandBack() {
    assertThat(decide("ab", "a=30@0 b=*30@0", null, false, 9000)).isEqualTo("a at 30");
    assertThat(decide("ab", "a=20@0 b=*30@0", null, false, 9000)).doesNotContain(" at ");
  }

  private static String decide(
      String names, String answers, Replica target, boolean force, long waited) {
    SortedMap<Replica, ReplicaReport> reports = new TreeMap<>();
    List<Replica> ready = new ArrayList<>();
    Set<Replica> unusable = new TreeSet<>();
    for (String word : answers.split(" ", -1)) {
      String[] pair = word.replaceAll("[-%]", "").split("=", 2);
      if (word.endsWith("%")) {
        unusable.add(replica(pair[0]));
      }
      reports.put(replica(pair[0]), report(pair[1]));
      if (!word.startsWith("-")) {
        ready.add(replica(pair[0]));
      }
    }
    HeardReplicas heard =
        new HeardReplicas(reports, new TreeSet<>(), new TreeMap<>(), new TreeMap<>());
    Survey survey =
        Survey.of(names.isEmpty() ? null : set(names), VACANCY, heard, new TreeMap<>(), false);
    return describe(
        new Succession(survey, heard, ready, Set.of(), unusable, target, force, null, Set.of())
            .decide(Duration.ofMillis(waited)));
  }

  private static String describe(Succession.Outcome outcome) {
    return switch (outcome) {
      case Succession.Grant grant ->
          grant.to() + " at " + grant.start() + (grant.mayLose() ? ", may lose" : "");
      case Succession.Wait wait ->
          wait.blocker() instanceof Blocker.Collecting collecting
              ? "waits for " + collecting.nodes()
              : wait.blocker().getClass().getSimpleName();
      case Succession.Undo undo ->
          undo.why().getClass().getSimpleName()
              + ", back to "
              + (undo.back() == null ? "the highest" : undo.back());
    };
  }

  private static ReplicaSet set(String names) {
    var members = new TreeSet<>(Stream.of(names.split("")).map(SuccessionTest::replica).toList());
    Position start = Position.of(10);
    var sync = new SyncAssignment(1, members.tailSet(replica("b")), 1);
    var history = List.of(new ReplicaSet.Branch(VACANCY, start));
    return new ReplicaSet(1, VACANCY, replica("a"), start, true, members, 1, sync, history);
  }

  private static ReplicaReport report(String text) {
    String[] parts = text.split("@", 2);
    Epoch lineage = parts.length == 2 ? new Epoch(Long.parseLong(parts[1])) : VACANCY;
    String[] version = (parts[0] + "v0").split("v", -1);
    String[] backlog = (version[0] + "~0").split("~", -1);
    String digits = backlog[0].replaceAll("\\D", "");
    Position position = digits.isEmpty() ? null : Position.parse(digits);
    FinalAnswer answer =
        text.startsWith("!")
            ? new FinalAnswer(VACANCY, null, position)
            : new FinalAnswer(
                VACANCY, position, null, Long.parseLong(backlog[1]), Integer.parseInt(version[1]));
    var policy = new ReplicationPolicy(1, false, true, true, null);
    return new ReplicaReport(
        policy,
        ReplicaReport.State.IDLE,
        lineage,
        null,
        text.contains("*"),
        null,
        text.equals("?") ? null : answer);
  }

  private static Replica replica(String name) {
    return new Replica(Cast.node(name), new NodeName(name));
  }
}
