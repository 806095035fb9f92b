package dev.koi.core.elector;

import static dev.koi.core.name.Cast.node;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.status.Assessment;
import dev.koi.core.status.Assessment.Cause;
import dev.koi.core.status.Groups;
import dev.koi.core.status.Loss;
import dev.koi.core.status.LossForecast;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the loss of a node or a zone means for a replicated group whose master is a. */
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
    Situation at = play(nodes, before);
    Assessment.Facts facts = facts(at, 5, Set.of());
    Peer peer = requireNonNull(at.heard().peer(node(lost)));

    Loss loss =
        new LossForecast(facts, at, Duration.ZERO, _ -> List.of())
            .ofNodes(List.of(peer), new LossForecast.Survivor(false, _ -> false));

    assertThat(loss.effects().values()).hasToString(effects);
    String limited = loss.maxLags().isEmpty() ? "none" : loss.maxLags().values().toString();
    assertThat(loss.unprotected().isEmpty() ? limited : "unlimited").isEqualTo(writes);
  }

  /** SAFETY Z3. The labels are named after their nodes. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a b c d       | zones ab cd                       | none
          a b c         | zones a b c                       | none
          a b c d       | a zone ab, b zone ab              | ZonesInactive
          a b c d       | zones ab c                        | ZoneNotSet [d]
          a b c         | zones require                     | ZoneNotSet [a, b, c]
          a b c         | zones off                         | none
          a b c d       | zones ab cd off                   | WritesInOneZone ab 2
          a b c d       | zones ab cd, c unready, d unready | NoStandbyOutside ab [c, d]
          a b           | zones ab                          | NoStandbyOutside ab []
          a b listed    | zones ab                          | none
          a b c         | zones ab c, c distant             | none
          a b c d       | zones ab cd, d unready            | MembersOutsideUnfit ab [d]
          a b c d lag=5 | zones ab cd, d unready            | none
          """)
  void whatTheLossOfAZoneWouldStop(String nodes, String before, String expected) {
    Situation at = play(nodes, before + ", +1000");

    assertThat(zoneCauses(facts(at, 5, Set.of()))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a b c d   | zones ab cd   | QuorumNeedsZone ab [a, b] of 4; QuorumNeedsZone cd [c, d] of 4
          a b c     | zones a bc    | QuorumNeedsZone bc [b, c] of 3
          a b c d e | zones ab cd e | none
          """)
  void noZoneMayHoldHalfOfTheVoters(String nodes, String before, String expected) {
    Situation at = play(nodes, before + ", +1000");
    Set<NodeId> voters = at.heard().peers().keySet();

    assertThat(zoneCauses(facts(at, voters.size(), voters))).isEqualTo(expected);
  }

  private static String zoneCauses(Assessment.Facts facts) {
    Assessment found = Assessment.of(facts);
    List<String> causes =
        Stream.concat(found.causes().stream(), found.notices().stream())
            .flatMap(cause -> Stream.ofNullable(aboutZones(cause)))
            .toList();
    return causes.isEmpty() ? "none" : String.join("; ", causes);
  }

  @SuppressWarnings("IfChainToSwitch") // a switch would have to name all the other causes
  private static String aboutZones(Cause cause) {
    if (cause instanceof Cause.ZoneNotSet c) {
      return "ZoneNotSet " + c.nodes();
    } else if (cause instanceof Cause.QuorumNeedsZone c) {
      return "QuorumNeedsZone %s %s of %d".formatted(c.zone(), c.voters(), c.known());
    } else if (cause instanceof Cause.NoStandbyOutside c) {
      return "NoStandbyOutside " + c.zone() + " " + c.standbys();
    } else if (cause instanceof Cause.MembersOutsideUnfit c) {
      return "MembersOutsideUnfit " + c.zone() + " " + c.members();
    } else if (cause instanceof Cause.WritesInOneZone c) {
      return "WritesInOneZone " + c.zone() + " " + c.replicas();
    }
    return cause instanceof Cause.ZonesInactive ? "ZonesInactive" : null;
  }

  private static Situation play(String nodes, String before) {
    ReplicatedCluster cluster = new ReplicatedCluster();
    List.of(("nodes " + nodes + ", +1300, " + before + ", +200").split(", ", -1))
        .forEach(line -> cluster.play(line.split(" ", -1)));
    return cluster.situation();
  }

  /** All electors are heard. Those that are not among the {@code voters} are never lost. */
  private static Assessment.Facts facts(Situation at, int electors, Set<NodeId> voters) {
    SortedSet<GroupName> groups = Groups.inUse(at.agreed(), at.heard());
    groups.removeIf(group -> at.agreed().group(group).holder() == null);
    return new Assessment.Facts(
        at.heard(),
        at.agreed(),
        new Assessment.Electors(
            electors, electors, electors / 2 + 1, false, true, true, voters, Tiebreak.NONE),
        groups,
        groups,
        Set.of(),
        new TreeSet<>(),
        List.of(),
        at,
        at.settings().patience(),
        at.now());
  }
}
