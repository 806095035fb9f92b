package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.core.lease.Profile;
import dev.koi.core.message.Claim;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Tiebreak;
import dev.koi.node.base.Settings;
import dev.koi.node.daemon.Inspection;
import dev.koi.node.port.Ports;
import dev.koi.sim.etcd.SimEtcd;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Simulated daemons whose store is in a simulated etcd. */
final class EtcdCluster {

  final GroupCluster cluster;
  final Distance world;
  private @Nullable SimEtcd etcd;

  /** Three electors with the fast profile. */
  EtcdCluster() {
    this(3, 3, UnaryOperator.identity());
  }

  EtcdCluster(int nodes, int electors, UnaryOperator<Settings> configures) {
    this(nodes, electors, configures, (_, ports) -> ports);
  }

  EtcdCluster(
      int nodes,
      int electors,
      UnaryOperator<Settings> configures,
      BiFunction<SimNode, Ports, Ports> ports) {
    var services = List.of(Distance.service("s", null, Distance.ALL));
    cluster =
        new GroupCluster(
            new Site(nodes, electors, services, true, true, true, false, 0),
            ports,
            distance -> {
              distance.configures = configures;
              etcd = install(distance);
            });
    world = cluster.world;
  }

  /** Puts the store of the daemons that start from now on into a new etcd. */
  static SimEtcd install(Distance world) {
    SimEtcd etcd = new SimEtcd(world.timeline, new Chance(7));
    UnaryOperator<Settings> configures = world.configures;
    BiFunction<SimNode, Ports, Ports> gives = world.gives;
    world.configures = settings -> EtcdSite.configured(configures.apply(settings));
    world.gives = (node, ports) -> EtcdSite.connected(etcd, node, gives.apply(node, ports));
    return etcd;
  }

  static Settings with(Settings s, Profile profile, int clusterId) {
    Configuration c = s.configuration();
    Configuration.Cluster was = c.cluster();
    Configuration.Cluster cluster =
        new Configuration.Cluster(
            clusterId,
            was.quorum(),
            was.password(),
            null,
            was.transport(),
            was.electors(),
            was.snapshotPeriod(),
            null,
            Tiebreak.NONE,
            null);
    Configuration changed =
        new Configuration(
            c.node(), cluster, c.service(), Setup.time(profile), c.fence(), c.groups());
    return new Settings(
        changed, s.name(), s.keys(), s.transport(), s.boot(), s.machine(), s.version());
  }

  SimEtcd etcd() {
    return requireNonNull(etcd);
  }

  /** Lets time pass until the condition holds; how much did. */
  Duration await(BooleanSupplier condition) {
    long began = world.timeline.now();
    for (int i = 0; i < 4_000 && !condition.getAsBoolean(); i++) {
      world.pass(Duration.ofMillis(10));
    }
    assertThat(condition.getAsBoolean()).as(() -> String.join("\n", world.said)).isTrue();
    return Duration.ofNanos(world.timeline.now() - began);
  }

  List<SimNode> masters() {
    return world.nodes.stream().filter(node -> node.scripts().isMaster()).toList();
  }

  SimNode master() {
    await(() -> masters().size() == 1);
    return masters().getFirst();
  }

  List<SimNode> leaders() {
    return world.nodes.stream().filter(EtcdCluster::leads).toList();
  }

  private static boolean leads(SimNode node) {
    Inspection seen = node.inspect();
    return seen != null && seen.claim() instanceof Claim.Leading;
  }

  SimNode leader() {
    await(() -> leaders().size() == 1);
    return leaders().getFirst();
  }

  SimNode other(SimNode... than) {
    return world.nodes.stream()
        .filter(node -> !List.of(than).contains(node))
        .findFirst()
        .orElseThrow();
  }

  Epoch epoch() {
    return requireNonNull(master().inspect()).agreed().group(GroupName.DEFAULT).epoch();
  }

  Response ask(SimNode node, Request request) {
    return cluster.await(cluster.send(node.name(), request));
  }

  void promote(SimNode node) {
    Response response = ask(leader(), Request.about(Command.PROMOTE, node.name()));
    assertThat(masters()).as(response.message()).containsExactly(node);
  }

  Response trySet(String key, String value) {
    return ask(leader(), Request.ofStore(Command.KV_SET, KvRequest.set(key, value)));
  }

  void set(String key, String value) {
    Response response = trySet(key, value);
    assertThat(response.code()).as(response.message()).isZero();
  }

  /** Null if the key is missing. */
  @Nullable String get(String key) {
    Response response = ask(leader(), Request.ofStore(Command.KV_GET, KvRequest.of(key)));
    return response.kv() == null ? null : response.kv().value();
  }

  /** The problems that this node's status names. */
  String problems(SimNode node) {
    return requireNonNull(ask(node, Request.of(Command.STATUS)).status()).problems().toString();
  }

  void restartAll() {
    world.nodes.forEach(SimNode::killDaemon);
    world.nodes.forEach(SimNode::startDaemon);
  }
}
