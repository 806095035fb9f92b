package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.name.GroupName;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.node.base.Settings;
import dev.koi.node.daemon.Daemon;
import dev.koi.node.daemon.Inspection;
import dev.koi.node.port.Ports;
import dev.koi.sim.etcd.SimEtcd;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Three simulated electors, some with a replicated service, and clients that write all the time.
 */
final class ReplicaCluster {

  private static final long PATIENCE = Duration.ofMinutes(3).toNanos();

  final Scene scene;
  final Stage stage;
  final SimReplication data;

  /** Null with the embedded store. */
  final SimEtcd etcd;

  private final Timeline timeline = new Timeline();
  private final Oracle oracle = new Oracle(true, true, true);

  /** Whether the daemons that start from now on make events of problems. */
  boolean recordsProblems;

  /** Changes the ports of the daemons that start from now on. */
  UnaryOperator<Ports> rewire = ports -> ports;

  /** Returns once there is a master, and the first {@code dataNodes} nodes are members. */
  ReplicaCluster(int dataNodes, Shape.Replication replication) {
    this(dataNodes, replication, false);
  }

  static ReplicaCluster onEtcd(int dataNodes, Shape.Replication replication) {
    return new ReplicaCluster(dataNodes, replication, true);
  }

  private ReplicaCluster(int dataNodes, Shape.Replication replication, boolean onEtcd) {
    this(
        chance -> ReplicaShape.of(dataNodes, 3, replication, Set.of(), chance),
        onEtcd,
        FeatureLevel.SUPPORTED);
  }

  /** The last node supports only this feature level. */
  ReplicaCluster(Shape shape, int level) {
    this(_ -> shape, false, level);
  }

  private ReplicaCluster(Function<Chance, Shape> shapes, boolean onEtcd, int level) {
    Chance chance = new Chance(1);
    etcd = onEtcd ? new SimEtcd(timeline, new Chance(7)) : null;
    Shape shape = shapes.apply(chance);
    scene = new Scene(shape, timeline, new Trace(timeline, null), new Tally(), oracle);
    List<SimNode> nodes = new ArrayList<>();
    SimNetwork network = new SimNetwork(scene, chance.fork(), nodes::get);
    Program.Maker maker = this::daemon;
    if (onEtcd) {
      maker = (settings, ports) -> EtcdSite.daemon(etcd, nodes, settings, ports);
      oracle.leadersStepDownAfter(EtcdSite.CONFIG.leaderTtl());
    }
    for (int i = 0; i < shape.machines().size(); i++) {
      nodes.add(new SimNode(scene, i, network, maker, chance.fork()));
    }
    nodes.getLast().installation().install(level);
    stage = new Stage(scene, nodes, network, new Faults(timeline, scene.trace(), null));
    data = new SimReplication(scene, nodes, network, chance.fork());
    data.begin();
    heal();
  }

  private Program daemon(Settings settings, Ports ports) throws IOException {
    Daemon daemon = new Daemon(settings, rewire.apply(ports), null);
    if (recordsProblems) {
      daemon.recordProblems();
    }
    return Program.of(daemon);
  }

  /** Restarts the nodes with what roll-outs and probes need. */
  SimProbes installRollouts(RolloutClient client) {
    SimProbes probes = new SimProbes(scene, stage, data, new Chance(3));
    RolloutOperator operator = new RolloutOperator(scene, client);
    RolloutOrder order = new RolloutOrder(scene, stage);
    for (SimNode node : stage.nodes()) {
      node.installation().copy =
          new SimCopy(scene, node, operator.definitions, order, new Chance(node.index()));
      node.installation().probes = probes;
      node.crash();
    }
    heal();
    pass(Duration.ofSeconds(3));
    return probes;
  }

  SimReplica replica(String name) {
    return data.replicas().stream().filter(r -> r.name().equals(name)).findFirst().orElseThrow();
  }

  SimNode node(String name) {
    return stage.nodes().get(name.charAt(0) - 'a');
  }

  /** The name of the node that accepts writes; empty if none does. */
  String master() {
    SimReplica master = data.master();
    return master == null ? "" : master.name();
  }

  /**
   * Ends all cuts, starts what is down, and waits until every data node is a member that
   * replicates.
   */
  void heal() {
    stage.heal();
    await("all replicate", this::isWhole);
  }

  /** As the leader has it; null without one. */
  ReplicaSet replicaSet() {
    SimNode leader = stage.leader();
    Inspection seen = leader == null ? null : leader.inspect();
    return seen == null ? null : seen.agreed().group(GroupName.DEFAULT).replicas();
  }

  private boolean isWhole() {
    ReplicaSet set = replicaSet();
    return set != null
        && set.master().name().text().equals(master())
        && (set.required() > 0 || data.replicas().size() == 1)
        && set.sync().standbys().size() == data.replicas().size() - 1
        && data.replicas().stream()
            .allMatch(r -> r.isWritable() || (r.streams() && data.isComplete(r)));
  }

  void orderMove(String target) {
    stage.ask(requireNonNull(stage.leader()), Request.about(Command.PROMOTE, target));
  }

  /** Orders the move until it is accepted and done. */
  void move(String target) {
    for (int attempt = 0; attempt < 10 && !master().equals(target); attempt++) {
      orderMove(target);
      pass(Duration.ofSeconds(1));
    }
    heal();
    assertThat(master()).isEqualTo(target);
  }

  /** Waits until so many more writes are acknowledged. */
  void write(int count) {
    int wanted = data.acknowledged() + count;
    await(count + " writes are acknowledged", () -> data.acknowledged() >= wanted);
  }

  void pass(Duration time) {
    long end = timeline.now() + time.toNanos();
    await(time + " have passed", () -> timeline.now() >= end);
  }

  /** Runs the world until the condition holds; no invariant may break meanwhile. */
  void await(String what, BooleanSupplier condition) {
    long limit = timeline.now() + PATIENCE;
    while (!condition.getAsBoolean() && !oracle.isViolated() && timeline.now() < limit) {
      long end = timeline.now() + 10 * Stage.MILLI;
      timeline.at(end, () -> {});
      while (timeline.step(end)) {
        // Everything that is due.
      }
    }
    assertThat(oracle.violations()).isEmpty();
    assertThat(condition.getAsBoolean()).as("%s: %s", what, data.replicas()).isTrue();
  }
}
