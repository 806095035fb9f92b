package dev.koi.core.elector;

import static dev.koi.core.name.Cast.node;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.status.Assessment;
import dev.koi.core.status.Groups;
import dev.koi.core.status.Loss;
import dev.koi.core.status.LossForecast;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@link LossForecast} of a replicated group whose master is a. Its quorum is not in question. */
class ReplicatedLossTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a b c       | write 5                 | a | [FAILS_OVER]   | none
          a b c       | write 5                 | b | []             | none
          a b         | write 5                 | b | [WRITES_PAUSE] | none
          a b block   | write 5                 | b | [WRITES_WAIT]  | none
          a b block   | write 5                 | a | [WRITES_WAIT]  | none
          a b c block | write 5                 | a | [FAILS_OVER]   | none
          a b         | b down, +5000, write 5  | a | [AWAITS_DATA]  | unlimited
          a b c lag=5 | write 5                 | a | [FAILS_OVER]   | [5]
          a b c lag=5 | write 5                 | b | []             | none
          a b lag=5   | b cut, write 20, +3000  | a | [AWAITS_DATA]  | unlimited
          """)
  void theEffectAndTheWritesAtRisk(
      String nodes, String before, String lost, String effects, String writes) {
    ReplicatedCluster cluster = new ReplicatedCluster();
    List.of(("nodes " + nodes + ", +1300, " + before + ", +200").split(", ", -1))
        .forEach(line -> cluster.play(line.split(" ", -1)));
    Situation at = cluster.situation();
    SortedSet<GroupName> groups = Groups.inUse(at.agreed(), at.heard());
    groups.removeIf(group -> at.agreed().group(group).holder() == null);
    Assessment.Facts facts =
        new Assessment.Facts(
            at.heard(),
            at.agreed(),
            new Assessment.Electors(5, 5, 3, false, true, true, Set.of(), Tiebreak.NONE),
            groups,
            groups,
            Set.of(),
            new TreeSet<>(),
            List.of(),
            at,
            at.settings().patience(),
            at.now());
    Peer peer = requireNonNull(at.heard().peer(node(lost)));

    Loss loss =
        new LossForecast(facts, at, Duration.ZERO, _ -> List.of())
            .ofNodes(List.of(peer), new LossForecast.Survivor(false, _ -> false));

    assertThat(loss.effects().values()).hasToString(effects);
    String limited = loss.maxLags().isEmpty() ? "none" : loss.maxLags().values().toString();
    assertThat(loss.unprotected().isEmpty() ? limited : "unlimited").isEqualTo(writes);
  }
}
