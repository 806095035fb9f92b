package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.config.Loaded;
import dev.koi.config.Loader;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Settings;
import dev.koi.node.port.Clock;
import dev.koi.node.port.Event;
import dev.koi.node.port.Ports;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Simulated daemons with named groups, and an administrator at their sockets. */
final class GroupCluster {

  private static final Duration STEP = Duration.ofMillis(10);
  private static final Duration SETTLE = Duration.ofSeconds(4);

  final Distance world;

  /** Changes the ports of the daemons that start from now on. */
  BiFunction<SimNode, Ports, Ports> ports = (_, given) -> given;

  private final Map<Long, String> replies = new HashMap<>();
  private long connection;

  /** Three electors with a store, and the same group sections in every koi.conf. */
  GroupCluster(String sections) {
    this(3, true, _ -> sections, UnaryOperator.identity());
  }

  /** The first three nodes are electors. {@code sections} gives each node's, by its name. */
  GroupCluster(
      int nodes,
      boolean store,
      Function<String, String> sections,
      UnaryOperator<Settings> changed) {
    var services = List.of(Distance.service("s", null, Distance.ALL));
    world =
        new Distance(
            1,
            new Site(nodes, 3, services, store, false, true, false, 0),
            null,
            settings -> changed.apply(withGroups(settings, sections.apply(settings.name().text()))),
            this::listening);
  }

  /** Only the group {@code default}, with the services of the site. */
  GroupCluster(Site site, Consumer<Distance> beforeStart) {
    this(site, (_, given) -> given, beforeStart);
  }

  /** The same with {@link #ports} in force from the first start on. */
  GroupCluster(Site site, BiFunction<SimNode, Ports, Ports> ports, Consumer<Distance> beforeStart) {
    this.ports = ports;
    world = new Distance(1, site, null, UnaryOperator.identity(), this::listening, beforeStart);
  }

  /** Three data nodes with a replicated service and clients that write, once all are following. */
  static GroupCluster replicated(boolean syncScript) {
    var replication = new Shape.Replication(1, false, syncScript, false);
    var service =
        new Shape.Service("db", null, false, Distance.ALL, Shape.Carrier.START, replication);
    GroupCluster cluster =
        new GroupCluster(
            new Site(3, List.of(service), true, false),
            world ->
                new SimReplication(world.scene, world.nodes, world.network, new Chance(1)).begin());
    for (int i = 0; i < 30 && cluster.status().verdict() != Verdict.OK; i++) {
      cluster.world.pass(Duration.ofSeconds(1));
    }
    return cluster;
  }

  /** A section with the fast profile and these further lines. */
  static String section(String name, String... lines) {
    return "group " + name + " {\nprofile fast\n" + String.join("\n", lines) + "\n}\n";
  }

  static Settings withGroups(Settings s, String sections) {
    // Without a store the parser allows 16 groups.
    String store = s.configuration().cluster().hasStore() ? "electors \"a, b, c\"\n" : "";
    Loaded loaded =
        Loader.parse(
            "koi.conf", "cluster {\npassword \"simulated cluster\"\n" + store + "}\n" + sections);
    Configuration parsed =
        requireNonNull(loaded.configuration(), () -> loaded.problems().toString());
    Configuration c = s.configuration();
    return new Settings(
        new Configuration(c.node(), c.cluster(), c.service(), c.time(), c.fence(), parsed.groups()),
        s.name(),
        s.keys(),
        s.transport(),
        s.boot(),
        s.machine(),
        s.version());
  }

  private Ports listening(SimNode node, Ports given) {
    Ports p = ports.apply(node, given);
    return new Ports(
        steady(p.clock()),
        p.entropy(),
        p.datagrams(),
        p.names(),
        p.disk(),
        p.ledger(),
        p.scripts(),
        p.folders(),
        p.guards(),
        replies::put,
        p.files(),
        p.journal(),
        p.measurements(),
        p.handovers());
  }

  /** The simulated wall clock jumps all the time, and timed maintenance ends by it. */
  private static Clock steady(Clock clock) {
    Moment start = clock.now();
    return new Clock() {
      @Override
      public Moment now() {
        return clock.now();
      }

      @Override
      public Instant wall() {
        return Instant.parse("2026-01-01T00:00:00Z").plus(clock.now().since(start));
      }
    };
  }

  SimNode node(String name) {
    return world.nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow();
  }

  /** The nodes on which the group's services are really promoted. */
  List<String> masters(String group) {
    return world.nodes.stream()
        .filter(node -> node.scripts().isPromoted(new GroupName(group)))
        .map(SimNode::name)
        .toList();
  }

  void settle() {
    world.pass(SETTLE);
  }

  void restart(String name) {
    node(name).killDaemon();
    node(name).startDaemon();
    settle();
  }

  /** Sends a request without waiting; the number of its connection. */
  long send(String node, Request request) {
    node(node).tell(new Event.Asked(++connection, request));
    return connection;
  }

  boolean isAnswered(long sent) {
    return replies.containsKey(sent);
  }

  /** Every request has a deadline, and the longest here is below a minute. */
  Response await(long sent) {
    for (int i = 0; i < 6_000 && !isAnswered(sent); i++) {
      world.pass(STEP);
    }
    return read(requireNonNull(replies.get(sent), "no answer"));
  }

  static Response read(String line) {
    try {
      return ApiJson.response(line);
    } catch (MalformedResponse e) {
      throw new AssertionError(line, e);
    }
  }

  Response ask(Request request) {
    return await(send("a", request));
  }

  /** Asks, and expects success; the message. */
  String order(Request request) {
    Response response = ask(request);
    assertThat(response.code()).as(response.message()).isZero();
    return requireNonNull(response.message());
  }

  String move(String group, String node) {
    return order(Request.ofGroup(Command.MOVE, group, node));
  }

  StatusView status() {
    return requireNonNull(ask(Request.of(Command.STATUS)).status());
  }

  StatusView.Group group(String name) {
    return status().groups().stream()
        .filter(group -> group.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /** Each as "node: text". */
  List<String> problems() {
    return status().problems().stream()
        .map(problem -> (problem.node() == null ? "" : problem.node() + ": ") + problem.text())
        .toList();
  }
}
