package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Action;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.ServiceOptions;
import dev.koi.node.port.Event;
import dev.koi.node.port.Scripts;
import dev.koi.services.ServiceConf;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.ExplainRequest;
import dev.koi.wire.api.FailoversView.Failover;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole daemons with the ranking check "uplink" beside a service. */
class RankingChecksTest {

  private static final Shape.Service PLAIN = Distance.service("s", null, Distance.ALL);

  /** By the node's name, and by whether it is promoted. */
  private BiPredicate<String, Boolean> fails = (_, _) -> false;

  private GroupCluster cluster;

  private void start(Shape.Service service, boolean store) {
    var services = List.of(service, Distance.service("uplink", null, Set.of(Action.STATUS)));
    cluster =
        new GroupCluster(
            new Site(3, services, store, false),
            (node, ports) -> Exchanged.scripts(ports, launcher(node, ports.scripts())),
            world -> {
              if (service.replication() != null) {
                new SimReplication(world.scene, world.nodes, world.network, new Chance(1)).begin();
              }
            });
    ServiceOptions ranks =
        ServiceConf.parse("service.conf", "on_failure rank\nstatus_interval 500ms").options();
    for (SimNode node : cluster.world.nodes) {
      List<ServiceSpec> specs = node.scripts().specs();
      var found = List.of(specs.getFirst(), specs.getLast().with(ranks));
      node.tell(new Event.Found(GroupName.DEFAULT, found, List.of(), List.of()));
    }
    for (int i = 0; i < 30 && cluster.status().verdict() != Verdict.OK; i++) {
      cluster.world.pass(Duration.ofSeconds(1));
    }
    cluster.move("default", "a");
  }

  private Scripts launcher(SimNode node, Scripts real) {
    return new ForwardingScripts(real) {
      @Override
      public void launch(Launch launch) {
        boolean promoted = "1".equals(launch.environment().get("KOI_IS_PROMOTED"));
        if (launch.command().getFirst().endsWith("uplink/status")
            && fails.test(node.name(), promoted)) {
          var report = new Ending.Report(new Ending.Exited(1), List.of("no route"));
          node.tell(new Event.Ended(launch.id(), report));
        } else {
          super.launch(launch);
        }
      }
    };
  }

  private List<Failover> movesByChecks() {
    Request request =
        Request.ofExplain(Command.FAILOVERS, "default", null, new ExplainRequest(10, null));
    return requireNonNull(cluster.ask(request).failovers()).failovers().stream()
        .filter(failover -> failover.cause().equals("ranking-check"))
        .toList();
  }

  private void staysWhileAllFailAndMovesToTheFirstThatPasses() {
    fails = (_, _) -> true;
    cluster.settle();
    assertThat(cluster.masters("default")).containsExactly("a");
    assertThat(cluster.status().verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(cluster.group("default").standbys()).isEqualTo(2);
    assertThat(cluster.problems())
        .contains(
            "b: the ranking check uplink fails, so this node ranks lower as master",
            "default stays on a although the ranking check uplink fails there: no healthy"
                + " candidate is better");

    fails = (node, _) -> !node.equals("c");
    cluster.settle();
    assertThat(cluster.masters("default")).containsExactly("c");
    assertThat(movesByChecks())
        .extracting(Failover::why)
        .containsExactly("Another node was better than a, where the ranking check uplink fails.");
  }

  /** Prepares one of the {@link ProblemScenarios}. */
  Function<Request, Response> withFailingCheck() {
    start(PLAIN, true);
    fails = (node, _) -> !node.equals("c");
    cluster.settle();
    return cluster::ask;
  }

  @Test
  void withoutAStoreTheGroupMovesOnlyToABetterNode() {
    start(PLAIN, false);
    staysWhileAllFailAndMovesToTheFirstThatPasses();
  }

  @Test
  @Tag("slow")
  void aReplicatedGroupMovesLikewise() {
    var replication = new Shape.Replication(1, false, true, false);
    start(
        new Shape.Service("db", null, false, Distance.ALL, Shape.Carrier.START, replication), true);
    staysWhileAllFailAndMovesToTheFirstThatPasses();
  }

  @Test
  @Tag("slow")
  void aCheckThatFailsOnEveryMasterMovesTheGroupThreeTimes(@TempDir Path folder) {
    start(PLAIN, true);
    fails = (_, promoted) -> promoted;
    cluster.world.pass(Duration.ofSeconds(30));
    assertThat(movesByChecks()).hasSize(3);
    List<String> before = cluster.masters("default");
    String advice =
        cluster.status().problems().stream()
            .filter(
                problem -> problem.text().endsWith("3 times in a row, so these moves are paused"))
            .findFirst()
            .orElseThrow()
            .next();
    assertThat(advice).contains("in 10 min");

    String command = requireNonNull(advice).split("`", -1)[1];
    assertThat(new CommandLineBridge(cluster, folder).run(command).code()).isZero();
    assertThat(cluster.masters("default")).hasSize(1).isNotEqualTo(before);
  }

  @Test
  @Tag("slow")
  void anOrderNoLongerHoldsTheGroupOnceTheCheckHasPassed() {
    start(PLAIN, true);
    fails = (node, _) -> !node.equals("c");
    cluster.settle();
    cluster.move("default", "b");
    cluster.settle();
    fails = (_, _) -> false;
    cluster.settle();
    fails = (node, _) -> !node.equals("c");
    cluster.settle();
    assertThat(cluster.masters("default")).containsExactly("c");
  }

  @Test
  @Tag("slow")
  void anOrderKeepsTheGroupOnAWorseNodeAndAFailoverIgnoresTheCheckIfNeedBe() {
    start(PLAIN, true);
    fails = (node, _) -> !node.equals("c");
    cluster.settle();
    assertThat(cluster.move("default", "b")).contains("move the group again in 10 min");
    cluster.settle();
    assertThat(cluster.problems())
        .contains(
            "default stays on b although the ranking check uplink fails there: it was moved there"
                + " by an order");
    assertThat(cluster.ask(Request.ofGroup(Command.WHY, "default", null)).toString())
        .contains(
            "it is the master; the ranking check uplink fails",
            "ready; by the ranking checks it is better than the master");

    cluster.move("default", "c");
    cluster.node("c").crash();
    cluster.settle();
    assertThat(cluster.masters("default")).hasSize(1).doesNotContain("c");
  }
}
