package dev.koi.sim;

import dev.koi.core.lease.Timing;
import dev.koi.wire.api.Command;
import java.util.ArrayList;
import java.util.List;

/**
 * Short plays, each of which leads to the one instant at which a lease that was counted a little wrong has
 * two masters. Chance meets these instants once in twenty worlds. The master is always the one with the slow
 * clock, and its service mostly goes down at the very end of its lease ({@link Lasting}).
 */
final class Instants implements Play {

  private final Scene scene;
  private final Stage stage;
  private final SimNetwork network;
  private final Chance chance;

  Instants(Scene scene, Stage stage, Chance chance) {
    this.scene = scene;
    this.stage = stage;
    this.network = stage.network();
    this.chance = chance;
  }

  @Override
  public void begin() {
    stage.nodes().forEach(node -> stage.after(chance.anyMillis(1, 300), () -> stage.start(node)));
    stage.after(1_000 * Stage.MILLI, this::again);
  }

  private void again() {
    SimNode master = stage.master();
    SimNode leader = stage.leader();
    Timing lease = master == null ? null : Stage.lease(master);
    SimNode slow = slow();
    if (master == null || leader == null || lease == null) {
      stage.after(50 * Stage.MILLI, this::again);
    } else if (master != slow) {
      stage.order(leader, Command.PROMOTE, slow.name());
      stage.after(600 * Stage.MILLI, this::again);
    } else {
      Chance own = chance.fork();
      long at = master == leader ? answersUnderWay(master, own) : other(master, leader, lease, own);
      stage.after(at + lease.electorWait().toNanos() + 300 * Stage.MILLI, this::heal);
    }
  }

  private SimNode slow() {
    List<Shape.Machine> machines = scene.shape().machines();
    for (SimNode node : stage.nodes()) {
      if (machines.get(node.index()).drift() < 0) {
        return node;
      }
    }
    throw new IllegalStateException("no clock is slow in " + machines);
  }

  private long other(SimNode master, SimNode leader, Timing lease, Chance own) {
    if (lease.equals(Edge.USUAL)) {
      return leaderAsleep(master, own);
    }
    return switch (own.between(0, 2)) {
      case 0 -> lateAnswers(master, own);
      case 1 -> leaderAlone(master, leader, own);
      default -> lateRelease(master, own);
    };
  }

  /**
   * The master leads, and is cut off while what the others answered it is still on its way: that confirms
   * nothing that was asked after they had heard it last.
   */
  private long answersUnderWay(SimNode master, Chance own) {
    long way = own.millis(100, 130);
    stage.strike(
        0,
        "answers to " + master.name() + " are slow: " + Timeline.show(way),
        () -> others(master).forEach(o -> network.slow(o.index(), master.index(), way)));
    return alone(own.millis(600, 900), master);
  }

  /**
   * A RENEW arrives just before the leader's next heartbeat, long after the answers to the last one. So it
   * wakes a leader that has not read its clock for longer than the W of a short lease has to spare.
   */
  private long leaderAsleep(SimNode master, Chance own) {
    long at = own.millis(600, 900);
    stage.strike(at, "nobody hears " + master.name(), () -> stage.cut(stage.outOf(master.index())));
    return at;
  }

  /** All ways are long, and what the master hears last was true when it was asked, not when it came. */
  private long lateAnswers(SimNode master, Chance own) {
    long way = own.millis(1, 60);
    stage.strike(0, "slow network: " + Timeline.show(way), () -> network.slow(way, way / 8));
    return alone(own.millis(400, 700), master);
  }

  /**
   * One elector has heard nobody for long when the leader loses the other, who is the master: now the leader
   * alone knows how late it has answered it last, and it has to tell the next one, or itself.
   */
  private long leaderAlone(SimNode master, SimNode leader, Chance own) {
    List<SimNode> rest = others(master);
    rest.remove(leader);
    int third = stage.around(rest.getFirst().index());
    int all = third | stage.around(master.index());
    long at = own.millis(500, 900);
    stage.strike(0, rest.getFirst().name() + " is cut off", () -> stage.cut(third));
    stage.strike(at, "all are cut off", () -> stage.cut(all));
    return alone(at + own.millis(350, 500), master);
  }

  /**
   * The master's lease lapses for it is heard late, so that its release is late too; as soon as that has left
   * all is well again. What it released it must not take once more.
   */
  private long lateRelease(SimNode master, Chance own) {
    long way = own.millis(400, 600);
    stage.strike(
        0,
        master.name() + " is heard late: " + Timeline.show(way),
        () -> {
          master.scripts().habits().obey(true);
          others(master).forEach(o -> network.slow(master.index(), o.index(), way));
          awaitRelease(master);
        });
    return 1_500 * Stage.MILLI;
  }

  private void awaitRelease(SimNode master) {
    var inspection = master.inspect();
    if (inspection == null || inspection.answered().isEmpty()) {
      network.clear();
    } else {
      stage.after(Stage.MILLI / 2, () -> awaitRelease(master));
    }
  }

  /** The master is cut off, and those who are left have a good network. */
  private long alone(long at, SimNode master) {
    stage.strike(
        at,
        master.name() + " is cut off",
        () -> {
          stage.cut(stage.around(master.index()));
          network.clear();
        });
    return at;
  }

  private List<SimNode> others(SimNode than) {
    List<SimNode> others = new ArrayList<>(stage.nodes());
    others.remove(than);
    return others;
  }

  private void heal() {
    stage.nodes().forEach(node -> node.scripts().habits().obey(false));
    stage.heal();
    stage.after(chance.millis(300, 800), this::again);
  }
}
