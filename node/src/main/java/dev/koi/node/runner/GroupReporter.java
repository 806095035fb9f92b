package dev.koi.node.runner;

import dev.koi.core.lease.RunnerLease;
import dev.koi.core.message.GroupDigests;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.ServiceDigest;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.replica.StandbyState;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.runner.ScriptDigests;
import dev.koi.core.service.ServiceType;
import dev.koi.core.tenure.HolderConditions;
import dev.koi.core.tenure.HolderConditions.Disk;
import dev.koi.core.tenure.Tenure;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.guarding.GuardSide;
import dev.koi.node.port.Event;
import dev.koi.wire.api.LeaseView;
import java.time.Duration;
import java.util.Comparator;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Describes one group on this node: to the electors in a report, and to local programs in a {@link
 * LeaseView}.
 */
final class GroupReporter {

  /** A move without a script {@code prepare} waits this long for the check of its addresses. */
  private static final Duration ADDRESS_CHECK_TIMEOUT = Duration.ofSeconds(30);

  private final Self self;
  private final GroupName group;
  private final WorkerState worker;
  private final SelfReport selfReport;
  private final GuardSide guards;
  private final Inheritance earlier;
  private final ReplicaWorker replication;
  private final ReplicaTies ties;
  private final DiskFencing fencing;
  private final RolloutSteps rollout;
  private final GroupSuspension suspension;

  private GroupDigests digests = GroupDigests.NONE;

  /** The last epoch in which this node has told a local program that it is master. */
  private Epoch served = Epoch.NONE;

  GroupReporter(
      Self self,
      GroupName group,
      WorkerState worker,
      SelfReport selfReport,
      GuardSide guards,
      Inheritance earlier,
      ReplicaWorker replication,
      ReplicaTies ties,
      DiskFencing fencing,
      RolloutSteps rollout,
      GroupSuspension suspension) {
    this.self = self;
    this.group = group;
    this.worker = worker;
    this.selfReport = selfReport;
    this.guards = guards;
    this.earlier = earlier;
    this.replication = replication;
    this.ties = ties;
    this.fencing = fencing;
    this.rollout = rollout;
    this.suspension = suspension;
  }

  void found(Event.Found found) {
    selfReport.folderProblems(found.problems());
    boolean hasAddress =
        found.services().stream()
            .anyMatch(each -> each.options().type() instanceof ServiceType.Vip);
    selfReport.prepareTimeout(
        found.services().stream()
            .map(service -> service.options().prepareTimeout())
            .filter(Duration::isPositive)
            .max(Comparator.naturalOrder())
            .orElse(hasAddress ? ADDRESS_CHECK_TIMEOUT : Duration.ZERO));
    digests =
        new GroupDigests(
            digests.settings(),
            ScriptDigests.ofGroup(found.services()),
            ServiceDigest.withinBudget(found.digests()));
  }

  /** Takes the digest of the group's settings in koi.conf. */
  void settingsDigest(long digest) {
    digests = new GroupDigests(digest, digests.scripts(), digests.services());
  }

  GroupDigests digests() {
    return digests;
  }

  /** When the report next changes without an event; null if it does not. */
  @Nullable Moment nextChange(Moment now) {
    Moment expiry = selfReport.validUntil();
    return expiry != null && now.isBefore(expiry) ? expiry : null;
  }

  /** What the electors are told; null while the group is not reported. */
  @Nullable GroupReport report(Moment now) {
    GroupWorker.Orders orders = worker.orders();
    GroupAssignment assignment = worker.assignment();
    if (self.isRunner() && (worker.services().cleaning() || worker.isAbsent())) {
      return null; // the clean-up after an unclean run waits for the folder
    }
    HolderConditions at = worker.conditions(now);
    selfReport.conflict(assignment.conflict() == null ? null : assignment.conflict().problem());
    selfReport.replication(replication.runner().report(now), replication.problems());
    boolean holds = worker.lease() != null;
    String exclusion = ties.exclusion(holds);
    selfReport.ties(exclusion == null ? fencing.access().exclusion() : exclusion, ties.problems());
    selfReport.level(orders == null ? 0 : orders.level());
    selfReport.continuity(worker.interruption().continuity());
    selfReport.suspension(suspension.problems(group, now));
    selfReport.cutWaitsForDisk(guards.waitsForDisk());
    selfReport.disk(fencing.access().problem());
    boolean complete = !rollout.isIncomplete() || holds;
    boolean willing =
        !worker.isStopping()
            && assignment.conflict() == null
            && replication.isAble()
            && complete
            && (holds || fencing.access().mayTake())
            && ties.objection(holds) == null;
    boolean able = willing && at.disk() == Disk.PROMPT && at.guards().able();
    boolean doubtful =
        worker.holder().unconfirmedInherited(at) != null
            || !guards.isCleared()
            || earlier.isSuspect();
    return selfReport.of(
        worker.services(), worker.settings(), worker.holder().tenure(), able, doubtful, now);
  }

