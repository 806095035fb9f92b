package dev.koi.sim;

import dev.koi.core.message.Action;
import dev.koi.core.message.Message.Ask;
import dev.koi.core.name.Machine;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Settings;
import dev.koi.node.port.Event;
import dev.koi.node.port.Journal;
import dev.koi.node.port.Ports;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Request;
import dev.koi.wire.call.Call;
import dev.koi.wire.call.Outcome;
import dev.koi.wire.call.Plan;
import dev.koi.wire.frame.Packet;
import dev.koi.wire.seal.KeyRing;
import dev.koi.wire.seal.Salt;
import dev.koi.wire.seal.Start;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Three real daemons that see each other well, and someone far away on a network that does not. */
final class Distance {

  static final InetSocketAddress CALLER = at(10, 9, 9, 9, 5555);
  static final InetSocketAddress ELSEWHERE = at(10, 9, 9, 66, 666);
  static final KeyRing KEYS = KeyRing.ofPassword("simulated cluster", 13);

  /** All that a service may have. */
  static final Set<Action> ALL = EnumSet.allOf(Action.class);

  private static final List<String> NAMES = List.of("abcdefghijklmnopqrstuvwxyz".split("", -1));

  final Timeline timeline = new Timeline();
  final List<SimNode> nodes = new ArrayList<>();

  /** What the daemons' logs say. */
  final List<String> said = new ArrayList<>();

  /** All that the caller ever sent. */
  final List<Packet> recorded = new ArrayList<>();

  /** All that any daemon sent to where the caller is, or to nobody's address. */
  final List<Packet> answered = new ArrayList<>();

  double loss;
  double repeats;
  Duration jitter = Duration.ZERO;

  /** What a daemon that begins from now on is given instead of its ports. */
  BiFunction<SimNode, Ports, Ports> gives;

  /** What is written in the file of a daemon that begins from now on, instead of what all have. */
  UnaryOperator<Settings> configures;

  /** Whether a daemon that begins from now on finds itself in a container. */
  boolean contains;

  private final @Nullable Agent agent;
  private final Oracle oracle;
  final SimNetwork network;
  final Scene scene;
  private final Random random;
  private final Queue<Packet> arrived = new ArrayDeque<>();
  private long number;

  Distance(long seed) {
    this(seed, false);
  }

  /** With a store, or without. */
  Distance(long seed, boolean store) {
    this(seed, store, false);
  }

  /** With guards, or without. */
  Distance(long seed, boolean store, boolean guarded) {
    this(seed, new Site(3, List.of(service("s", null, ALL)), store, guarded), null);
  }

  /** With a store and a fence agent, and without guards. */
  Distance(long seed, Agent agent) {
    this(seed, 3, agent);
  }

  Distance(long seed, int machines, Agent agent) {
    this(seed, new Site(machines, List.of(service("s", null, ALL)), true, false), agent);
  }

  static Shape.Service service(String name, @Nullable Integer priority, Set<Action> scripts) {
    return new Shape.Service(name, priority, false, scripts, Shape.Carrier.PROMOTE);
  }

  /** One machine alone, without a store and without guards, whose service has these scripts. */
  static Distance alone(long seed, Set<Action> scripts) {
    return alone(seed, List.of(service("s", null, scripts)));
  }

  /** The same with these services. */
  static Distance alone(long seed, List<Shape.Service> services) {
    return new Distance(seed, new Site(1, services, false, false), null);
  }

  /**
   * With a store.
   *
   * @param judged whether two masters are a mistake, whatever happens
   */
  static Distance withStore(long seed, int machines, int electors, boolean judged) {
    List<Shape.Service> services = List.of(service("s", null, ALL));
    return new Distance(seed, new Site(machines, electors, services, true, false, judged, false, 0), null);
  }

  /** Two machines with a store and guards: neither can elect without the other. */
  static Distance pair(long seed) {
    return new Distance(seed, new Site(2, List.of(service("s", null, ALL)), true, true), null);
  }

  /** Three machines whose services never say how they are. */
  static Distance withoutStatus(long seed) {
    Set<Action> scripts = EnumSet.complementOf(EnumSet.of(Action.STATUS));
    return new Distance(seed, new Site(3, List.of(service("s", null, scripts)), false, false), null);
  }

