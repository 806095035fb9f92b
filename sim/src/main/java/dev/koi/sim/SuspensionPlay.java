package dev.koi.sim;

import dev.koi.core.lease.Timing;
import dev.koi.node.port.Event;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.List;

/**
 * In each round a master's lease lapses, and something else may happen at the same time (SAFETY S1
 * to S7). Afterwards a master must serve again, and no tree may stay frozen.
 */
final class SuspensionPlay implements Play {

  private static final long SECOND = 1_000 * Stage.MILLI;
  private static final long SETTLES_WITHIN = 25 * SECOND;

  private final Scene scene;
  private final Stage stage;
  private final Chance chance;
  private final SimReplication data;
  private final Timing lease;
  private boolean maintained;

  SuspensionPlay(Scene scene, Stage stage, Chance chance) {
    this.scene = scene;
    this.stage = stage;
    this.chance = chance;
    this.data = new SimReplication(scene, stage.nodes(), stage.network(), chance.fork());
    this.lease = scene.shape().profile().lease();
  }

  @Override
  public void begin() {
    data.begin();
    settle(SETTLES_WITHIN);
  }

  private void settle(long deadline) {
    stage.heal();
    stage.nodes().forEach(node -> node.scripts().removalFails = false);
    SimNode leader = stage.leader();
    if (maintained && leader != null) {
      stage.ask(leader, Request.maintenance(false));
    }
    int acknowledged = data.acknowledged();
    stage.after(SECOND, () -> judge(acknowledged, deadline));
  }

  private void judge(int acknowledged, long deadline) {
    SimNode master = stage.master();
    boolean writes = data.replicas().isEmpty() || data.acknowledged() > acknowledged;
    boolean frozen = stage.nodes().stream().anyMatch(node -> node.scripts().hasFrozenTree());
    if (master != null && writes && !frozen && stage.nodes().stream().allMatch(this::isBack)) {
      scene.tally().settled++;
      stage.after(chance.anyMillis(10, 4_000), () -> round(master, chance.fork()));
    } else if (scene.now() < deadline) {
      settle(deadline);
    } else {
      String what = frozen ? "a tree stays frozen" : "the cluster does not settle";
      scene.oracle().violated(scene.now(), what + " after a suspension: " + data.replicas());
    }
  }

  private boolean isBack(SimNode node) {
    var seen = node.inspect();
    return seen != null && !seen.agreed().maintenance() && !node.isStoppingFor(Duration.ZERO);
  }

  private void round(SimNode master, Chance own) {
    long soft = lease.soft().toMillis();
    long wait = lease.electorWait().toMillis();
    long length = own.millis(soft * 3 / 4, own.once(0.6) ? wait : 3 * wait);
    boolean guardsRun = disturb(master, length, own.fork());
    stage.after(SECOND + length, () -> endDisturbance(master));
    if (guardsRun && own.once(0.7)) {
      // Around the beginning of the disturbance, the suspension, and the resumption.
      long instant = SECOND + own.pick(List.of(0L, lease.soft().toNanos(), length));
      accompany(master, instant + own.millis(0, 600) - 300 * Stage.MILLI, own);
    }
    stage.after(2 * SECOND + length, () -> settle(scene.now() + SETTLES_WITHIN));
  }

  private void endDisturbance(SimNode master) {
    if (master.scripts().isServiceFrozen(SuspensionShape.POOLER.name())) {
      scene.oracle().violated(scene.now(), "the pooler is frozen on " + master.name());
    }
    stage.heal();
  }

  /** Lets the lease lapse in a second. Returns whether the guards run meanwhile. */
  private boolean disturb(SimNode master, long length, Chance own) {
    int alone = stage.around(master.index());
    int mute = stage.outOf(master.index());
    String time = " for " + Timeline.show(length);
    switch (own.between(0, 6)) {
      case 0 -> cut(master.name() + " cannot send" + time, mute);
      case 1 -> cut(master.name() + " cannot receive" + time, alone & ~mute);
      case 2 -> cut("all are cut off" + time, stage.around(0) | stage.around(1));
      case 3 -> stage.strike(SECOND, master.name() + " stands still" + time, master::pause);
      case 4 -> {
        stage.strike(
            SECOND,
            "all stand still" + time,
            () -> stage.nodes().forEach(SimNode::pauseWithGuards));
        return false;
      }
      default -> cut(master.name() + " is cut off" + time, alone);
    }
    return true;
  }

  private void cut(String what, int directions) {
    stage.strike(SECOND, what, () -> stage.cut(directions));
  }

  private void accompany(SimNode master, long at, Chance own) {
    String name = master.name();
    SimNode any = own.pick(stage.nodes());
    int guard = own.between(0, 1);
    switch (own.between(0, 9)) {
      case 0 -> stage.strike(at, name + " is killed", master::killDaemon);
      case 1 -> stage.strike(at, "a guard is killed", () -> master.strikeGuard(guard, true));
      case 2 -> stage.strike(at, "a guard stands still", () -> master.strikeGuard(guard, false));
      case 3 ->
          stage.strike(
              at, name + " is stopped", () -> master.tell(new Event.Stop("simulated SIGTERM")));
      case 4 -> stage.strike(at, any.name() + " crashes", any::crash);
      case 5 ->
          stage.strike(
              at, "move to " + any.name(), () -> stage.order(any, Command.PROMOTE, any.name()));
      case 6 -> stage.strike(at, "removals fail", () -> master.scripts().removalFails = true);
      case 7 -> {
        master.successor = new SimHandovers.Fate(true, Duration.ofNanos(own.anyMillis(20, 900)));
        stage.strike(
            at - 300 * Stage.MILLI,
            name + " hands over",
            () -> stage.ask(master, Request.of(Command.HANDOVER)));
      }
      default -> {
        maintained = true;
        stage.strike(at, "maintenance", () -> stage.ask(any, Request.maintenance(true)));
      }
    }
  }
}
