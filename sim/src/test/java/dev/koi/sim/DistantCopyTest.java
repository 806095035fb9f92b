package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.replication.OtherZone;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.MembersView;
import dev.koi.wire.api.ReplicationView;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A main site of a, b and c with the distant copy d, on whole daemons. */
@Tag("long")
class DistantCopyTest {

  private static final Shape.Replication DEFAULT =
      ZoneCluster.replication(1, true, OtherZone.PREFER);

  private static final List<String> MAIN = List.of("a", "b", "c");
  private static final Request ELECT = Request.of(Command.ELECT).acceptingDataLoss();

  /** All four found the store, and d then gives up its vote. */
  static ZoneCluster sites(String zones) {
    ZoneCluster sites = new ZoneCluster(zones, DEFAULT, UnaryOperator.identity());
    sites.cluster.settle();
    sites.cluster.settle();
    return sites;
  }

  @Test
  void itHasNoVoteAndIsMasterOnlyByOrder() {
    ZoneCluster sites = sites("main main main far*");
    GroupCluster cluster = sites.cluster;
    assertThat(verdict(sites)).as("%s", cluster.problems()).isEqualTo(Verdict.OK);
    assertThat(learners(cluster)).containsExactly("d");
    assertThat(cluster.ask(Request.about(Command.MEMBER_PROMOTE, "d")).message())
        .contains("d is a distant copy");
    assertThat(requireNonNull(cluster.group("default").replication()).replicas())
        .filteredOn(ReplicationView.Node::member)
        .extracting(ReplicationView.Node::node)
        .containsExactly("a", "b", "c");

    sites.moveTo("d");
    assertThat(sites.master()).isEqualTo("d");
    assertThat(verdict(sites)).as("%s", cluster.problems()).isEqualTo(Verdict.OK);
    sites.moveTo("b");
    cluster.settle();

    // The main site loses its link and its master at once.
    cluster.world.cut(cluster.node("d"), true);
    cluster.node("b").crash();
    cluster.settle();
    assertThat(sites.master()).isIn("a", "c");
  }

  @Test
  void aCopyThatNoLeaderHasHeardIsStillMissed() {
    ZoneCluster sites = sites("- - - far*");
    assertThat(verdict(sites)).as("%s", sites.cluster.problems()).isEqualTo(Verdict.OK);
    sites.cluster.node("d").crash();
    List.of("a", "b", "c").forEach(sites.cluster::restart);
    assertThat(verdict(sites)).isEqualTo(Verdict.DEGRADED);
    assertThat(sites.cluster.problems())
        .contains("d: not heard: a member of the store without a vote");
  }

  @Test
  void itIsNoStandbyInAnotherZone() {
    ZoneCluster sites = sites("east east west far*");
    sites.moveTo("a");
    sites.cluster.order(Request.about(Command.STOP, "c"));
    sites.cluster.world.pass(Duration.ofSeconds(8));
    assertThat(sites.cluster.problems())
        .contains("No standby outside zone east can take over default");
  }

  @Test
  void belowItsFeatureLevelItIsNoCandidateAtAll() {
    GroupCluster cluster =
        new ZoneCluster("- - - -*", DEFAULT, all -> all.supporting(FeatureLevel.DISTANT_NODES - 1))
            .cluster;
    cluster.settle();
    cluster.settle();
    assertThat(cluster.ask(Request.ofGroup(Command.MOVE, "default", "d")).message())
        .contains("only from feature level 5");
  }

  @Test
  void theMainSiteRemembersATakeoverUntilTheDistantNodeIsRemoved() {
    ZoneCluster sites = returnedAfterTakeover();
    GroupCluster cluster = sites.cluster;
    cluster.node("d").crash();
    sites.data().acceptLoss();
    MAIN.forEach(cluster::restart);
    assertThat(cluster.ask(ELECT).message()).contains("has taken over", "koi member remove d");
    assertThat(cluster.status().problems())
        .noneMatch(problem -> problem.code().equals("GROUP_PAUSED"))
        .anyMatch(problem -> problem.text().contains("has taken over"));
    assertThat(cluster.masters("default")).isEmpty();
    assertThat(cluster.status().verdict()).isEqualTo(Verdict.NO_MASTER);

    cluster.order(Request.about(Command.MEMBER_REMOVE, "d"));
    assertThat(cluster.order(ELECT)).contains("is master");
  }

