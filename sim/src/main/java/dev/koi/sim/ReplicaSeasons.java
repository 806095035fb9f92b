package dev.koi.sim;

import dev.koi.core.name.GroupName;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.node.daemon.Inspection;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Clients write while faults strike, at random or in a sequence that is known to be dangerous.
 * After each round, writes must be acknowledged again and every data node must be a member that
 * replicates, unaided. With zones, {@link ZoneFaults} adds rounds and says who must be a member.
 */
final class ReplicaSeasons implements Play {

  /** {@link Seasons#MASTER_WITHIN}, the longest wait between two runs of follow, and a copy. */
  private static final long RECOVERS_WITHIN = Seasons.MASTER_WITHIN.plusSeconds(40).toNanos();

  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final long LOOK = 100 * Stage.MILLI;

  private final Scene scene;
  private final Stage stage;
  private final Chaos chaos;
  private final Chance chance;
  private final SimReplication data;
  private final @Nullable ZoneFaults zones;

  private long calmSince;
  private long pardonDue;
  private int acknowledgedBefore;

  ReplicaSeasons(Scene scene, Stage stage, Chaos chaos, Chance chance) {
    this.scene = scene;
    this.stage = stage;
    this.chaos = chaos;
    this.chance = chance;
    data = new SimReplication(scene, stage.nodes(), stage.network(), chance.fork());
    zones = ZoneFaults.of(scene, stage, data);
  }

  @Override
  public void begin() {
    data.begin();
    stage.nodes().forEach(node -> stage.after(chance.anyMillis(1, 1_000), () -> stage.start(node)));
    stage.after(SECOND, this::calm);
  }

  // Faults. Each method returns how long its round takes.

  private void round(SimReplica master) {
    Chance own = chance.fork();
    List<SimReplica> standbys = new ArrayList<>(data.replicas());
    standbys.remove(master);
    SimReplica one = own.pick(standbys);
    SimReplica other = standbys.get((standbys.indexOf(one) + 1) % standbys.size());
    if (zones != null && own.once(0.6)) {
      stage.after(zones.round(master, one, own), this::calm);
      return;
    }
    long length =
        switch (own.between(0, 10)) {
          case 0 -> loseBothCopies(master, one, other, own);
          case 1 -> wipeACopy(master, one, other, own);
          case 2 -> returnDiverged(master, one, other, own);
          case 3 -> moveToLagging(master, one, own);
          case 4 -> loseTheOnlyStandby(master, one, other, own);
          case 5 -> restartEverything(one, own);
          case 6 -> wipeTheMaster(master, own);
          case 7 -> loseTheMaster(master, one, own);
          default -> storm(own);
        };
    stage.after(length, this::calm);
  }

  /** Only the master and one standby have the latest writes, and neither answers. */
  private long loseBothCopies(SimReplica master, SimReplica behind, SimReplica ahead, Chance own) {
    lag(0, behind);
    long at = own.anyMillis(100, 3_000);
    crash(at, master);
    if (own.once(0.3)) {
      crash(at, ahead);
    } else {
      stage.strike(
          at - own.millis(0, 100),
          "position fails: " + ahead.name(),
          () -> ahead.positionFails = true);
    }
    return at + own.millis(3_000, 6_000);
  }

  /**
   * The standby with the latest writes comes back empty, or with a partial copy, and the master
   * fails.
   */
  private long wipeACopy(SimReplica master, SimReplica behind, SimReplica ahead, Chance own) {
    lag(0, behind);
    long at = own.anyMillis(100, 3_000);
    boolean partly = own.once(0.7);
    stage.strike(
        at,
        "data is wiped: " + ahead.name(),
        () -> {
          List<SimReplica.Write> backup = List.copyOf(ahead.log().subList(0, partly ? 1 : 0));
          data.node(ahead).crash();
          ahead.wipe();
          ahead.log().addAll(backup);
          ahead.lags = true;
          stage.start(data.node(ahead));
        });
    crash(at + own.anyMillis(1, 4_000), master);
    return at + own.millis(7_000, 9_000);
  }

  /** One standby falls behind a moment before the master fails. */
  private long loseTheMaster(SimReplica master, SimReplica behind, Chance own) {
    long at = own.millis(100, 2_000);
    lag(at, behind);
    crash(at + own.millis(50, 400), master);
    return at + 4 * SECOND;
  }

  /** The old master has the longest log and cannot be rewound; then the next master fails. */
  private long returnDiverged(SimReplica master, SimReplica one, SimReplica other, Chance own) {
    lag(0, one);
    lag(0, other);
    long at = own.millis(1_000, 2_500);
    crash(at, master);
    stage.after(
        at,
        () -> {
          data.replicas().forEach(replica -> replica.lags = false);
          failNextMaster(master, data.acknowledged(), scene.now() + 5 * SECOND);
        });
    return at + 11 * SECOND;
  }

  private void failNextMaster(SimReplica old, int acknowledged, long until) {
    SimReplica next = data.master();
    if (next != null && next != old && data.acknowledged() > acknowledged) {
      data.writing = false;
      old.followFails = true;
      stage.start(data.node(old));
      crash(3 * SECOND, next);
    } else if (scene.now() < until) {
      stage.after(LOOK / 2, () -> failNextMaster(old, acknowledged, until));
    }
  }

