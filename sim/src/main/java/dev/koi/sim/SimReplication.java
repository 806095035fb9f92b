package dev.koi.sim;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of a world, the clients that write to them, and the invariant: no acknowledged write
 * is lost. Each master must hold every write that was acknowledged before its promotion.
 */
final class SimReplication {

  private static final long TICK = 25 * Stage.MILLI;

  private final Scene scene;
  private final SimNetwork network;
  private final Chance chance;
  private final List<SimNode> nodes = new ArrayList<>();
  private final List<SimReplica> replicas = new ArrayList<>();

  private long writes;

  /** The acknowledged writes are a prefix of the log: so many, of which this is the last. */
  private int acknowledged;

  private SimReplica.@Nullable Write last;

  /** Whether clients write. */
  boolean writing = true;

  SimReplication(Scene scene, List<SimNode> all, SimNetwork network, Chance chance) {
    this.scene = scene;
    this.network = network;
    this.chance = chance;
    for (SimNode node : all) {
      SimReplica replica = node.scripts().replica();
      if (replica != null) {
        nodes.add(node);
        replicas.add(replica);
        replica.join(this);
      }
    }
  }

  void begin() {
    scene.timeline().after(TICK, this::tick);
  }

  List<SimReplica> replicas() {
    return replicas;
  }

  SimNode node(SimReplica replica) {
    return nodes.get(replicas.indexOf(replica));
  }

  /** The replica that {@code follow} is told of. */
  SimReplica at(String name, String address) {
    for (SimReplica replica : replicas) {
      if (replica.name().equals(name)
          && address.matches("10\\.0\\.\\d\\." + (node(replica).index() + 1))) {
        return replica;
      }
    }
    throw new IllegalArgumentException("no replica " + name + " at " + address);
  }

  boolean isConnected(SimReplica one, SimReplica other) {
    SimCopy copy = node(other).installation().copy;
    return network.connects(node(one).index(), node(other).index())
        && (copy == null || copy.acceptsStandbys());
  }

  int acknowledged() {
    return acknowledged;
  }

  /** An administrator accepts the loss of the writes so far. */
  void acceptLoss() {
    acknowledged = 0;
    last = null;
  }

  /** Whether the replica holds every acknowledged write. */
  boolean isComplete(SimReplica replica) {
    return last == null || replica.holds(acknowledged, last);
  }

  @Nullable SimReplica master() {
    return replicas.stream().filter(SimReplica::isWritable).findFirst().orElse(null);
  }

  /** A replica accepts writes from now on. Its first one records the promotion. */
  void promoted(SimReplica master) {
    check(master, "is promoted");
    master.write(++writes);
  }

  /** One more write, beside those of the usual clients. */
  SimReplica.Write write(SimReplica master) {
    master.write(++writes);
    return master.log().getLast();
  }

  /** The standbys receive all that this master has. */
  void flush(SimReplica master) {
    replicas.stream()
        .filter(r -> r.upstream() == master)
        .forEach(r -> r.receive(master.log().size()));
  }

  private void tick() {
    for (SimReplica replica : replicas) {
      if (writing && replica.isWritable() && chance.once(0.7)) {
        replica.write(++writes);
      }
    }
    for (SimReplica replica : replicas) {
      replica.receive(chance.once(0.3) ? 0 : chance.between(1, 200));
    }
    for (SimReplica replica : replicas) {
      if (replica.isWritable()) {
        acknowledge(replica);
      }
    }
    scene.timeline().after(TICK, this::tick);
  }

  private void acknowledge(SimReplica master) {
    List<Integer> copies = new ArrayList<>(List.of(master.log().size()));
    for (SimReplica standby : replicas) {
      if (standby.upstream() == master && standby.streams() && master.counts(standby)) {
        copies.add(standby.log().size());
      }
    }
    copies.sort(Comparator.reverseOrder());
    int length = master.syncCount() < copies.size() ? copies.get(master.syncCount()) : 0;
    if (length > acknowledged) {
      check(master, "acknowledges a write");
      scene.tally().acknowledged += length - acknowledged;
      acknowledged = length;
      last = master.log().get(length - 1);
    }
  }

  private void check(SimReplica master, String when) {
    if (!isComplete(master)) {
      scene
          .oracle()
          .violated(
              scene.now(),
              "an acknowledged write is lost: %s %s without all %d; %s"
                  .formatted(master.name(), when, acknowledged, replicas));
    }
  }
}
