package dev.koi.sim.pair;

import dev.koi.core.name.NodeName;
import dev.koi.core.raft.Entry;
import dev.koi.core.raft.Members;
import dev.koi.core.raft.RaftInput;
import dev.koi.core.raft.RaftOutput;
import dev.koi.core.raft.RaftState;
import dev.koi.core.raft.RaftStep;
import dev.koi.core.reason.RaftReason;
import dev.koi.core.time.Moment;
import dev.koi.sim.Timeline;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/** The invariants of model/pair.pml, and those about leases and needless fences. */
final class PairOracle {

  private record Position(long term, long index) {}

  /** What all members of one store have done. */
  private static final class History {
    final Map<Long, Entry> committed = new HashMap<>();
    final Map<Position, Entry> saved = new HashMap<>();
    final Set<UUID> ancestors = new HashSet<>();
    int generation;

    /** When the latest lease that a leader has confirmed was asked for, and that leader's term. */
    long leaseAsked;

    long leaseTerm;
  }

  /** Set during rounds whose faults are no reason to switch a machine off. */
  boolean forbidsFences;

  private final PairWorld world;
  private final Map<UUID, History> stores = new HashMap<>();
  private final Map<NodeName, Moment> waitsFrom = new HashMap<>();
  private final Set<Integer> generations = new HashSet<>();
  private final Set<Long> released = new HashSet<>();
  private final Map<Milestone, Long> reached = new EnumMap<>(Milestone.class);
  private List<String> violations = List.of();
  private long changes;

  PairOracle(PairWorld world) {
    this.world = world;
  }

  void stepped(Machine machine, RaftInput input, RaftStep step) {
    History history = history(machine.journal.store);
    RaftState state = step.state();
    for (RaftOutput output : step.outputs()) {
      if (output instanceof RaftOutput.Commit commit) {
        commit.entries().forEach(entry -> committed(machine, history, entry));
      } else if (output instanceof RaftOutput.Elected elected) {
        waitsFrom.put(machine.name(), elected.confirmed());
      } else if (output instanceof RaftOutput.ReadReady read && read.id() > history.leaseAsked) {
        history.leaseAsked = read.id();
        history.leaseTerm = state.term();
      }
    }
    if (!step.reasons().isEmpty() || input instanceof RaftInput.UpdatePair) {
      changes++;
    }
    step.reasons().forEach(reason -> note(reason, input, state));
    if (state.leads()) {
      checkLeader(machine, history, state);
    }
  }

  private void checkLeader(Machine machine, History history, RaftState state) {
    if (acts(world.pair.getFirst()) && acts(world.pair.getLast())) {
      violated("two leaders act alone");
    }
    long from = Objects.requireNonNull(waitsFrom.get(machine.name())).monotonic();
    if (state.mayAct() && history.leaseTerm < state.term() && history.leaseAsked > from) {
      violated(machine.name() + " does not wait for a lease of an earlier leader");
    }
  }

  private static boolean acts(Machine machine) {
    return machine.is(node ->
        node.view().actsAlone()
            || (node.state().mayAct() && node.state().members().voters().size() == 1));
  }

  private void committed(Machine machine, History history, Entry entry) {
    machine.generation = Math.max(machine.generation, history.generation);
    Entry earlier = history.committed.putIfAbsent(entry.index(), entry);
    if (earlier != null && !earlier.equals(entry)) {
      violated("a committed entry is lost: " + machine.name() + " replaces " + earlier);
    }
    if (earlier == null
        && world.pair.stream().anyMatch(other -> !other.equals(machine) && acts(other))) {
      violated(machine.name() + " commits while another leader acts alone");
    }
  }

  private void note(RaftReason reason, RaftInput input, RaftState state) {
    if (reason instanceof RaftReason.ContinuesAlone
        && input instanceof RaftInput.ContinueAlone alone) {
      released.add(alone.token());
      reach(
          switch (alone.cause()) {
            case SILENT -> Milestone.SILENT_PEERS;
            case LEFT -> Milestone.DEPARTURES;
            case FENCED -> Milestone.FENCES;
            case CONFIRMED_DEAD -> Milestone.CONFIRMED_DEATHS;
          });
    } else if (reason instanceof RaftReason.MembersChanged && state.leads()) {
      configured(state.members(), input);
    } else if (reason instanceof RaftReason.TiebreakChanged) {
      reach(Milestone.TIEBREAK_CHANGES);
    } else if (reason instanceof RaftReason.SnapshotInstalled) {
      reach(Milestone.INSTALLED_SNAPSHOTS);
    }
  }

  private void configured(Members members, RaftInput cause) {
    if (members.pair().isSet() && members.electors().size() > 2) {
      violated("a third member joins while a tiebreak is set");
    }
    if (cause instanceof RaftInput.Received
        && members.pair().tokens().values().stream().anyMatch(released::contains)) {
      violated("a node votes again with the token by which it left");
    }
    if (members.voters().size() > 2) {
      reach(Milestone.THIRD_VOTERS);
    }
  }

  void saved(UUID store, Entry entry) {
    Entry other =
        history(store).saved.putIfAbsent(new Position(entry.term(), entry.index()), entry);
    if (other != null && !other.equals(entry)) {
      violated("index and term name two entries: " + entry + " and " + other);
    }
  }

  void founded(UUID store, UUID parent, int generation) {
    reach(Milestone.NEW_STORES);
    History history = history(store);
    history.generation = generation;
    history.ancestors.add(parent);
    history.ancestors.addAll(history(parent).ancestors);
    if (!generations.add(generation)) {
      violated("two stores begin generation " + generation);
    }
  }

  void fences(Machine machine) {
    if (forbidsFences) {
      violated(machine.name() + " fences its peer without need");
    }
    if (world.peerOf(machine).is(node -> node.monitor.isFencing())) {
      reach(Milestone.SIMULTANEOUS_AGENTS);
    }
  }

  /** Whether each of the two was founded without the other. */
  boolean haveDiverged(UUID one, UUID other) {
    return !one.equals(other)
        && !history(one).ancestors.contains(other)
        && !history(other).ancestors.contains(one);
  }

  private History history(UUID store) {
    return stores.computeIfAbsent(store, _ -> new History());
  }

  /** How many steps have changed a role, a term, a configuration or a token. */
  long changes() {
    return changes;
  }

  void reach(Milestone what) {
    reached.merge(what, 1L, Long::sum);
  }

  Map<Milestone, Long> reached() {
    return reached;
  }

  /** Only the first is kept, because the others follow from it. */
  void violated(String what) {
    if (violations.isEmpty()) {
      world.trace.say("VIOLATION", () -> what);
      violations = List.of(Timeline.show(world.timeline.now()) + " " + what);
    }
  }

  List<String> violations() {
    return violations;
  }
}
