package dev.koi.sim.pair;

import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.pair.ServingAbility;
import dev.koi.core.raft.Stored;
import dev.koi.sim.Chance;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What outlasts a process: the journal, the configuration and the fence agent. */
final class Machine {

  final FenceAgent agent;
  Journal journal;
  Tiebreak wanted = Tiebreak.NONE;
  ServingAbility ability = ServingAbility.FULL;
  boolean inMaintenance;

  /** The highest that it has known, in any store. */
  int generation;

  private final PairWorld world;
  private final Chance chance;
  private @Nullable PairNode node;

  Machine(PairWorld world, Journal journal, Chance chance) {
    this.world = world;
    this.journal = journal;
    this.chance = chance;
    this.agent = new FenceAgent(world.timeline, chance.fork());
  }

  NodeName name() {
    return journal.member.name();
  }

  boolean isUp() {
    return node != null;
  }

  /** Whether it runs a member of which this is true. */
  boolean is(Predicate<PairNode> condition) {
    return node != null && node.hasMember() && condition.test(node);
  }

  boolean leads() {
    return is(running -> running.state().mayAct());
  }

  void ifUp(Consumer<PairNode> event) {
    if (node != null) {
      PairNode running = node;
      running.handle(() -> event.accept(running));
    }
  }

  void start() {
    if (node == null) {
      say("starts");
      node = new PairNode(world, this, chance.fork());
    }
  }

  void crash() {
    if (node != null) {
      say("is off");
      node.end();
      node = null;
      journal.close();
    }
  }

  void leave(Withdrawal.Purpose purpose) {
    say("withdraws: " + purpose);
    ifUp(running -> running.withdraw(purpose));
  }

  void disk(Journal.Condition condition) {
    if (journal.condition != condition) {
      say("disk: " + condition);
      journal.condition = condition;
    }
  }

  /** An empty journal for a new member of that store. */
  Journal joining(UUID store) {
    return new Journal(world, chance.fork(), store, world.newMember(name()), Stored.joiner());
  }

  void say(Object what) {
    world.trace.say(name().text(), what::toString);
  }

  @Override
  public String toString() {
    return name() + (node == null ? " is off" : " has " + node.state().members());
  }
}
