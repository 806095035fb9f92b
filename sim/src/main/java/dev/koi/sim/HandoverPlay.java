package dev.koi.sim;

import dev.koi.core.lease.Profile;
import dev.koi.core.message.Action;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * One handover after the other (SAFETY G7). A prompt successor must change nothing, and its node
 * must be able to become master. With a late or missing one, or a fault beside it, only the oracle
 * judges.
 */
final class HandoverPlay implements Play {

  private static final long POLL = 5 * Stage.MILLI;
  private static final long SECOND = 1_000 * Stage.MILLI;

  /** Longer than a daemon waits before it refuses. */
  private static final long REFUSED_AFTER = 15 * SECOND;

  private final Scene scene;
  private final Stage stage;
  private final Chance chance;

  HandoverPlay(Scene scene, Stage stage, Chance chance) {
    this.scene = scene;
    this.stage = stage;
    this.chance = chance;
  }

  /** One node with a store, or three or four with a store or without. */
  static Shape shape(Chance chance) {
    int nodes = chance.once(0.15) ? 1 : chance.between(3, 4);
    List<Shape.Machine> machines = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      int drift = chance.between(-Shape.MOST_DRIFT, Shape.MOST_DRIFT);
      machines.add(new Shape.Machine(String.valueOf((char) ('a' + i)), i < 3, true, 0, drift));
    }
    Shape.Carrier carrier = chance.once(0.5) ? Shape.Carrier.PROMOTE : Shape.Carrier.START;
    Shape.Service service =
        new Shape.Service("s", null, false, EnumSet.allOf(Action.class), carrier);
    boolean store = nodes == 1 || chance.once(0.7);
    return new Shape(
        machines,
        Math.min(nodes, 3) / 2 + 1,
        Profile.NORMAL,
        1,
        false,
        List.of(service),
        true,
        store,
        true,
        chance.once(0.3),
        Set.of(),
        null);
  }

  @Override
  public void begin() {
    heal();
  }

  private void heal() {
    stage.nodes().forEach(node -> node.scripts().habits().deceive(false));
    stage.heal();
    stage.after(4 * SECOND, this::next);
  }

  private void next() {
    SimNode master = stage.master();
    SimNode leader = stage.leader();
    if (master == null || leader == null) {
      stage.after(SECOND, this::next);
      return;
    }
    boolean calm = chance.once(0.4);
    SimNode node = chance.once(calm ? 0.5 : 0.85) ? master : chance.pick(stage.nodes());
    if (!scene.shape().store() && node == leader) {
      node.killDaemon(); // it would refuse; another one leads next
      stage.after(SECOND, this::heal);
      return;
    }
    Duration gap = Duration.ofNanos(calm ? chance.millis(5, 300) : chance.millis(300, 1_100));
    node.successor = new SimHandovers.Fate(true, calm || chance.once(0.85) ? gap : null);
    Chance own = chance.fork();
    int before = node.handedOver;
    stage.strike(
        0,
        node.name() + " hands over: " + node.successor,
        () -> stage.ask(node, Request.of(Command.HANDOVER)));
    await(
        () -> node.handedOver > before,
        REFUSED_AFTER,
        calm ? () -> expectNoChange(node) : () -> disturb(node, own),
        this::heal);
  }

  private void await(BooleanSupplier condition, long atMost, Runnable then, Runnable otherwise) {
    if (condition.getAsBoolean()) {
      then.run();
    } else if (atMost <= 0) {
      otherwise.run();
    } else {
      stage.after(POLL, () -> await(condition, atMost - POLL, then, otherwise));
    }
  }

  private void expectNoChange(SimNode node) {
    long before = node.scripts().changes();
    SimNode master = stage.master();
    stage.after(
        2_500 * Stage.MILLI,
        () -> {
          if (master != null && (node.scripts().changes() != before || stage.master() != master)) {
            violated("a prompt handover of " + node.name() + " ran a script or moved the master");
          }
          expectCandidate(node);
        });
  }

  private void expectCandidate(SimNode node) {
    stage.order(node, Command.PROMOTE, node.name());
    await(
        () -> stage.master() == node,
        20 * SECOND,
        () -> stage.after(SECOND, this::next),
        () -> violated(node.name() + " cannot become master after its handover"));
  }

  /** While the old daemon is gone, or soon after its successor came. */
  private void disturb(SimNode node, Chance own) {
    long at = own.millis(0, 1_200);
    node.scripts().habits().deceive(own.once(0.7));
    switch (own.between(0, 5)) {
      case 0, 1, 2 ->
          stage.strike(0, node.name() + " is cut off", () -> stage.cut(stage.around(node.index())));
      case 3 -> stage.strike(at, node.name() + " is killed", node::killDaemon);
      case 4 ->
          stage.strike(
              at, "a guard of " + node.name() + " is killed", () -> node.strikeGuard(0, true));
      default -> {}
    }
    if (own.once(0.5)) {
      stage.strike(at, node.name() + " stands still", node::pause);
    }
    stage.after(3_500 * Stage.MILLI, this::heal);
  }

  private void violated(String what) {
    scene.oracle().violated(scene.now(), what);
  }
}