  /** Time since a service failed; null if none did. */
  @Nullable Duration sinceFailure(Moment now) {
    return worker.services().sinceFailure(now);
  }

  /**
   * Names an epoch only before it is given up, and its tree is searched only afterwards. So a
   * process that joined the tree before this answer is found (SAFETY G2, R5).
   */
  LeaseView leaseView(boolean guarded, Moment now) {
    GroupWorker.Orders orders = worker.orders();
    RunnerLease lease = worker.lease();
    Tenure.Standing standing = worker.holder().tenure().standing(now);
    if (worker.interruption().isUnderWay()
        || worker.holder().isSuspended(guards.suspension(), now)) {
      return new LeaseView(group.text(), null, group + " is suspended on this node", guarded);
    }
    String reason;
    if (worker.isMaintained() || standing == Tenure.Standing.AT_REST) {
      reason = " is in maintenance";
    } else if (lease == null || standing == Tenure.Standing.NONE) {
      NodeName master =
          orders == null || orders.state().isHeldBy(self.id()) ? null : orders.master();
      reason =
          " is not promoted on this node"
              + (master == null ? "" : "; it was last granted to " + master);
    } else if (standing != Tenure.Standing.MASTER) {
      reason = " is being demoted on this node";
    } else if (!lease.epoch().equals(worker.services().reached())) {
      reason = " is not fully promoted on this node";
    } else {
      served = lease.epoch();
      long margin = worker.holder().tenure().millisLeft(now);
      return new LeaseView(
          group.text(),
          lease.epoch().number(),
          null,
          guarded,
          LeaseView.MASTER,
          margin,
          null,
          part(now));
    }
    StandbyState read = replication.runner().standbyState(now);
    String role = roleUnlessMaster(standing, now);
    return new LeaseView(
        group.text(),
        null,
        group + reason,
        guarded,
        role,
        null,
        read.kind() == StandbyState.Kind.FOLLOWING ? read.lag() : null,
        role == null ? null : part(now));
  }

  /**
   * See {@link LeaseView#replica}. A set outlasts its service, and a new service precedes its set.
   */
  private @Nullable String part(Moment now) {
    GroupWorker.Orders orders = worker.orders();
    if (orders == null || replication.runner().report(now) == null) {
      return null;
    }
    ReplicaSet set = orders.state().replicas();
    return set == null || !set.isOf(orders.state().epoch())
        ? null
        : set.partOf(self.id()).name().toLowerCase(Locale.ROOT);
  }

  /**
   * A master keeps its lease in maintenance and in a planned demotion, so load balancers must keep
   * sending to it while it serves.
   */
  private @Nullable String roleUnlessMaster(Tenure.Standing standing, Moment now) {
    GroupWorker.Orders orders = worker.orders();
    RunnerLease lease = worker.lease();
    if (lease != null && standing == Tenure.Standing.DEMOTE) {
      return lease.epoch().equals(served) && worker.services().mayDatabaseServe()
          ? LeaseView.MASTER
          : null;
    }
    if (lease != null) {
      boolean valid = standing == Tenure.Standing.MASTER || standing == Tenure.Standing.AT_REST;
      return valid && lease.epoch().equals(worker.services().reached()) ? LeaseView.MASTER : null;
    }
    GroupReport report = report(now);
    if (report == null || !report.ready() || report.stray()) {
      return null;
    }
    ReplicaReport replica = report.replica();
    boolean current =
        replica == null || (orders != null && replica.follows(orders.state().epoch()));
    return current ? LeaseView.STANDBY : null;
  }
}