  /** With guards, and an address that promote adds and no script removes. */
  static Distance withAddress(long seed, boolean store) {
    List<Shape.Service> services = List.of(service("s", null, ALL));
    return new Distance(seed, new Site(3, 3, services, store, true, true, true, 0), null);
  }

  Distance(long seed, Site site, @Nullable Agent agent) {
    this(seed, site, agent, settings -> settings);
  }

  /** With {@link #configures} in force from the first start on. */
  Distance(long seed, Site site, @Nullable Agent agent, UnaryOperator<Settings> configures) {
    this(seed, site, agent, configures, (_, ports) -> ports);
  }

  /** The same with {@link #gives}. */
  Distance(
      long seed,
      Site site,
      @Nullable Agent agent,
      UnaryOperator<Settings> configures,
      BiFunction<SimNode, Ports, Ports> gives) {
    this(seed, site, agent, configures, gives, _ -> {});
  }

  /** The same with something to do once the machines exist, before they are turned on. */
  Distance(
      long seed,
      Site site,
      @Nullable Agent agent,
      UnaryOperator<Settings> configures,
      BiFunction<SimNode, Ports, Ports> gives,
      Consumer<Distance> beforeStart) {
    this.gives = gives;
    this.configures = configures;
    this.agent = agent;
    random = new Random(seed);
    oracle = new Oracle(site.judged(), true, site.guarded());
    List<Shape.Machine> machines =
        IntStream.range(0, site.machines())
            .mapToObj(i -> machine(site, i))
            .toList();
    Shape shape =
        new Shape(
            machines,
            machines.size() / 2 + 1,
            site.profile(),
            1,
            false,
            site.services(),
            true,
            site.store(),
            site.guarded(),
            site.leftover(),
            Set.of(),
            null,
            site.groups());
    scene = new Scene(shape, timeline, new Trace(timeline, null), new Tally(), oracle);
    Chance chance = new Chance(seed);
    network = new SimNetwork(scene, chance.fork(), nodes::get);
    for (int i = 0; i < machines.size(); i++) {
      nodes.add(new SimNode(scene, i, network, this::daemon, chance.fork()));
    }
    beforeStart.accept(this);
    for (SimNode node : nodes) {
      node.powerOn();
      node.startDaemon();
    }
    pass(Duration.ofSeconds(5));
  }

  private static Shape.Machine machine(Site site, int i) {
    int drift = i == site.machines() - 1 ? site.drift() : 0;
    return new Shape.Machine(NAMES.get(i), i < site.electors(), true, 0, drift);
  }

  /** Who is promoted now. */
  SimNode master() {
    return nodes.stream().filter(node -> node.scripts().isMaster()).findFirst().orElseThrow();
  }

  InetSocketAddress address(int node) {
    return network.transport().get(node);
  }

  List<InetSocketAddress> addresses() {
    return network.transport();
  }

  /** How often a daemon took an order of this word. */
  long taken(String word) {
    return said.stream().filter(line -> line.startsWith("order " + word)).count();
  }

  void pass(Duration time) {
    long end = timeline.now() + time.toNanos();
    timeline.at(end, () -> {});
    while (timeline.step(end)) {
      // As far as it goes.
    }
    judge();
  }

  /** The world ends: two masters that were never parted are seen only now. */
  void end() {
    oracle.close();
    judge();
  }

  private void judge() {
    if (oracle.isViolated()) {
      throw new AssertionError(oracle.violations());
    }
  }

  /** From now on nobody hears a node, and it hears nobody; or all is well again. */
  void cut(SimNode node, boolean off) {
    cut(List.of(node), off);
  }

  /** The same of several, who go on hearing each other. */
  void cut(List<SimNode> side, boolean off) {
    for (SimNode node : side) {
      for (SimNode other : nodes) {
        if (!side.contains(other)) {
          cut(node, other, off);
        }
      }
    }
  }

  /** The same of two, whom all others go on hearing. */
  void cut(SimNode one, SimNode other, boolean off) {
    network.cut(one.index(), other.index(), 0, off);
    network.cut(other.index(), one.index(), 0, off);
  }

  /** Asks until there is an outcome. */
  Outcome ask(Request request, List<InetSocketAddress> places) {
    return ask(request, places, KEYS);
  }

  Outcome ask(Request request, List<InetSocketAddress> places, KeyRing keys) {
    return run(call(request, places, keys));
  }

