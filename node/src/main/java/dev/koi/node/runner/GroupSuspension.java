package dev.koi.node.runner;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.elector.RenewalGrace;
import dev.koi.core.lease.RunnerLease;
import dev.koi.core.lease.Suspension;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.GroupSnapshot;
import dev.koi.core.runner.RunnerState;
import dev.koi.core.runner.SuspensionRules;
import dev.koi.core.tenure.Interruption;
import dev.koi.core.tenure.RepeatedSuspensions;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.guarding.GuardSide;
import dev.koi.node.port.Scripts;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives the guards the permit to suspend one group, and has them resume it (SAFETY S1, S4). */
final class GroupSuspension {

  /** It is a candidate meanwhile, so a long lease does not lengthen this. */
  private static final Duration STANDBY_LINK_WAIT = Duration.ofSeconds(1);

  private final Self self;
  private final WorkerState worker;
  private final GuardSide guards;

  private final Set<ServiceName> startedInBase = new TreeSet<>();

  private final RepeatedSuspensions repeated = new RepeatedSuspensions();
  private Interruption interruption = Interruption.NONE;
  private @Nullable RunnerState judged;
  private Suspension.@Nullable Scope scope;

  GroupSuspension(Self self, WorkerState worker, GuardSide guards) {
    this.self = self;
    this.worker = worker;
    this.guards = guards;
  }

  Interruption interruption() {
    return interruption;
  }

  /** Whether the group is suspended and will not resume (SAFETY S4, S9). */
  boolean isHopeless(RunnerLease lease) {
    GroupWorker.Orders orders = worker.orders();
    boolean fenced =
        orders != null && orders.state().fencing() && orders.state().epoch().equals(lease.epoch());
    return interruption.isExhausted(lease.timing()) || (fenced && guards.suspension().isActive());
  }

  /** Whether the cluster and this machine allow suspensions at all. */
  boolean isAvailable() {
    return hasFeatureLevel() && isSupported();
  }

  private boolean hasFeatureLevel() {
    GroupWorker.Orders orders = worker.orders();
    return orders != null && orders.level() >= FeatureLevel.SUSPENSION;
  }

  private boolean isSupported() {
    return self.configuration().cluster().allowsSuspension() && guards.hasCgroups();
  }

  /**
   * Where the scripts of a service run, apart from promote. The feature level does not count,
   * because it can rise while the service runs.
   */
  Scripts.Tree baseTree(ServiceName service) {
    return isSupported() && SuspensionRules.isUnaffected(worker.services(), service)
        ? Scripts.Tree.SHARED
        : Scripts.Tree.BASE;
  }

  /** Notes the tree in which a service is being started. */
  void starts(ServiceName service) {
    if (baseTree(service) == Scripts.Tree.BASE) {
      startedInBase.add(service);
    } else {
      startedInBase.remove(service);
    }
  }

  /** The services that a successor may take to be outside the base tree. */
  List<ServiceName> outsideBaseTree() {
    return SuspensionRules.unaffected(worker.services()).stream()
        .filter(service -> !startedInBase.contains(service))
        .toList();
  }

  /** A daemon before feature level 6 has started every service in the base tree, and lists none. */
  void resume(GroupSnapshot snapshot) {
    snapshot.services().forEach(service -> startedInBase.add(service.name()));
    snapshot.outsideBaseTree().forEach(startedInBase::remove);
  }

  /** Names the restarts without which the group is not suspended, and frequent suspensions. */
  List<ServiceProblem> problems(GroupName group, Moment now) {
    GroupWorker.Orders orders = worker.orders();
    if (orders == null || !isAvailable()) {
      return List.of();
    }
    boolean counts = orders.level() >= FeatureLevel.UNSTEADY_MASTERS;
    return Stream.concat(
            SuspensionRules.frozenAlong(worker.services(), startedInBase).stream()
                .map(SuspensionRules::restartNotice),
            Stream.ofNullable(counts ? repeated.problem(group, now) : null))
        .toList();
  }

  /** How long the steps of virtual IPs and link checks wait for a link that is down. */
  long linkWaitMillis() {
    RunnerLease lease = worker.lease();
    return isAvailable()
        ? (lease == null ? STANDBY_LINK_WAIT : lease.timing().electorWait()).toMillis()
        : 0;
  }

  /**
   * Whether a check that has failed is repeated. A node that hears no leader gains nothing by
   * stopping its services for a lost link, and the switch may be out for all.
   */
  boolean excusesFailure(long launch) {
    return !worker.hearsLeader()
        && isAvailable()
        && SuspensionRules.isLinkCheck(worker.services(), launch);
  }

  /** Brings the cell in line with the lease and the services. Call it before any launch. */
  void update(Moment now) {
    RunnerLease lease = worker.lease();
    // The runner must have seen a suspension before it ends, or the addresses would stay away.
    boolean seen = worker.services().goal().isSuspended();
    guards.requestSuspension(lease, lease == null ? null : permit(lease), seen, now);
    Moment answered = lease == null ? null : lease.answered();
    boolean suspended = answered != null && worker.holder().isSuspended(guards.suspension(), now);
    repeated.step(lease != null, suspended, now);
    if (lease == null || answered == null) {
      interruption = Interruption.NONE;
    } else if (suspended) {
      interruption = interruption.suspended(answered, worker.hearsLeader(), lease.timing(), now);
    } else if (!interruption.isUnderWay() || isRestored()) {
      interruption = interruption.serving(now);
    }
  }

  /**
   * Takes every answered renewal, since an idle group is not updated between them. Returns whether
   * it has ended a silence that must be reported (SAFETY S7).
   */
  boolean renewed(RunnerLease before, RunnerLease after, Moment now) {
    Moment previous = before.answered();
    Moment answered = after.answered();
    if (previous == null || answered == null || !hasFeatureLevel()) {
      return false;
    }
    Interruption earlier = interruption;
    interruption = earlier.renewedAfter(answered.since(previous), after.timing(), now);
    return !interruption.equals(earlier);
  }

  private boolean isRestored() {
    return !worker.services().goal().isSuspended() && SuspensionRules.isRestored(worker.services());
  }

  /**
   * Withdraws the permit for a maintenance. Returns false while the group must be restored first.
   */
  boolean mayDisarm(Moment now) {
    if (interruption.isUnderWay()) {
      return false;
    }
    guards.requestSuspension(worker.lease(), null, false, now);
    return !guards.suspension().isActive();
  }

  @SuppressWarnings("ReferenceEquality") // an unchanged state is the same object
  private Suspension.@Nullable Scope permit(RunnerLease lease) {
    boolean kept = worker.givingUp() == null && !lease.isDisarmed();
    GroupWorker.Orders orders = worker.orders();
    boolean plain =
        orders != null
            && RenewalGrace.suitsClass(
                lease.timing().kind(), orders.level(), self.configuration().fencesDisks())
            && worker.assignment().guarded().leftovers().isEmpty();
    if (!kept || !plain || !isAvailable()) {
      return null;
    }
    if (judged != worker.services()) {
      judged = worker.services();
      boolean spares = SuspensionRules.frozenAlong(judged, startedInBase).isEmpty();
      scope = spares ? SuspensionRules.scope(judged) : null;
    }
    return scope;
  }
}
