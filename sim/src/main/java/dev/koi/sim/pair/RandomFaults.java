package dev.koi.sim.pair;

import dev.koi.core.name.Tiebreak;
import dev.koi.sim.Chance;
import java.time.Duration;
import java.util.List;

/** Faults in any order, half of them right after a node's role, term or configuration changes. */
final class RandomFaults {

  private final PairWorld world;
  private final Driver driver;
  private final Chance chance;

  RandomFaults(PairWorld world, Driver driver, Chance chance) {
    this.world = world;
    this.driver = driver;
    this.chance = chance;
  }

  void strike(int count) {
    for (int i = 0; i < count && driver.isRunning(); i++) {
      chance.pick(faultsOf(chance.pick(world.pair))).run();
      pause();
    }
  }

  private List<Runnable> faultsOf(Machine machine) {
    PairNetwork network = world.network;
    return List.of(
        machine::crash,
        machine::start,
        () -> world.pair.forEach(Machine::start),
        () -> {
          machine.crash();
          machine.start();
        },
        () -> machine.leave(chance.pick(List.of(Withdrawal.Purpose.values()))),
        () -> machine.disk(chance.pick(List.of(Journal.Condition.values()))),
        () -> machine.agent.behaviour = chance.pick(FenceAgent.BRIEF),
        () -> world.operator.leader().ifUp(PairNode::transfer),
        () -> world.pair.forEach(world.operator::confirmDead),
        () ->
            world.operator.configure(
                chance.pick(List.of(Tiebreak.NONE, Tiebreak.MANUAL, Tiebreak.FENCE))),
        world.operator::addThird,
        () ->
            network.drop(
                chance.pick(List.of(PairNetwork.ALL, PairNetwork.RAFT, PairNetwork.PROBES))),
        () -> network.drop(envelope -> envelope.to().name().equals(machine.name())),
        () -> network.degrade(chance.between(2, 300), chance.between(0, 40) / 100.0),
        network::replay,
        network::heal);
  }

  /** Stops, starts, handovers and transfers that overlap in any way must get nobody fenced. */
  void dailyWork() {
    world.oracle.forbidsFences = true;
    world.network.degrade(chance.between(2, 40), 0);
    for (int i = 0; i < 10 && driver.isRunning(); i++) {
      Machine machine = chance.pick(world.pair);
      if (!machine.isUp()) {
        machine.start();
      } else if (chance.once(0.2)) {
        machine.ifUp(PairNode::transfer);
      } else {
        machine.leave(chance.pick(List.of(Withdrawal.Purpose.values())));
      }
      pause();
    }
  }

  private void pause() {
    if (chance.once(0.5)) {
      driver.pass(Duration.ofNanos(chance.anyMillis(2, 3_000)).toMillis());
      return;
    }
    long target = world.oracle.changes() + chance.between(1, 5);
    driver.await(1_500, () -> world.oracle.changes() >= target);
  }
}
