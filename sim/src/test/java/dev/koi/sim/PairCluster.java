package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.core.lease.Profile;
import dev.koi.core.name.Tiebreak;
import dev.koi.node.base.Settings;
import dev.koi.node.port.Event;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Simulated daemons with a tiebreak, of which a and b vote, and an agent that ends machines. */
final class PairCluster {
  final Agent agent;
  final Distance world;
  Tiebreak tiebreak;

  PairCluster(Tiebreak tiebreak) {
    this(tiebreak, 2, Profile.FAST, false);
  }

  PairCluster(Tiebreak tiebreak, int machines, Profile profile, boolean classFence) {
    this(tiebreak, machines, profile, classFence, new Agent());
  }

  /** With the default profile, and {@link PowerControllers#section} of these lines. */
  static PairCluster fenced(String lines) {
    Agent agent = new Agent();
    agent.fence = PowerControllers.section(lines);
    return fenced(agent);
  }

  static PairCluster fenced(Agent agent) {
    PairCluster pair = new PairCluster(Tiebreak.FENCE, 2, Profile.NORMAL, false, agent);
    pair.awaitOk();
    return pair;
  }

  private PairCluster(
      Tiebreak tiebreak, int machines, Profile profile, boolean classFence, Agent agent) {
    this.agent = agent;
    this.tiebreak = tiebreak;
    var services = List.of(Distance.service("s", null, Distance.ALL));
    Site site = new Site(machines, machines, services, true, true, true, false, 0, null, profile);
    world = new Distance(1, site, agent, settings -> configured(settings, profile, classFence));
    await("a master", () -> master() != null);
    pass(2);
  }

  private Settings configured(Settings settings, Profile profile, boolean classFence) {
    Configuration c = settings.configuration();
    Configuration.Time time = classFence ? c.time() : Setup.time(profile);
    return settings.with(
        new Configuration(
            c.node(), c.cluster().withTiebreak(tiebreak, null), c.service(), time, c.fence()),
        settings.keys());
  }

  SimNode master() {
    return world.nodes.stream().filter(node -> node.scripts().isMaster()).findFirst().orElse(null);
  }

  SimNode standby() {
    return world.nodes.get(1 - master().index());
  }

  void pass(int seconds) {
    world.pass(Duration.ofSeconds(seconds));
  }

  void await(String what, BooleanSupplier condition) {
    for (int i = 0; i < 300 && !condition.getAsBoolean(); i++) {
      world.pass(Duration.ofMillis(100));
    }
    assertThat(condition.getAsBoolean()).as(() -> what + " after\n" + log()).isTrue();
  }

  /** Until both vote, and the master leads. */
  void awaitOk() {
    await(
        "OK",
        () ->
            master() != null
                && Members.leads(master())
                && status(master()).verdict() == Verdict.OK);
    pass(1);
  }

  void start(SimNode node) {
    node.powerOn();
    node.startDaemon();
  }

  void stop(SimNode node) {
    node.tell(new Event.Stop("SIGTERM"));
    await("the stop", () -> node.inspect() == null);
  }

  Response ask(SimNode node, Request request) {
    return Members.answer(world, request, List.of(world.address(node.index())));
  }

  void order(SimNode node, Request request) {
    Response response = ask(node, request);
    assertThat(response.code()).as(response.message()).isZero();
  }

  Response confirmDead(SimNode asked, SimNode dead) {
    return ask(
        asked,
        new Request(
            1,
            Command.CONFIRM_DEAD,
            dead.name(),
            null,
            "off",
            false,
            false,
            0,
            null,
            null,
            null,
            null));
  }

  StatusView status(SimNode node) {
    return ask(node, Request.of(Command.STATUS)).status();
  }

  String problems(SimNode node) {
    return status(node).problems().toString();
  }

  private String log() {
    List<String> lines = world.said.stream().filter(line -> !line.contains("status")).toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 30), lines.size()));
  }
}