  @Test
  void theMainSiteVotesAgainOnlyOnceItHasACopy() {
    ZoneCluster sites = returnedAfterTakeover();
    GroupCluster cluster = sites.cluster;
    for (String name : MAIN) {
      cluster.send("d", Request.about(Command.STOP, name)); // stands for a long clone
      cluster.world.pass(Duration.ofMillis(300));
    }
    MAIN.forEach(name -> Recoveries.rejoin(cluster.node(name)));
    cluster.world.pass(Duration.ofSeconds(10));
    cluster.world.cut(cluster.node("d"), true);
    cluster.settle();
    assertThat(cluster.masters("default")).containsExactly("d");
    cluster.world.cut(cluster.node("d"), false);
    cluster.settle();
    assertThat(learners(cluster)).isEqualTo(MAIN);

    MAIN.forEach(name -> cluster.order(Request.about(Command.START, name)));
    cluster.world.pass(Duration.ofSeconds(10));
    assertThat(verdict(sites)).as("%s", cluster.problems()).isEqualTo(Verdict.OK);
    sites.moveTo("a");
    cluster.settle();
    assertThat(learners(cluster)).containsExactly("d");
  }

  @Test
  void aDistantLeaderOfTheEarlierStoreDoesNotCallTheLaterOneOutdated() {
    ZoneCluster sites = returnedAfterTakeover();
    GroupCluster cluster = sites.cluster;
    orderAt(cluster, "d", Request.of(Command.DEMOTE));
    List.of("b", "c", "d").forEach(name -> cluster.node(name).crash());
    sites.data().acceptLoss();
    Recoveries.forceNewCluster(cluster.node("a"));
    cluster.settle();
    cluster.order(ELECT);
    powerOn(cluster.node("d"));
    cluster.settle();
    var status = cluster.await(cluster.send("d", Request.of(Command.STATUS))).status();
    assertThat(requireNonNull(status).problems())
        .filteredOn(problem -> problem.code().equals("STORE_FOREIGN"))
        .singleElement()
        .satisfies(problem -> assertThat(problem.next()).contains("`koi rejoin` here"));
  }

  /** The main site was off while d took over, and now hears it. */
  private static ZoneCluster returnedAfterTakeover() {
    ZoneCluster sites = sites("main main main far*");
    GroupCluster cluster = sites.cluster;
    sites.data().writing = false;
    MAIN.forEach(name -> cluster.node(name).crash());
    sites.data().acceptLoss();
    cluster.world.scene.oracle().allowSeveralStores();
    Recoveries.forceNewCluster(cluster.node("d"));
    cluster.settle();
    orderAt(cluster, "d", ELECT);
    MAIN.forEach(name -> powerOn(cluster.node(name)));
    cluster.settle();
    assertThat(cluster.masters("default")).containsExactly("d");
    return sites;
  }

  private static void powerOn(SimNode node) {
    node.powerOn();
    node.startDaemon();
  }

  private static void orderAt(GroupCluster cluster, String node, Request request) {
    var response = cluster.await(cluster.send(node, request));
    assertThat(response.code()).as(response.message()).isZero();
  }

  /** Gives it some seconds to become OK. */
  private static Verdict verdict(ZoneCluster sites) {
    for (int i = 0; i < 15 && sites.cluster.status().verdict() != Verdict.OK; i++) {
      sites.cluster.world.pass(Duration.ofSeconds(1));
    }
    return sites.cluster.status().verdict();
  }

  private static List<String> learners(GroupCluster cluster) {
    return requireNonNull(cluster.ask(Request.of(Command.MEMBER_LIST)).members()).members().stream()
        .filter(member -> member.role() == MembersView.Role.LEARNER)
        .map(member -> String.valueOf(member.name()))
        .toList();
  }
}
