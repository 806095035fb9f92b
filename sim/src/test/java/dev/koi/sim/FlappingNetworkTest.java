package dev.koi.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.lease.Profile;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.node.port.Event;
import dev.koi.services.ServiceConf;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.EventsRequest;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Probes and events still find a lasting fault while the network is cut again and again. */
class FlappingNetworkTest {

  private final ReplicaCluster cluster =
      new ReplicaCluster(
          SuspensionShape.of(
              3,
              Profile.NORMAL,
              List.of(SuspensionShape.replicated(Shape.Suspendable.DATABASE)),
              new Chance(1)),
          FeatureLevel.SUPPORTED);
  private final Stage stage = cluster.stage;
  private final RolloutClient client = new RolloutClient(stage, new Chance(1));
  private final SimProbes probes = cluster.installRollouts(client);
  private final SimNode master = cluster.node(cluster.master());
  private final int everything = stage.around(0) | stage.around(1);

  @Test
  void anUnusableMasterIsMovedBetweenItsSuspensions() {
    SimNode leader = stage.nodes().get((master.index() + 1) % 3);
    stage.order(leader, Command.MEMBER_TRANSFER, leader.name());
    add("probe_interval 1s\nprobe_failure move");
    cluster.pass(ofSeconds(3));
    probes.unusable.add(master.name());
    flap(stage.around(master.index()), ofMillis(1_200), ofSeconds(14), 3);
    assertThat(cluster.master()).isNotEqualTo(master.name());
  }

  @Test
  void aPoolerIsProbedAlthoughTheCutsComeMoreOftenThanItsInterval() {
    add("probe_interval 15s\nsettings { koi.servers a }");
    probes.unusable.add(master.name());
    flap(everything, ofMillis(1_200), ofSeconds(7), 4);
    assertThat(ask(Request.of(Command.STATUS)).status().problems())
        .anyMatch(problem -> problem.is(ProblemKind.POOLER_UNUSABLE));
  }

  @Test
  void aProblemBecomesAnEventAlthoughNoTermLastsLong() {
    cluster.recordsProblems = true;
    stage.nodes().forEach(SimNode::crash);
    cluster.heal();
    add("probe_interval 1s");
    probes.unusable.add(cluster.master());
    flap(everything, ofSeconds(3), ofSeconds(6), 10);
    var all = new EventsRequest(EventsRequest.MOST, 0, null);
    var events =
        new Request(1, Command.EVENTS, null, null, null, false, false, 0, null, null, all, null);
    assertThat(ask(events).events().toString()).contains("MASTER_UNUSABLE");
  }

  private void flap(int links, Duration down, Duration up, int times) {
    for (int i = 0; i < times; i++) {
      stage.cut(links);
      cluster.pass(down);
      stage.heal();
      cluster.pass(up);
    }
  }

  /** Gives each node a service with these settings and no scripts. */
  private void add(String settings) {
    for (SimNode node : stage.nodes()) {
      List<ServiceSpec> specs = new ArrayList<>(node.scripts().specs());
      specs.add(
          new ServiceSpec(new ServiceName("probed"), 90, false, "/probed", Map.of(), false)
              .with(ServiceConf.parse("service.conf", settings).options()));
      node.tell(new Event.Found(GroupName.DEFAULT, specs, List.of(), List.of()));
    }
    cluster.pass(ofSeconds(1));
  }

  private Response ask(Request request) {
    List<Response> answers = new ArrayList<>();
    client.ask(request, answers::add);
    cluster.await("the leader answers", () -> !answers.isEmpty());
    return answers.getFirst();
  }
}