  /** A move to a standby that does not catch up must leave the master where it is. */
  private long moveToLagging(SimReplica master, SimReplica target, Chance own) {
    if (own.once(0.7)) {
      lag(0, target);
    }
    stage.strike(
        own.anyMillis(100, 2_000),
        "promote " + target.name(),
        () -> stage.ask(data.node(master), Request.about(Command.PROMOTE, target.name())));
    return own.millis(4_000, 5_000);
  }

  /**
   * The standby that has acknowledged leaves the set while the other lags; then the master fails.
   */
  private long loseTheOnlyStandby(
      SimReplica master, SimReplica behind, SimReplica ahead, Chance own) {
    lag(0, behind);
    long at = own.anyMillis(300, 2_000);
    stage.strike(at, "follow fails: " + ahead.name(), () -> ahead.followFails = true);
    if (own.once(0.5)) {
      crash(at, ahead);
    } else {
      stage.strike(at, "position fails: " + ahead.name(), () -> ahead.positionFails = true);
    }
    crash(at + own.millis(3_000, 7_000), master);
    return at + 10 * SECOND;
  }

  private long restartEverything(SimReplica behind, Chance own) {
    lag(0, behind);
    long at = own.anyMillis(100, 2_000);
    for (SimNode node : stage.nodes()) {
      stage.strike(at, "crash: " + node.name(), node::crash);
      stage.after(at + own.anyMillis(100, 8_000), () -> stage.start(node));
    }
    return at + 8 * SECOND;
  }

  /** As a service that keeps its data in memory: it dies, and is started again with nothing. */
  private long wipeTheMaster(SimReplica master, Chance own) {
    stage.strike(
        own.anyMillis(100, 1_000),
        "service dies with its data: " + master.name(),
        () -> {
          data.node(master).scripts().serviceDies();
          master.wipe();
        });
    return 3 * SECOND;
  }

  private long storm(Chance own) {
    chaos.begin();
    long length = own.anyMillis(5_000, 40_000);
    for (long at = own.anyMillis(100, 5_000); at < length; at += own.anyMillis(100, 5_000)) {
      SimReplica replica = own.pick(data.replicas());
      boolean on = own.once(0.5);
      String change = (on ? " begins: " : " ends: ") + replica.name();
      switch (own.between(0, 5)) {
        case 0 -> stage.strike(at, "failing position" + change, () -> replica.positionFails = on);
        case 1 -> stage.strike(at, "failing follow" + change, () -> replica.followFails = on);
        case 2 -> stage.strike(at, "clients' pause" + change, () -> data.writing = !on);
        default -> stage.strike(at, "lag" + change, () -> replica.lags = on);
      }
    }
    return length;
  }

  private void lag(long after, SimReplica replica) {
    stage.strike(after, "lag begins: " + replica.name(), () -> replica.lags = true);
  }

  private void crash(long after, SimReplica replica) {
    stage.strike(after, "crash: " + replica.name(), data.node(replica)::crash);
  }

  // Recovery.

  private void calm() {
    chaos.cease();
    for (SimReplica replica : data.replicas()) {
      replica.lags = false;
      replica.positionFails = false;
      replica.followFails = false;
    }
    data.writing = true;
    calmSince = scene.now();
    pardonDue = calmSince;
    acknowledgedBefore = data.acknowledged();
    look();
  }

  private void look() {
    chaos.mend();
    boolean ordered = stage.nodes().stream().anyMatch(Seasons::isBound);
    if (ordered && scene.now() >= pardonDue) {
      chaos.pardon();
      pardonDue = scene.now() + 2 * SECOND;
    }
    SimReplica master = data.master();
    String missing =
        ordered ? "an order is in force" : master == null ? "no master" : missing(master);
    if (master != null && missing == null) {
      scene.tally().settled++;
      round(master);
    } else if (scene.now() - calmSince > RECOVERS_WITHIN) {
      String text = missing + ", long after the last fault; " + data.replicas();
      scene.oracle().violated(scene.now(), text + Seasons.beliefs(stage.nodes()));
    } else {
      stage.after(LOOK, this::look);
    }
  }

  /** What is not well yet; null if all is. */
  private @Nullable String missing(SimReplica master) {
    if (data.acknowledged() < acknowledgedBefore + 20) {
      return "no writes are acknowledged";
    }
    for (SimReplica replica : data.replicas()) {
      // A copy counts only when its follow has ended; the next fault would be a second loss.
      boolean follows =
          replica.upstream() == master
              && replica.hasFollowed()
              && replica.streams()
              && data.isComplete(replica);
      if (replica != master && !(follows && (zones != null || master.counts(replica)))) {
        return replica.name() + " is no standby";
      }
    }
    SimNode leader = stage.leader();
    Inspection inspection = leader == null ? null : leader.inspect();
    if (inspection != null && hearsOfLostData(inspection)) {
      return "a replica has not yet reported that it has its data again";
    }
    ReplicaSet set =
        inspection == null ? null : inspection.agreed().group(GroupName.DEFAULT).replicas();
    boolean whole =
        set != null
            && !set.isChanging()
            && (zones == null
                ? set.members().size() == data.replicas().size()
                : zones.isSettled(master, set));
    return whole ? null : "the replica set is not whole";
  }

  private static boolean hearsOfLostData(Inspection leader) {
    return leader.heard().reporting(GroupName.DEFAULT).stream()
        .map(peer -> peer.group(GroupName.DEFAULT))
        .anyMatch(group -> group != null && group.replica() != null && group.replica().wiped());
  }
}
