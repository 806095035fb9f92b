package dev.koi.sim;

import dev.koi.config.Configuration;
import dev.koi.core.lease.Profile;
import dev.koi.core.message.Action;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Tiebreak;
import dev.koi.node.base.Settings;
import dev.koi.node.daemon.Inspection;
import dev.koi.node.port.Event;
import dev.koi.node.port.Ports;
import dev.koi.wire.api.Command;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Faults of a pair with {@code tiebreak gateway}, one episode after the other. Besides the oracle's
 * rule of one master, each episode says who must be master while it lasts.
 */
final class GatewayPlay implements Play {
  private static final long SECOND = 1_000 * Stage.MILLI;
  private static final long POLL = 5 * Stage.MILLI;

  private final Scene scene;
  private final Stage stage;
  private final Chance chance;
  private final SimSegment segment;
  private final long wait;

  GatewayPlay(Scene scene, Stage stage, Chance chance) {
    this.scene = scene;
    this.stage = stage;
    this.chance = chance;
    this.segment = new SimSegment(scene.timeline(), stage.nodes(), chance.fork());
    this.wait = scene.shape().profile().lease().electorWait().toNanos();
  }

  /** By their priorities, the address would be added last. */
  static Shape shape(Chance chance) {
    List<Shape.Machine> machines =
        Stream.of("a", "b")
            .map(name ->
                new Shape.Machine(
                    name, true, true, 0, chance.between(-Shape.MOST_DRIFT, Shape.MOST_DRIFT)))
            .toList();
    Set<Action> scripts = EnumSet.allOf(Action.class);
    List<Shape.Service> services =
        List.of(
            new Shape.Service(
                "s",
                chance.once(0.5) ? Integer.valueOf(10) : null,
                false,
                scripts,
                Shape.Carrier.PROMOTE),
            new Shape.Service(SimSegment.SERVICE, 80, false, scripts, Shape.Carrier.NONE));
    Profile profile = chance.once(0.6) ? Profile.FAST : Profile.NORMAL;
    return new Shape(
        machines, 2, profile, 1, false, services, true, false, true, false, Set.of(), null);
  }

  Program daemon(Settings settings, Ports ports) throws IOException {
    Configuration plain = settings.configuration();
    Configuration paired =
        plain.with(plain.cluster().withTiebreak(Tiebreak.GATEWAY, SimSegment.GATEWAY));
    int node = stage.nodes().stream().map(SimNode::name).toList().indexOf(settings.name().text());
    return Program.daemon(
        settings.with(paired, settings.keys()), ports.withArp(segment.open(node)));
  }

  @Override
  public void begin() {
    scene.oracle().gatewayDecides(false);
    segment.loss = chance.once(0.5) ? 0.3 : 0;
    heal();
  }

  private void repair() {
    segment.heal();
    stage.heal();
  }

  private void heal() {
    repair();
    await(
        () -> {
          stage.nodes().forEach(stage::start); // one may still have been stopping
          return stage.master() != null;
        },
        30 * SECOND,
        "no master after the last fault",
        () -> stage.after(wait + chance.millis(1_500, 2_500), this::next));
  }

  private void next() {
    SimNode master = stage.master();
    if (master == null || !stage.nodes().stream().allMatch(this::isSettled)) {
      heal();
      return;
    }
    SimNode standby = stage.nodes().get(1 - master.index());
    Chance own = chance.fork();
    switch (own.between(0, 8)) {
      case 0 -> harmless(master, "the standby is lost", () -> lose(standby, own));
      case 1 -> harmless(master, "koi's port is blocked", () -> block(own));
      case 2 -> harmless(master, "the gateway is down", () -> segment.gatewayUp = false);
      case 3 ->
          episode(
              "the master is lost",
              () -> {
                lose(master, own);
                await(
                    standby.scripts()::isMaster,
                    6 * wait + 2 * SECOND,
                    "the standby does not take over",
                    this::heal);
              });
      case 4 -> episode("both nodes regain the gateway at once, with the port blocked", this::race);
      case 5 -> episode("the nodes are deaf to each other", () -> split(own));
      case 6 ->
          episode(
              "a move",
              () -> {
                stage.order(master, Command.PROMOTE, standby.name());
                stage.after(own.anyMillis(1, 1_000), () -> disturb(own));
                stage.after(3 * wait, this::heal);
              });
      default -> {
        for (int i = own.between(2, 10); i > 0; i--) {
          Chance each = own.fork();
          stage.strike(own.micros(0, 6 * wait / 1_000), "any fault or repair", () -> disturb(each));
        }
        stage.after(8 * wait, this::heal);
      }
    }
  }

