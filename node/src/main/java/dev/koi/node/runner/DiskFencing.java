package dev.koi.node.runner;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.RunnerLease;
import dev.koi.core.lease.Timing;
import dev.koi.core.runner.RunnerState;
import dev.koi.core.tenure.GiveUp;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.guarding.GuardSide;
import java.util.function.Supplier;

/**
 * What fencing at a shared disk means for one group: whether it may be taken or kept, and what the
 * {@link DiskRegistrar} must know before it registers this node (SAFETY R9).
 */
final class DiskFencing {

  private final Self self;
  private final WorkerState worker;
  private final Supplier<DiskAccess> registration;
  private final GuardSide guards;
  private final Inheritance earlier;
  private final Diary diary;

  DiskFencing(
      Self self,
      WorkerState worker,
      Supplier<DiskAccess> registration,
      GuardSide guards,
      Inheritance earlier,
      Diary diary) {
    this.self = self;
    this.worker = worker;
    this.registration = registration;
    this.guards = guards;
    this.earlier = earlier;
    this.diary = diary;
  }

  /** Whether the lease must be given up now; logs why. */
  boolean mustLeave() {
    boolean must = worker.givingUp() == null && access().mustGiveUp();
    if (must) {
      diary.info(
          "Giving up " + worker.group() + " on this node: it must register with the disk again");
    }
    return must;
  }

  DiskAccess access() {
    return hasClassFence() ? registration.get() : DiskAccess.UNRESTRICTED;
  }

  /** By its lease, its grant, the cluster's settings or this node's. */
  boolean hasClassFence() {
    GroupWorker.Orders orders = worker.orders();
    RunnerLease lease = worker.lease();
    Holder granted = orders == null ? null : orders.state().holder();
    Timing asked = worker.assignment().guarded().lease();
    return (lease != null && lease.timing().kind() == GroupClass.FENCE)
        || (granted != null && granted.timing().kind() == GroupClass.FENCE)
        || (orders != null && orders.kind() == GroupClass.FENCE)
        || (asked != null && asked.kind() == GroupClass.FENCE);
  }

  /**
   * Whether a registration could let old data of the group reach the disk (SAFETY R9). The class of
   * what an earlier run left is not known.
   */
  boolean mayUseDisk() {
    RunnerState services = worker.services();
    if (!self.isRunner()) {
      return false;
    }
    if (services.cleaning()
        || services.inheritsPromotion()
        || worker.holder().inherited() != null) {
      return true;
    }
    boolean idle =
        !worker.holdsOrTakes()
            && !worker.isMaintained()
            && services.releasable()
            && !services.strays()
            && guards.isFree()
            && !earlier.isSuspect();
    return !idle && hasClassFence();
  }

  /** Whether the leader may take this node for a holder that has fallen silent. */
  boolean mayBeFenced() {
    GroupWorker.Orders orders = worker.orders();
    if (!hasClassFence()) {
      return false;
    }
    if (worker.lease() != null) {
      return worker.givingUp() == GiveUp.LAPSED || worker.givingUp() == GiveUp.REVOKED;
    }
    GroupState state = orders == null ? null : orders.state();
    if (state == null || !state.isHeldBy(self.id())) {
      return false;
    }
    return !worker.hearsLeader() || !state.isHeldBy(state.epoch(), self.incarnation());
  }
}
