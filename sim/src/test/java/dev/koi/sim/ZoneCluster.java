package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.core.name.ZoneName;
import dev.koi.core.replication.OtherZone;
import dev.koi.node.base.Settings;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Five voters in zones: a to d have a replicated service with writing clients, and e is a witness.
 */
final class ZoneCluster {

  final GroupCluster cluster;
  private final List<SimReplication> data = new ArrayList<>();

  /**
   * The labels from a on, for the daemons that start from now on; "-" is none, "*" marks distant.
   */
  private final List<String> labels;

  /** Two nodes in each of two zones, and the witness in a third. */
  ZoneCluster(Shape.Replication replication) {
    this("east east west west north", replication, UnaryOperator.identity());
  }

  ZoneCluster(String zones, Shape.Replication replication, UnaryOperator<Settings> changed) {
    this(
        zones,
        new Shape.Service("db", null, false, Distance.ALL, Shape.Carrier.START, replication),
        changed);
  }

  ZoneCluster(String zones, Shape.Service service, UnaryOperator<Settings> changed) {
    labels = new ArrayList<>(List.of(zones.split(" ", -1)));
    cluster =
        new GroupCluster(
            new Site(labels.size(), List.of(service), true, true),
            world -> {
              world.configures = settings -> changed.apply(labelled(settings));
              data.add(new SimReplication(world.scene, world.nodes, world.network, new Chance(1)));
              data().begin();
              SampleServices.install(world);
            });
  }

  static Shape.Replication replication(int syncReplicas, boolean syncScript, OtherZone choice) {
    return new Shape.Replication(syncReplicas, false, syncScript, false, false, choice);
  }

  private Settings labelled(Settings settings) {
    int index = settings.name().text().charAt(0) - 'a';
    String label = labels.get(index).replace("*", "");
    Configuration c = settings.configuration();
    Configuration.Node n = c.node();
    var node =
        new Configuration.Node(
            n.name(),
            true,
            index < 4,
            n.port(),
            false,
            false,
            false,
            n.logLevel(),
            false,
            0,
            n.stateDir(),
            n.runDir(),
            null,
            n.guards(),
            label.equals("-") ? null : new ZoneName(label),
            labels.get(index).endsWith("*"));
    return settings.with(
        new Configuration(node, c.cluster(), c.service(), c.time(), c.fence(), c.groups()),
        settings.keys());
  }

  SimReplication data() {
    return data.getFirst();
  }

  void relabel(String node, String zone) {
    labels.set(node.charAt(0) - 'a', zone);
    cluster.restart(node);
  }

  /** Waits until status has this verdict and exactly these problems. */
  StatusView await(Verdict verdict, String... codes) {
    StatusView status = cluster.status();
    for (int i = 0;
        i < 40 && !(status.verdict() == verdict && codes(status).equals(List.of(codes)));
        i++) {
      cluster.world.pass(Duration.ofSeconds(1));
      status = cluster.status();
    }
    assertThat(codes(status)).as("%s", status.problems()).containsExactly(codes);
    assertThat(status.verdict()).isEqualTo(verdict);
    return status;
  }

  private static List<String> codes(StatusView status) {
    return status.problems().stream().map(StatusView.Problem::code).toList();
  }

  String master() {
    return cluster.masters("default").getFirst();
  }

  void moveTo(String node) {
    if (!master().equals(node)) {
      cluster.move("default", node);
    }
  }
}
