package dev.koi.core.status;

import static dev.koi.core.name.Cast.DB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Change;
import dev.koi.core.heard.NodeBuilder;
import dev.koi.core.name.Cast;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.status.Assessment.Cause;
import dev.koi.core.status.LossForecast.Survivor;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What `koi simulate` says of a group without replication, whose master a also leads. */
class LossForecastTest {

  private static final Survivor ABLE = new Survivor(false, _ -> false);

  private final ObservedCluster cluster = new ObservedCluster(DB);
  private List<NodeName> failedDrills = List.of();

  private LossForecast forecast() {
    Assessment.Facts facts = cluster.facts();
    return new LossForecast(facts, facts.situation(), Duration.ZERO, _ -> failedDrills);
  }

  private String lose(Survivor survivor, NodeBuilder... nodes) {
    return words(forecast().ofNodes(Stream.of(nodes).map(NodeBuilder::peer).toList(), survivor));
  }

  private static String words(Loss loss) {
    return loss.control() + " " + loss.effects().values();
  }

  private void makePair(Tiebreak tiebreak) {
    cluster.keepOnly(cluster.a, cluster.b);
    cluster.tiebreak = tiebreak;
  }

  @Test
  void threeElectorsSurviveOneLoss() {
    assertThat(lose(ABLE, cluster.a)).isEqualTo("KEPT [FAILS_OVER]");
    assertThat(lose(ABLE, cluster.b)).isEqualTo("KEPT []");
    assertThat(lose(ABLE, cluster.a, cluster.b)).isEqualTo("NO_QUORUM [NO_QUORUM]");
    assertThat(lose(ABLE, cluster.b, cluster.c)).isEqualTo("NO_QUORUM [NO_QUORUM]");
  }

  @Test
  void aMasterInMaintenanceNeedsNoQuorumAndIsNotReplaced() {
    cluster.with(new Change.GroupMaintained(DB, true, 0));

    assertThat(lose(ABLE, cluster.b, cluster.c)).isEqualTo("NO_QUORUM []");
    assertThat(lose(ABLE, cluster.a)).isEqualTo("KEPT [PINNED]");
  }

  @Test
  void aGroupWithoutAMasterIsNamedWhateverIsLost() {
    cluster.withoutMaster();

    assertThat(lose(ABLE, cluster.b)).isEqualTo("KEPT [NO_MASTER_NOW]");
  }

  @Test
  void aStandbyThatIsNotReadyIsNoSuccessor() {
    cluster.standbys(node -> node.group(DB).ready = false);

    assertThat(lose(ABLE, cluster.a)).isEqualTo("KEPT [NO_SUCCESSOR]");
  }

  @Test
  void aFailedDrillCountsWhileItsNodeMayBeChosen() {
    failedDrills = List.of(cluster.a.name);
    assertThat(lose(ABLE, cluster.a)).isEqualTo("KEPT [FAILS_OVER]");

    failedDrills = List.of(cluster.c.name);
    assertThat(lose(ABLE, cluster.a)).isEqualTo("KEPT [FAILED_DRILL]");

    cluster.with(new Change.Drained(Cast.node("c"), true));
    assertThat(lose(ABLE, cluster.a)).isEqualTo("KEPT [FAILS_OVER]");
  }

  @Test
  void aPairGoesOnOnlyIfTheSurvivorCanFence() {
    makePair(Tiebreak.FENCE);
    Survivor unable = new Survivor(true, _ -> false);

    assertThat(lose(ABLE, cluster.a)).isEqualTo("KEPT [AWAITS_FENCE]");
    assertThat(lose(ABLE, cluster.b)).isEqualTo("KEPT []");
    assertThat(lose(unable, cluster.a)).isEqualTo("NO_QUORUM [NO_QUORUM]");
    assertThat(lose(unable, cluster.b)).isEqualTo("NO_COMMITS []");
  }

  @Test
  void aGroupForWhichTheGatewayDoesNotCountNeedsBothNodes() {
    makePair(Tiebreak.GATEWAY);

    assertThat(lose(new Survivor(false, DB::equals), cluster.b)).endsWith("[NEEDS_PEER]");
  }

  @Test
  void theGatewayMattersOnlyWhileThePeerIsSilent() {
    makePair(Tiebreak.GATEWAY);
    assertThat(words(forecast().ofGateway())).isEqualTo("KEPT []");

    cluster.b.fallSilent();
    assertThat(words(forecast().ofGateway())).isEqualTo("NO_QUORUM [NO_QUORUM]");

    cluster.with(new Change.GroupMaintained(DB, true, 0));
    assertThat(words(forecast().ofGateway())).isEqualTo("NO_QUORUM []");
  }

  @Test
  void aRebootWaitsForTheTroubleOfOtherNodesOnly() {
    assertThat(forecast().troubleBeside(cluster.b.peer())).isEmpty();

    cluster.faulty.add(Cast.node("b"));
    assertThat(forecast().troubleBeside(cluster.b.peer())).isEmpty();
    assertThat(forecast().troubleBeside(cluster.c.peer()))
        .containsExactly(new Cause.NodeFault(Cast.node("b")));

    cluster.faulty.clear();
    cluster.b.fallSilent();
    assertThat(forecast().troubleBeside(cluster.b.peer())).isEmpty();
    assertThat(forecast().troubleBeside(cluster.c.peer()))
        .contains(new Cause.ElectorsMissing(2, 3));
  }
}
