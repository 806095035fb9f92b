package dev.koi.sim.pair;

import dev.koi.core.name.Tiebreak;
import dev.koi.sim.Chance;
import dev.koi.sim.Faults;
import java.util.List;

/** Plays one round: the pair must recover from the round before, and then meets new faults. */
final class Rounds {

  /** Covers an agent's time-out, a stop's patience, the latest message and several elections. */
  private static final int RECOVERY_MILLIS = 20_000;

  /** The wish to leave outlasts an abandoned handover by a second. */
  private static final int STABLE_MILLIS = 1_100;

  private static final int REPAIR_MILLIS = 250;

  private enum Kind {
    RANDOM_FAULTS,
    DAILY_WORK,
    STOP_AFTER_START,
    STANDBY_DISK,
    ONE_LOSS,
    SURVIVORS_IN_TURN,
    LOST_PROMOTION,
    PARTITION,
    SLOW_DEVICES,
    CABLE_WORK,
    UNNOTICED_DEPARTURE,
    INTERRUPTED_CHANGE,
    THIRD_NODE,
  }

  private final PairWorld world;
  private final Driver driver;
  private final Chance chance;

  Rounds(PairWorld world, Driver driver, Chance chance) {
    this.world = world;
    this.driver = driver;
    this.chance = chance;
  }

  void play(Faults faults) {
    recover();
    Kind kind = chance.once(0.2) ? Kind.RANDOM_FAULTS : chance.pick(List.of(Kind.values()));
    if (!driver.isRunning() || !faults.strike("", kind::toString)) {
      return;
    }
    world.idle = chance.once(0.25);
    RandomFaults random = new RandomFaults(world, driver, chance);
    StagedFaults staged = new StagedFaults(world, driver, chance);
    switch (kind) {
      case RANDOM_FAULTS -> random.strike(chance.between(5, 25));
      case DAILY_WORK -> random.dailyWork();
      case STOP_AFTER_START -> staged.stopAfterStart();
      case STANDBY_DISK -> staged.standbyDisk();
      case ONE_LOSS -> staged.oneLoss();
      case SURVIVORS_IN_TURN -> staged.survivorsInTurn();
      case LOST_PROMOTION -> staged.lostPromotion();
      case PARTITION -> staged.partition();
      case SLOW_DEVICES -> staged.slowDevices();
      case CABLE_WORK -> staged.cableWork();
      case UNNOTICED_DEPARTURE -> staged.unnoticedDeparture();
      case INTERRUPTED_CHANGE -> staged.interruptedChange();
      case THIRD_NODE -> staged.thirdNode();
    }
    if (!world.oracle.forbidsFences) {
      random.strike(chance.between(0, 3));
    }
  }

  private void recover() {
    PairOperator operator = world.operator;
    world.network.heal();
    if (!operator.leader().wanted.usesStore() || chance.once(0.3)) {
      operator.configure(chance.once(0.7) ? Tiebreak.FENCE : Tiebreak.MANUAL);
    }
    for (int waited = 0; waited < RECOVERY_MILLIS && driver.isRunning(); waited += REPAIR_MILLIS) {
      operator.repair();
      driver.pass(REPAIR_MILLIS);
      if (!driver.await(STABLE_MILLIS, () -> !operator.isHealthy()) && driver.isRunning()) {
        world.oracle.reach(Milestone.RECOVERIES);
        world.oracle.forbidsFences = false;
        world.third.crash();
        return;
      }
    }
    if (driver.isRunning()) {
      world.oracle.violated("the pair does not recover: " + world.pair);
    }
  }
}
