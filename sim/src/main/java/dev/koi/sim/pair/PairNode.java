package dev.koi.sim.pair;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.collect.Bytes;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.MemberId;
import dev.koi.core.pair.PairAction;
import dev.koi.core.pair.PairFacts;
import dev.koi.core.pair.PairMonitor;
import dev.koi.core.raft.Ballot;
import dev.koi.core.raft.Envelope;
import dev.koi.core.raft.Generations;
import dev.koi.core.raft.Members;
import dev.koi.core.raft.MembersChange;
import dev.koi.core.raft.PairView;
import dev.koi.core.raft.Raft;
import dev.koi.core.raft.RaftInput;
import dev.koi.core.raft.RaftMessage.PairProbe;
import dev.koi.core.raft.RaftOutput;
import dev.koi.core.raft.RaftSettings;
import dev.koi.core.raft.RaftState;
import dev.koi.core.raft.RaftStep;
import dev.koi.core.raft.Snapshot;
import dev.koi.core.raft.Stored;
import dev.koi.sim.Chance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** One process: the real {@link Raft} and {@link PairMonitor}, connected as in the daemon. */
final class PairNode {

  private static final Duration WAIT = Duration.ofSeconds(1);
  private static final Duration HEARTBEAT = Duration.ofMillis(70);
  private static final PairFacts.Times TIMES = new PairFacts.Times(WAIT, WAIT, FenceAgent.TIMEOUT);

  /** The defaults of {@code fence.delay} and {@code fence.timeout}. */
  private static final PairFacts.Times IPMI_TIMES =
      new PairFacts.Times(WAIT, Duration.ofSeconds(22), Duration.ofSeconds(60));

  private static final RaftSettings.Pace PACE =
      new RaftSettings.Pace(
          HEARTBEAT, Duration.ofMillis(250), Duration.ofMillis(400), Duration.ZERO);
  private static final RaftSettings.Limits LIMITS =
      new RaftSettings.Limits(1_000, 8, 2, 2_000, 2_000);

  final PairMonitor monitor;
  private final PairWorld world;
  private final Machine machine;
  private final Chance chance;
  private RaftState state;
  private @Nullable Withdrawal withdrawal;
  private boolean replacing;
  private boolean ended;

  PairNode(PairWorld world, Machine machine, Chance chance) {
    this.world = world;
    this.machine = machine;
    this.chance = chance;
    this.monitor = new PairMonitor(chance.draw(), chance::draw, world.now());
    this.state = readJournal();
    later(0, this::tick);
  }

  private Raft raft() {
    return new Raft(new RaftSettings(machine.journal.store, machine.journal.member, PACE, LIMITS));
  }

  private RaftState readJournal() {
    return raft().begin(machine.journal.stored(), world.now(), chance.draw());
  }

  RaftState state() {
    return state;
  }

  PairView view() {
    return PairView.of(machine.journal.member, state);
  }

  PairFacts facts() {
    Journal journal = machine.journal;
    return new PairFacts(
        journal.store,
        journal.member,
        state,
        machine.wanted,
        FeatureLevel.SUPPORTED,
        journal.rejoined,
        journal.isStalled(),
        machine.inMaintenance,
        !isStopping() && world.pair.stream().noneMatch(each -> each.inMaintenance),
        machine.ability,
        world.defaultTimes ? IPMI_TIMES : TIMES,
        world.now());
  }

  private boolean isStopping() {
    return withdrawal != null && withdrawal.purpose == Withdrawal.Purpose.STOP;
  }

  boolean isWithdrawing() {
    return withdrawal != null;
  }

  boolean hasMember() {
    return !ended && !replacing;
  }

  void end() {
    ended = true;
  }

  void withdraw(Withdrawal.Purpose purpose) {
    if (!isStopping()) {
      withdrawal = new Withdrawal(purpose, world.now());
    }
  }

  void transfer() {
    apply(new RaftInput.Transfer(0, null));
  }

  /** One turn of the event loop. */
  void handle(Runnable event) {
    if (hasMember()) {
      event.run();
    }
    if (hasMember()) {
      perform(monitor.step(facts()));
      Withdrawal current = withdrawal;
      if (current != null && current.step(this)) {
        withdrawal = null;
        withdrawn(current.purpose);
      }
    }
  }

  private void withdrawn(Withdrawal.Purpose purpose) {
    switch (purpose) {
      case STOP -> machine.crash();
      case HANDOVER -> {
        world.oracle.reach(Milestone.HANDOVERS);
        machine.crash();
        machine.start();
        if (monitor.isAnswered()) {
          machine.ifUp(successor -> successor.monitor.inheritAnswer());
        }
      }
      case ABANDONED_HANDOVER -> {}
    }
  }

  private void later(long nanos, Runnable work) {
    world.timeline.after(
        nanos,
        () -> {
          if (!ended) {
            work.run();
          }
        });
  }

