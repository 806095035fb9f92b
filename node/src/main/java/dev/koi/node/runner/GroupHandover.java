package dev.koi.node.runner;

import dev.koi.core.lease.RunnerLease;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.GroupSnapshot;
import dev.koi.core.runner.HandoverObstacle;
import dev.koi.core.runner.RunnerHandover;
import dev.koi.core.runner.Session;
import dev.koi.core.tenure.Tenure;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.guarding.GuardSide;
import dev.koi.node.port.Folders;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a group can be handed to a new daemon, and describes it for that daemon (SAFETY
 * G7). The successor continues in {@link GroupWorker#resume}.
 */
final class GroupHandover {

  private final Self self;
  private final GroupName group;
  private final long serial;
  private final WorkerState worker;
  private final GuardSide guards;
  private final ReplicaWorker replication;
  private final GroupSuspension suspension;

  GroupHandover(
      Self self,
      GroupName group,
      long serial,
      WorkerState worker,
      GuardSide guards,
      ReplicaWorker replication,
      GroupSuspension suspension) {
    this.self = self;
    this.group = group;
    this.serial = serial;
    this.worker = worker;
    this.guards = guards;
    this.replication = replication;
    this.suspension = suspension;
  }

  /** Why the group cannot be handed over now; null if it can. */
  @Nullable HandoverObstacle obstacle(Moment now) {
    RunnerLease lease = worker.lease();
    if (worker.isMaintained() || (lease != null && lease.isDisarmed())) {
      return HandoverObstacle.lasting(group + " is in maintenance", "end the maintenance first");
    }
    if (!self.isRunner() || worker.isAbsent()) {
      return null;
    }
    if (lease != null && self.configuration().cluster().gateway() != null) {
      return HandoverObstacle.needsRestart(
          "with cluster.tiebreak gateway, a new daemon could not confirm the lease of "
              + group
              + " in time");
    }
    HandoverObstacle obstacle = replication.runner().handoverObstacle();
    if (obstacle == null) {
      obstacle =
          RunnerHandover.obstacle(group, worker.services(), lease == null ? null : lease.epoch());
    }
    Tenure tenure = worker.holder().tenure();
    boolean keeps =
        lease == null
            ? worker.isReleased()
            : tenure.standing(now) == Tenure.Standing.MASTER && worker.holder().inherited() == null;
    boolean steady =
        keeps
            && !worker.interruption().isUnderWay()
            && !worker.isWithdrawn()
            && tenure.marks().equals(tenure.durable())
            && guards.canHandOver(lease);
    return obstacle != null || steady
        ? obstacle
        : HandoverObstacle.busy(group + " is changing its master");
  }

  /** Whether a status or a monitoring call runs. */
  boolean isChecking() {
    return RunnerHandover.isChecking(worker.services()) || !replication.runner().isIdle();
  }

  /**
   * Without an {@link #obstacle}: what a successor continues with; null if nothing of it is here.
   *
   * @param take removes and returns the session of a launch
   */
  @Nullable GroupSnapshot snapshot(Function<Long, @Nullable Session> take) {
    Folders.Source source = worker.assignment().source();
    RunnerLease lease = worker.lease();
    if (source == null || !self.isRunner() || worker.isAbsent()) {
      return null;
    }
    GroupSnapshot.HeldLease held =
        lease == null
            ? null
            : new GroupSnapshot.HeldLease(
                lease.epoch(),
                lease.timing(),
                Objects.requireNonNull(lease.answered()),
                lease.arming());
    return new GroupSnapshot(
        group,
        new GroupSnapshot.Folder(source.type(), source.folder(), source.workingDir()),
        held,
        RunnerHandover.snapshot(
            worker.services(), id -> take.apply(WorkerScripts.global(serial, id))),
        guards.leftovers(),
        replication.runner().snapshot(),
        suspension.outsideBaseTree());
  }
}