  Call call(Request request, List<InetSocketAddress> places, KeyRing keys) {
    NodeId self = new NodeId(new UUID(random.nextLong(), random.nextLong()));
    return new Call(
        new Plan(
            13,
            new Start(self, new Salt(random.nextLong(), random.nextLong())),
            new Ask(++number, ApiJson.write(request)),
            request.command().changesTheCluster(),
            places,
            new Plan.Times(Duration.ofSeconds(6), Duration.ofSeconds(60))),
        keys);
  }

  Outcome run(Call call) {
    while (true) {
      call.due(now()).forEach(this::send);
      Outcome outcome = call.outcome();
      if (outcome != null) {
        return outcome;
      }
      long next = call.next().monotonic();
      timeline.at(next, () -> {});
      while (arrived.isEmpty() && timeline.now() < next) {
        timeline.step(next);
      }
      for (Packet packet = arrived.poll(); packet != null; packet = arrived.poll()) {
        call.receive(packet.to(), packet.datagram(), now()).forEach(this::send);
      }
    }
  }

  /** Hands a datagram to a daemon, out of the blue, and lets time pass. */
  void inject(InetSocketAddress from, InetSocketAddress to, byte[] datagram) {
    int node = addresses().indexOf(to);
    nodes.get(node).arrive(new Event.Arrived(from, datagram));
    pass(Duration.ofMillis(1));
  }

  private void send(Packet packet) {
    recorded.add(packet);
    int node = addresses().indexOf(packet.to());
    if (node >= 0) {
      Event.Arrived event = new Event.Arrived(CALLER, packet.datagram());
      travel(() -> nodes.get(node).arrive(event));
    }
  }

  private void travel(Runnable arrival) {
    if (random.nextDouble() >= loss) {
      timeline.after(late(), arrival);
    }
    if (random.nextDouble() < repeats) {
      timeline.after(late(), arrival);
    }
  }

  private long late() {
    return 1_000_000 + (long) (random.nextDouble() * jitter.toNanos());
  }

  /** Each daemon begins anew, one after the other, with these ports. */
  void restart(BiFunction<SimNode, Ports, Ports> given) {
    gives = given;
    for (SimNode node : nodes) {
      node.killDaemon();
      node.startDaemon();
      pass(Duration.ofSeconds(5));
    }
  }

  private Program daemon(Settings settings, Ports ports) throws IOException {
    InetSocketAddress own = ownAddress(settings);
    Settings written = configures.apply(agent == null ? settings : agent.settings(settings));
    SimNode here = nodes.get(addresses().indexOf(own));
    Ports listened =
        new Ports(
            ports.clock(),
            ports.entropy(),
            (to, datagram) -> {
              if (addresses().contains(to)) {
                ports.datagrams().send(to, datagram);
              } else {
                answered.add(new Packet(to, datagram));
                // What arrives is told by where it came from.
                travel(() -> arrived.add(new Packet(own, datagram)));
              }
            },
            ports.names(),
            ports.disk(),
            ports.ledger(),
            agent == null ? ports.scripts() : agent.scripts(ports.scripts(), here, this),
            ports.folders(),
            ports.guards(),
            ports.replies(),
            ports.files(),
            listen(ports.journal()),
            ports.measurements(),
            ports.handovers());
    return Program.daemon(contains ? contained(written) : written, gives.apply(here, listened));
  }

  private static Settings contained(Settings s) {
    Machine machine = new Machine(s.machine().print(), true);
    return new Settings(
        s.configuration(), s.name(), s.keys(), s.transport(), s.boot(), machine, s.version());
  }

  private InetSocketAddress ownAddress(Settings settings) {
    return address(NAMES.indexOf(settings.name().text()));
  }

  private Journal listen(Journal journal) {
    return (level, text) -> {
      said.add(text);
      journal.say(level, text);
    };
  }

  private Moment now() {
    return Moment.ofNanos(timeline.now());
  }

  private static InetSocketAddress at(int a, int b, int c, int d, int port) {
    byte[] octets = {(byte) a, (byte) b, (byte) c, (byte) d};
    try {
      return new InetSocketAddress(InetAddress.getByAddress(octets), port);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("four octets are an address", e);
    }
  }

  /** The line of an answer; fails if there is none. */
  static String line(@Nullable Outcome outcome) {
    if (outcome instanceof Outcome.Answered answered) {
      return answered.line();
    }
    throw new AssertionError("no answer, but " + outcome);
  }
}