  private void tick() {
    later(chance.millis(30, 60), this::tick);
    handle(() -> {
      if (state.leads()) {
        lead();
      }
      apply(new RaftInput.Tick());
      if (!state.isSavingSnapshot() && chance.once(0.03)) {
        apply(new RaftInput.SnapshotTaken(state.commit(), Bytes.wrap(new byte[1_500])));
      }
    });
  }

  private void lead() {
    if (!world.idle && chance.once(0.2)) {
      byte[] command = new byte[8];
      chance.fill(command);
      apply(new RaftInput.Propose(0, List.of(Bytes.wrap(command))));
      apply(new RaftInput.Read(world.timeline.now()));
    }
    MemberId peer = view().peer();
    if (peer != null && !world.network.isCut()) {
      exchangeHeartbeats(peer, world.machine(peer.name()));
    }
  }

  /** The daemons' own heartbeats stand in for Raft's, and show the leader a new member. */
  private void exchangeHeartbeats(MemberId peer, Machine other) {
    MemberId self = machine.journal.member;
    if (!other.isUp() || !other.journal.store.equals(machine.journal.store)) {
      return;
    }
    if (!other.journal.member.equals(peer)) {
      apply(new RaftInput.ChangeMembers(0, new MembersChange.AddLearner(other.journal.member)));
    } else if (other.is(
        node -> self.equals(node.state.leader()) && node.state.term() == state.term())) {
      other.ifUp(node -> node.apply(new RaftInput.LeaderHeard(self, state.term(), Duration.ZERO)));
      apply(
          new RaftInput.Beat(
              world.now().plus(HEARTBEAT), Map.of(peer, world.now()), Duration.ZERO));
    }
  }

  void receive(Envelope envelope) {
    if (!(envelope.message() instanceof PairProbe probe)) {
      apply(new RaftInput.Received(envelope));
    } else if (envelope.to().equals(machine.journal.member)) {
      perform(monitor.received(facts(), envelope, probe));
    }
  }

  void apply(RaftInput input) {
    RaftStep step = raft().step(state, input, world.now(), chance.draw());
    state = step.state();
    step.reasons().forEach(machine::say);
    world.oracle.stepped(machine, input, step);
    for (RaftOutput output : step.outputs()) {
      if (output instanceof RaftOutput.Persist persist) {
        machine.journal.write(persist, result -> handle(() -> apply(result)));
      } else if (output instanceof RaftOutput.Send send) {
        world.network.send(send.envelope());
      } else if (output instanceof RaftOutput.Ended) {
        world.oracle.reach(Milestone.FULL_DISKS);
        later(WAIT.toNanos(), this::reopen);
      }
    }
  }

  private void reopen() {
    if (machine.journal.condition == Journal.Condition.FULL) {
      later(WAIT.toNanos(), this::reopen);
    } else {
      handle(() -> state = readJournal());
    }
  }

  void perform(List<PairAction> actions) {
    for (PairAction action : actions) {
      switch (action) {
        case PairAction.Apply apply -> apply(apply.input());
        case PairAction.Send send -> {
          MemberId to = world.machine(send.to()).journal.member;
          world.network.send(
              new Envelope(machine.journal.store, machine.journal.member, to, 1, send.probe()));
        }
        case PairAction.StartAgent start -> {
          machine.say(start);
          world.oracle.fences(machine);
          machine.agent.run(
              world.machine(start.peer()),
              () -> agentEnded(start.run(), null),
              () -> agentEnded(start.run(), "exit code 1"));
        }
        case PairAction.KillAgent kill -> machine.say(kill);
        case PairAction.FoundStore found -> found(found);
        case PairAction.Rejoin rejoin ->
            replace(
                machine.joining(rejoin.store()),
                () -> world.oracle.reach(Milestone.AUTOMATIC_REJOINS));
      }
    }
  }

  private void agentEnded(long run, @Nullable String failure) {
    handle(() -> perform(monitor.agentEnded(facts(), run, failure)));
  }

  private void found(PairAction.FoundStore found) {
    UUID parent = machine.journal.store;
    MemberId id = world.newMember(machine.name());
    Members members = Members.alone(id, found.peer(), found.pair());
    Snapshot first = new Snapshot(new Snapshot.Head(state.last() + 1, 1, members, 0), Bytes.NONE);
    Stored stored = new Stored(new Ballot(1, null), first, List.of());
    replace(
        new Journal(world, chance.fork(), world.newUuid(), id, stored),
        () -> {
          monitor.founded();
          Epoch next = Epoch.of(machine.generation + 1, 1);
          machine.generation = Generations.of(id, members).atLeast(next).generation();
          world.oracle.founded(machine.journal.store, parent, machine.generation);
        });
  }

  /** A crash before the new journal is in place leaves the old one. */
  private void replace(Journal next, Runnable done) {
    machine.say("changes to store " + next.store);
    replacing = true;
    machine.journal.close();
    later(
        chance.millis(1, 100),
        () -> {
          machine.journal = next;
          state = readJournal();
          replacing = false;
          handle(done);
        });
  }
}
