package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.core.lease.Profile;
import dev.koi.node.base.Settings;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * {@code koi handover} on whole daemons (SAFETY G7); the scenario {@code handovers} adds faults.
 */
class HandoverTest {

  private static final List<Shape.Service> SERVICE =
      List.of(Distance.service("s", null, Distance.ALL));

  private GroupCluster cluster;

  private static Settings normal(Settings s) {
    Configuration c = s.configuration();
    Configuration normal =
        new Configuration(
            c.node(), c.cluster(), c.service(), Setup.time(Profile.NORMAL), c.fence(), c.groups());
    return new Settings(
        normal, s.name(), s.keys(), s.transport(), s.boot(), s.machine(), s.version());
  }

  private void start(Site site) {
    cluster = new GroupCluster(site, world -> world.configures = HandoverTest::normal);
    cluster.settle();
  }

  private Response handOver(String node) {
    Response answer = cluster.await(cluster.send(node, Request.of(Command.HANDOVER)));
    if (answer.code() != 0) {
      return answer;
    }
    cluster.settle();
    return cluster.await(cluster.send(node, Request.of(Command.HANDOVER_STATUS)));
  }

  private List<Long> scriptsRun() {
    return cluster.world.nodes.stream().map(node -> node.scripts().changes()).toList();
  }

  private void assertRefused(String node, String cause) {
    assertThat(handOver(node).message()).startsWith("Handover refused").contains(cause);
    assertThat(cluster.node(node).handedOver).isZero();
  }

  @Test
  void everyGroupKeepsItsEpochAndTheLeadIsPassedOn() {
    String sections = "group g {\nprofile normal\n}\ngroup default {\nprofile normal\n}\n";
    cluster =
        new GroupCluster(
            new Site(3, SERVICE, true, true),
            world -> world.configures = s -> normal(GroupCluster.withGroups(s, sections)));
    cluster.settle();
    String leader = cluster.status().leader();
    for (String group : List.of("default", "g")) {
      cluster.ask(Request.ofGroup(Command.MOVE, group, leader));
    }
    cluster.settle();
    List<Long> before = scriptsRun();

    String stays =
        "%s stays master of default (epoch %d), g (epoch %d)"
            .formatted(leader, cluster.group("default").epoch(), cluster.group("g").epoch());
    assertThat(handOver(leader).message()).contains(stays);
    assertThat(cluster.status().leader()).isNotEqualTo(leader);
    assertThat(handOver(leader).message()).contains(stays);
    assertThat(scriptsRun()).isEqualTo(before);
    assertThat(cluster.problems()).isEmpty();

    String other = leader.equals("a") ? "b" : "a";
    cluster.move("g", other);
    cluster.move("g", leader); // its reports and heartbeats still count
  }

  @Test
  void aFollowerOfAQuietClusterGetsTheLeadersReportAgain() {
    start(new Site(3, SERVICE, true, true));
    String leader = cluster.status().leader();
    String follower = leader.equals("a") ? "b" : "a";
    cluster.world.pass(Duration.ofSeconds(11));
    assertThat(handOver(follower).code()).isZero();
    cluster.world.cut(List.of(cluster.node(follower)), true);
    var ownView = cluster.await(cluster.send(follower, Request.of(Command.STATUS))).status();
    assertThat(ownView.nodes()).hasSize(3).noneMatch(node -> node.services().isEmpty());
  }

  @Test
  void aReplicaIsNeitherStoppedNorToldToFollowAgain() {
    var replication = new Shape.Replication(1, false, true, false);
    var service =
        new Shape.Service("db", null, false, Distance.ALL, Shape.Carrier.START, replication);
    cluster =
        new GroupCluster(
            new Site(3, List.of(service), true, true),
            world -> {
              world.configures = HandoverTest::normal;
              new SimReplication(world.scene, world.nodes, world.network, new Chance(1)).begin();
            });
    for (int i = 0; i < 30 && cluster.status().verdict() != Verdict.OK; i++) {
      cluster.world.pass(Duration.ofSeconds(1));
    }
    List<Long> before = scriptsRun();
    for (String node : List.of("a", "b", "c")) {
      assertThat(handOver(node).message()).contains("its services kept running");
    }
    assertThat(scriptsRun()).isEqualTo(before);
    assertThat(cluster.problems()).isEmpty();
  }

  @Test
  void theOnlyNodeHandsOverAndWithoutASuccessorItsGuardsDemote() {
    start(new Site(1, SERVICE, true, true));
    assertThat(handOver("a").message()).contains("a stays master of default");

    cluster.node("a").successor = new SimHandovers.Fate(true, Duration.ofSeconds(1));
    assertThat(handOver("a").message()).startsWith("Handover failed").contains("expired");
    cluster.settle();
    assertThat(cluster.masters("default")).containsExactly("a");

    cluster.node("a").successor = new SimHandovers.Fate(true, null);
    cluster.order(Request.of(Command.HANDOVER));
    cluster.world.pass(Profile.NORMAL.lease().soft().dividedBy(2));
    assertThat(cluster.masters("default")).containsExactly("a");
    cluster.world.pass(Profile.NORMAL.lease().soft());
    assertThat(cluster.masters("default")).isEmpty();
  }

  @Test
  void withoutAStoreOnlyAFollowerHandsOverAndOnlyBesideAQuorum() {
    start(new Site(3, SERVICE, false, true));
    String leader = cluster.status().leader();
    List<String> others = Stream.of("a", "b", "c").filter(name -> !name.equals(leader)).toList();
    cluster.ask(Request.about(Command.PROMOTE, others.getFirst()));
    assertRefused(leader, "the lead cannot be passed on");
    assertThat(handOver(others.getFirst()).message()).contains("stays master of default");

    cluster.node(others.getFirst()).crash();
    cluster.settle();
    assertRefused(others.getLast(), "only 1 of the 2 electors");
  }

  @Test
  void aRefusalNamesItsCause() {
    start(new Site(1, SERVICE, true, true));
    cluster.node("a").successor = new SimHandovers.Fate(false, null);
    assertRefused("a", "cannot start");
    assertThat(cluster.masters("default")).containsExactly("a");

    cluster.node("a").successor = SimHandovers.Fate.PROMPT;
    cluster.ask(Request.maintenance(true));
    assertRefused("a", "default is in maintenance");

    start(new Site(1, SERVICE, true, false));
    assertRefused("a", "node.guard is off");
    cluster = new GroupCluster(new Site(1, SERVICE, true, true), _ -> {});
    assertRefused("a", "time.lease_soft 350 ms");
  }

  @Test
  @Tag("slow")
  void successorsThatComeInTimeLateAndNever() {
    for (long seed = 1; seed <= 20; seed++) {
      assertThat(
              Subject.named("handovers").run(seed, null, Duration.ofSeconds(60), null).violations())
          .as("bin/sim --scenario handovers, seed " + seed)
          .isEmpty();
    }
  }
}
