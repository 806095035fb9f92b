package dev.koi.core.drill;

import dev.koi.core.lease.Timing;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.service.DrillFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A drill, and how far it is. Each stage is stored before it begins, so a new leader continues
 * there.
 *
 * @param schedule null if a user has begun it
 * @param home where the group returns to; null if it stays where it is
 * @param standbys those that are still to be proven
 * @param restorer null unless the backup is still to be proven
 * @param epoch the group's, as the drill has last seen it
 * @param leg the latest failover; null before the first, and in {@code BACK} until the group can
 *     return
 */
public record Drill(
    DrillFault fault,
    Scope scope,
    @Nullable Schedule schedule,
    Stage stage,
    @Nullable NodeName home,
    List<NodeName> standbys,
    @Nullable NodeName restorer,
    Epoch epoch,
    @Nullable Leg leg,
    List<DrillResult> results) {

  /** For an election, and for the choice among the replicas. */
  private static final Duration SILENCE_MARGIN = Duration.ofSeconds(5);

  /** What is to be proven. */
  public enum Scope {
    ALL,
    FAILOVER,
    BACKUP,
  }

  /**
   * The window of a scheduled drill.
   *
   * @param maxAgeMillis from which a proof is old
   */
  public record Schedule(long opensMillis, long closesMillis, long maxAgeMillis) {}

  /** The stages from {@code NEXT} to {@code CONFIRM} are repeated for each failover. */
  public enum Stage {
    /** The master creates what the probes need. */
    SETUP,
    /** It waits until a failover would lose nothing, and chooses what comes next. */
    NEXT,
    /** The standby is checked while that costs no outage, and the observer begins to probe. */
    INSPECT,
    FAILOVER,
    /** The observer uses the new master, and counts its test writes there. */
    VERIFY,
    /** The other nodes become standbys again. */
    RECOVER,
    /** The former master uses the new one, if that has only been its own observer. */
    CONFIRM,
    RESTORE,
    /** After a failure, the group returns to a node that worked, if its master's probe agrees. */
    BACK,
  }

  /**
   * One failover.
   *
   * @param number counts from 1
   * @param attempt counts those in a row that were meant for the node {@code aim}
   * @param beganMillis when the stage {@code FAILOVER} began
   */
  public record Leg(
      int number,
      NodeName aim,
      int attempt,
      DrillFault fault,
      NodeName from,
      NodeName to,
      NodeId toId,
      NodeName observer,
      long beganMillis) {

    /** Whether it is no failover, and only repeats the checks of a standby. */
    public boolean isRecheck() {
      return number == 0;
    }

    public Leg begunAt(long millis) {
      return new Leg(number, aim, attempt, fault, from, to, toId, observer, millis);
    }

    /** After a crash, the elector chooses another standby if that has more data. */
    public Leg endedOn(NodeName master, NodeId id) {
      return new Leg(number, aim, attempt, fault, from, master, id, observer, beganMillis);
    }
  }

  public Drill {
    Objects.requireNonNull(fault, "fault");
    Objects.requireNonNull(scope, "scope");
    Objects.requireNonNull(stage, "stage");
    standbys = List.copyOf(standbys);
    results = List.copyOf(results);
  }

  /** As it is asked for. The leader chooses the nodes. */
  public static Drill asked(DrillFault fault, Scope scope, @Nullable Schedule schedule) {
    return new Drill(
        fault, scope, schedule, Stage.SETUP, null, List.of(), null, Epoch.NONE, null, List.of());
  }

  /** How long a master stays silent. A new leader waits a whole lease again. */
  public static Duration silence(Timing lease) {
    return lease.electorWait().multipliedBy(2).plus(SILENCE_MARGIN);
  }

  /** Whether the master is about to crash or fall silent, or has just done so. */
  public boolean expectsFault() {
    return (stage == Stage.INSPECT || stage == Stage.FAILOVER)
        && leg != null
        && leg.fault() != DrillFault.MOVE;
  }

  /** In the stage {@code NEXT}, the master that the next failover stops; null if none follows. */
  public @Nullable NodeName masterBeforeNextLeg() {
    NodeName master = leg == null ? home : leg.to();
    return standbys.isEmpty() && Objects.equals(master, home) ? null : master;
  }

  /** Between failovers, whether one is still to make this standby master. */
  public boolean willPromote(NodeName node) {
    NodeName master = masterBeforeNextLeg();
    return master != null && !node.equals(master) && (standbys.contains(node) || node.equals(home));
  }

  /** Whether the results of its failovers can no longer change. */
  public boolean hasEndedFailovers() {
    return stage == Stage.RESTORE || results.stream().anyMatch(DrillResult::isOfBackup);
  }

  /** As it begins. */
  public Drill planned(
      @Nullable NodeName master, List<NodeName> nodes, @Nullable NodeName restoring, Epoch now) {
    return new Drill(
        fault, scope, schedule, Stage.SETUP, master, nodes, restoring, now, null, List.of());
  }

  public Drill in(Stage next) {
    return new Drill(fault, scope, schedule, next, home, standbys, restorer, epoch, leg, results);
  }

  public Drill with(Leg next, Epoch now) {
    return new Drill(fault, scope, schedule, stage, home, standbys, restorer, now, next, results);
  }

  /** With one more result, whose subject is then done. */
  public Drill with(DrillResult result) {
    List<NodeName> left = new ArrayList<>(standbys);
    if (!result.isOfBackup()) {
      left.remove(result.node());
    }
    List<DrillResult> all = new ArrayList<>(results);
    // A later result replaces an earlier one, so that retries cannot make the list grow.
    all.removeIf(result::hasSubjectOf);
    all.add(result);
    NodeName restoring = result.isOfBackup() ? null : restorer;
    return new Drill(fault, scope, schedule, stage, home, left, restoring, epoch, leg, all);
  }

  /** For a service that cannot restore a copy. */
  public Drill withoutRestore() {
    return new Drill(fault, scope, schedule, stage, home, standbys, null, epoch, leg, results);
  }

  /** After a failure: the group goes to a node that has worked. */
  public Drill failed(DrillResult result) {
    NodeName worked = result.isOfBackup() ? null : home;
    if (leg != null && worked != null && result.node().equals(worked)) {
      boolean hasLeft = stage == Stage.RECOVER && !leg.to().equals(worked);
      worked = hasLeft ? leg.to() : leg.from();
    }
    return with(result).returningTo(worked);
  }

  /** After a stop for which no node is to blame. */
  public Drill stopped(boolean returns) {
    List<DrillResult> kept = new ArrayList<>(results);
    if (isUnconfirmed()) {
      kept.removeLast();
    }
    return new Drill(fault, scope, schedule, stage, home, standbys, restorer, epoch, leg, kept)
        .returningTo(returns && stage != Stage.RESTORE ? home : null);
  }

  /** Whether no other node has used the master of the latest result yet. */
  public boolean isUnconfirmed() {
    return (stage == Stage.RECOVER || stage == Stage.CONFIRM)
        && leg != null
        && leg.observer().equals(leg.to())
        && !leg.to().equals(leg.from());
  }

  private Drill returningTo(@Nullable NodeName node) {
    return new Drill(
        fault, scope, schedule, Stage.BACK, node, standbys, restorer, epoch, null, results);
  }

  /** The result that has failed; null if none has. */
  public @Nullable DrillResult failure() {
    return results.stream().filter(each -> each.failure() != null).findFirst().orElse(null);
  }
}
