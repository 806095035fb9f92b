package dev.koi.core.elector;

import static dev.koi.core.name.Cast.DB;
import static dev.koi.core.name.Cast.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.Holder;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.reason.ElectorReason.Obstacle;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each forecast is compared with what the cluster does afterwards. Node a is the master of db. */
class ForecastTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          +20                        | c
          c db unready               | b
          drain c                    | b
          b db unready, c db unready | NoCandidate
          maintenance db on          | kept
          maintenance a on           | kept
          """)
  void theLossOfAMaster(String before, String outcome) {
    GroupCluster cluster = cluster("graceful").run(before.split(", ", -1)).run("+20");

    Forecast forecast = Forecast.ofLoss(cluster.situation(), Set.of(node("a")));

    assertThat(forecast.outcomes()).containsOnlyKeys(DB);
    assertThat(outcome(forecast)).isEqualTo(outcome);
    assertThat(holder(forecast.after()))
        .isEqualTo(holder(cluster.run("a silent", "+900").situation()));
  }

  /** SAFETY E4 and E7. */
  @Test
  void anUnconfirmedDemotionIsEndedOnlyByAFence() {
    GroupCluster cluster = cluster("fence");
    Epoch epoch = cluster.agreed.group(DB).epoch();
    cluster.commit(new Change.Fencing(DB, epoch, Cast.run("a")));
    assertThat(outcome(Forecast.ofLoss(cluster.situation(), Set.of(node("a"))))).isEqualTo("c");

    cluster = cluster("graceful");
    cluster.commit(new Change.Unconfirmed(DB, epoch, Cast.run("a")));
    assertThat(outcome(Forecast.ofLoss(cluster.situation(), Set.of(node("a"))))).isEqualTo("kept");
    assertThat(outcome(order(cluster.situation(), "move b"))).isEqualTo("kept");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          +20               | move b  | b
          +20               | move a  | kept
          +20               | drain a | c
          +20               | demote  | Manual
          demote db, +100   | move b  | b
          maintenance db on | move b  | kept
          a silent, +200    | move b  | kept
          """)
  void anOrder(String before, String order, String outcome) {
    GroupCluster cluster = cluster("graceful").run(before.split(", ", -1));

    Forecast forecast = order(cluster.situation(), order);
    cluster.commit(change(order));

    assertThat(outcome(forecast)).isEqualTo(outcome);
    assertThat(holder(forecast.after())).isEqualTo(holder(cluster.run("+200").situation()));
  }

  @Test
  void theSuccessorsAreTheOtherCandidatesInTheOrderOfPlacement() {
    GroupCluster cluster = cluster("graceful");
    assertThat(Forecast.successors(cluster.situation(), DB))
        .extracting(Peer::id)
        .containsExactly(node("c"), node("b"));

    Situation replicated = replicated("b slow, b wipe 0, +50").situation();
    assertThat(Forecast.successors(replicated, DB)).extracting(Peer::id).containsExactly(node("c"));
  }

  /** SAFETY D2. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          write 5          | b
          b cut, write 5   | c
          c down, +200     | DataAtRisk
          b slow, b wipe 0 | DataAtRisk
          """)
  void theLossOfAReplicatedMaster(String before, String outcome) {
    ReplicatedCluster cluster = replicated(before + ", +50");

    Forecast forecast = Forecast.ofLoss(cluster.situation(), Set.of(node("a")));
    play(cluster, "a down, +1500");

    assertThat(outcome(forecast)).isEqualTo(outcome);
    assertThat(holder(forecast.after())).isEqualTo(holder(cluster.situation()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          b cut, write 5, +50, b linked | move b      | b
          b slow, b wipe 2, +50         | move b      | kept
          a down, b down, +1000         | elect force | c
          """)
  void anOrderForAReplicatedGroup(String before, String order, String outcome) {
    ReplicatedCluster cluster = replicated(before);

    Forecast forecast = order(cluster.situation(), order);
    play(cluster, order + ", +1000");

    assertThat(outcome(forecast)).isEqualTo(outcome);
    assertThat(holder(forecast.after())).isEqualTo(holder(cluster.situation()));
  }

  private static GroupCluster cluster(String kind) {
    return new GroupCluster()
        .run("nodes a b c", "group db prefer=a,c class=" + kind, "group web prefer=b", "+800");
  }

  private static ReplicatedCluster replicated(String lines) {
    ReplicatedCluster cluster = new ReplicatedCluster();
    play(cluster, "nodes a b c, +1000, write 5, " + lines);
    return cluster;
  }

  private static void play(ReplicatedCluster cluster, String lines) {
    List.of(lines.split(", ", -1)).forEach(line -> cluster.play(line.split(" ", -1)));
  }

  private static Change change(String order) {
    String[] words = order.split(" ", -1);
    return switch (words[0]) {
      case "move" -> new Change.Steered(DB, false, node(words[1]));
      case "drain" -> new Change.Drained(node(words[1]), true);
      case "demote" -> new Change.Steered(DB, true, null);
      case "elect" -> new Change.Steered(DB, false, null, true);
      default -> throw new IllegalArgumentException(order);
    };
  }

  private static Forecast order(Situation at, String order) {
    return Forecast.ofOrder(at, List.of(change(order)), List.of(DB));
  }

  private static String outcome(Forecast forecast) {
    return switch (forecast.outcomes().get(DB)) {
      case Forecast.Granted granted -> Cast.letter(granted.to());
      case Forecast.Kept _ -> "kept";
      case Forecast.Vacant(Obstacle obstacle) -> obstacle.getClass().getSimpleName();
    };
  }

  private static String holder(Situation at) {
    Holder holder = at.agreed().group(DB).holder();
    return holder == null ? "nobody" : Cast.letter(holder.node());
  }
}
