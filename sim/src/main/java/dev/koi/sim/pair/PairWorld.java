package dev.koi.sim.pair;

import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeName;
import dev.koi.core.raft.Members;
import dev.koi.core.raft.Stored;
import dev.koi.core.time.Moment;
import dev.koi.sim.Chance;
import dev.koi.sim.Faults;
import dev.koi.sim.Subject;
import dev.koi.sim.Timeline;
import dev.koi.sim.Trace;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Two machines, a third that tries to join, and rounds of faults, all from one seed. */
final class PairWorld {

  final Timeline timeline = new Timeline();
  final Trace trace;
  final PairOracle oracle;
  final PairNetwork network;
  final PairOperator operator;
  final List<Machine> pair;
  final Machine third;
  final List<Machine> machines;

  /** Without clients Raft falls silent, so no later message makes up for a lost one. */
  boolean idle;

  /** Most rounds shorten the times of a fence, so that more happens in a run. */
  boolean defaultTimes;

  private final Chance chance;
  private long uuids;

  PairWorld(long seed, @Nullable PrintStream reader) {
    chance = new Chance(seed);
    trace = new Trace(timeline, reader);
    oracle = new PairOracle(this);
    network = new PairNetwork(this, chance.fork());
    operator = new PairOperator(this, chance.fork());
    UUID store = newUuid();
    List<MemberId> founders = List.of(newMember(new NodeName("a")), newMember(new NodeName("b")));
    Stored founding = Stored.founder(Members.of(founders));
    pair = founders.stream().map(id -> newMachine(store, id, founding)).toList();
    third = newMachine(store, newMember(new NodeName("c")), Stored.joiner());
    machines = List.of(pair.getFirst(), pair.getLast(), third);
  }

  private Machine newMachine(UUID store, MemberId id, Stored stored) {
    return new Machine(this, new Journal(this, chance.fork(), store, id, stored), chance.fork());
  }

  /** Runs until this much virtual time has passed, or the first violation. */
  Subject.Told run(Duration length, @Nullable Set<String> only) {
    Faults faults = new Faults(timeline, trace, only);
    Driver driver = new Driver(this, length);
    try {
      while (driver.isRunning()) {
        new Rounds(this, driver, chance.fork()).play(faults);
      }
    } catch (RuntimeException e) {
      oracle.violated("a node broke down: " + e);
    }
    return new Subject.Told(trace.hash(), oracle.violations(), List.of(), faults.struck());
  }

  Moment now() {
    return Moment.ofNanos(timeline.now());
  }

  UUID newUuid() {
    return new UUID(++uuids, 0);
  }

  MemberId newMember(NodeName name) {
    return new MemberId(name, newUuid());
  }

  Machine machine(NodeName name) {
    for (Machine machine : machines) {
      if (machine.name().equals(name)) {
        return machine;
      }
    }
    throw new IllegalArgumentException("there is no machine " + name);
  }

  Machine peerOf(Machine machine) {
    return pair.get(1 - pair.indexOf(machine));
  }
}