  private boolean isSettled(SimNode node) {
    Inspection inspection = node.inspect();
    return inspection != null
        && !node.isStoppingFor(Duration.ZERO)
        && inspection.agreed().group(GroupName.DEFAULT).target() == null;
  }

  /** The next episode follows at once if this fault is left out. */
  private void episode(String what, Runnable fault) {
    long before = scene.tally().staged;
    stage.strike(0, what, fault);
    stage.after(
        1,
        () -> {
          if (scene.tally().staged == before) {
            heal();
          }
        });
  }

  /** The master must outlast the fault and its repair without a gap. */
  private void harmless(SimNode master, String what, Runnable fault) {
    episode(
        what,
        () -> {
          fault.run();
          stage.after(3 * wait, this::repair);
          long end = scene.now() + 5 * wait;
          await(
              () -> scene.now() >= end || !master.scripts().isMaster(),
              6 * wait,
              what,
              () -> {
                if (scene.now() < end) {
                  violated("the master has demoted, although only " + what);
                }
                heal();
              });
        });
  }

  private void race() {
    stage.cut(stage.around(0));
    segment.gatewayUp = false;
    segment.isolated = true;
    stage.after(
        2 * wait + SECOND,
        () -> {
          if (stage.isPromotedAnywhere(GroupName.DEFAULT)) {
            violated("a master without peer and gateway");
          }
          segment.gatewayUp = true;
          segment.isolated = false;
          await(
              () -> stage.master() != null,
              6 * wait + 5 * SECOND,
              "neither node takes over",
              this::heal);
        });
  }

  /** Two masters, of which one must be left when ARP or everything works again. */
  private void split(Chance own) {
    scene.oracle().gatewayDecides(true);
    stage.cut(stage.around(0));
    segment.isolated = true;
    stage.after(
        3 * wait,
        () -> {
          segment.isolated = false;
          if (own.once(0.5)) {
            repair();
          }
          stage.after(
              2 * wait + 3 * SECOND,
              () -> {
                if (stage.nodes().stream()
                        .filter(node -> node.scripts().isPromoted(GroupName.DEFAULT))
                        .count()
                    != 1) {
                  violated("not one master after two have met");
                }
                scene.oracle().gatewayDecides(false);
                heal();
              });
        });
  }

  private void lose(SimNode node, Chance own) {
    switch (own.between(0, 5)) {
      case 0 -> node.crash();
      case 1 -> node.killDaemon();
      case 2 -> node.pause();
      case 3 -> node.tell(new Event.Stop("SIGTERM"));
      case 4 -> {
        segment.deafen(node.index());
        stage.cut(stage.outOf(1 - node.index()));
      }
      default -> {
        segment.plug(node.index(), false);
        stage.cut(stage.around(0));
      }
    }
  }

  private void block(Chance own) {
    stage.cut(own.once(0.5) ? stage.around(0) : stage.outOf(own.between(0, 1)));
  }

  private void disturb(Chance own) {
    SimNode node = own.pick(stage.nodes());
    switch (own.between(0, 7)) {
      case 0, 1 -> lose(node, own);
      case 2 -> block(own);
      case 3 -> segment.gatewayUp = !segment.gatewayUp;
      case 4 -> stage.network().worsen(own);
      case 5 -> stage.cut(Stage.WHOLE);
      default -> {
        segment.plug(node.index(), true);
        node.resume();
        stage.start(node);
      }
    }
  }

  private void await(BooleanSupplier condition, long atMost, String otherwise, Runnable then) {
    if (condition.getAsBoolean()) {
      then.run();
    } else if (atMost <= 0) {
      violated(otherwise);
    } else {
      stage.after(POLL, () -> await(condition, atMost - POLL, otherwise, then));
    }
  }

  private void violated(String what) {
    scene.oracle().violated(scene.now(), what + Seasons.beliefs(stage.nodes()));
  }
}
