package dev.koi.node.runner;

import dev.koi.core.agreed.Marks;
import dev.koi.core.guard.Leftover;
import dev.koi.core.lease.Goal;
import dev.koi.core.lease.RunnerLease;
import dev.koi.core.message.DefinitionDrift;
import dev.koi.core.message.FailureNote;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.runner.FailureEntry;
import dev.koi.core.runner.RunnerProblems;
import dev.koi.core.runner.RunnerSettings;
import dev.koi.core.runner.RunnerState;
import dev.koi.core.tenure.Tenure;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** How one group is on this node, as the electors are told; made anew only when it changed. */
final class SelfReport {

  private final Self self;
  private final GroupName group;
  private final Clock clock;
  private final Diary diary;

  /** Dated once, so that a clock that is set does not change what was said. */
  private final Map<Long, Long> dates = new HashMap<>();
  private @Nullable Basis basis;
  private @Nullable GroupReport latest;
  private @Nullable Moment validUntil;
  private List<ServiceProblem> folderProblems = List.of();
  private int level;
  private Held.Continuity continuity = Held.Continuity.STEADY;
  private Duration prepareTimeout = Duration.ZERO;
  private @Nullable ServiceProblem conflict;
  private @Nullable ServiceProblem disk;
  private boolean cutWaitsForDisk;
  private List<ServiceProblem> suspensionProblems = List.of();
  private @Nullable ReplicaReport replica;
  private List<ServiceProblem> replicaProblems = List.of();
  private @Nullable String exclusion;
 private List<ServiceProblem> tieProblems = List.of();
 private RunnerProblems scriptProblems = new RunnerProblems(List.of(), null);

  SelfReport(Self self, GroupName group, Clock clock, Diary diary) {
    this.self = self;
    this.group = group;
    this.clock = clock;
    this.diary = diary;
  }

  void folderProblems(List<ServiceProblem> problems) {
    folderProblems = problems;
    basis = null;
  }

  void prepareTimeout(Duration longest) {
    prepareTimeout = longest;
    basis = null;
  }

  void continuity(Held.Continuity next) {
    continuity = next;
  }

  void level(int featureLevel) {
    if (featureLevel != level) {
      level = featureLevel;
      basis = null;
    }
  }

  /** See {@link GroupAssignment#conflict}. */
  void conflict(@Nullable ServiceProblem problem) {
    if (!Objects.equals(problem, conflict)) {
      conflict = problem;
      basis = null;
    }
  }

  void disk(@Nullable ServiceProblem problem) {
    if (!Objects.equals(problem, disk)) {
      disk = problem;
      basis = null;
    }
  }

  void cutWaitsForDisk(boolean waits) {
    if (waits != cutWaitsForDisk) {
      cutWaitsForDisk = waits;
      basis = null;
    }
  }

  void suspension(List<ServiceProblem> problems) {
    if (!problems.equals(suspensionProblems)) {
      suspensionProblems = problems;
      basis = null;
    }
  }

  void replication(@Nullable ReplicaReport report, List<ServiceProblem> problems) {
    if (!Objects.equals(report, replica) || !problems.equals(replicaProblems)) {
      replica = report;
      replicaProblems = problems;
      basis = null;
    }
  }

  void ties(@Nullable String why, List<ServiceProblem> problems) {
    if (!Objects.equals(why, exclusion) || !problems.equals(tieProblems)) {
      exclusion = why;
      tieProblems = problems;
      basis = null;
    }
  }

  /** What a report is made of. */
  private record Basis(
      RunnerState services,
      Marks marks,
      Epoch dead,
      @Nullable Held held,
      boolean able,
      boolean haunted) {

    @SuppressWarnings("ReferenceEquality") // an unchanged state is the same object: no deep look
    private boolean isSameAs(@Nullable Basis before) {
      return before != null
          && services == before.services
          && marks.equals(before.marks)
          && dead.equals(before.dead)
          && Objects.equals(held, before.held)
          && able == before.able
          && haunted == before.haunted;
    }
  }

  /**
   * The report as of now.
   *
   * @param able whether this node may take an epoch at all
   * @param haunted what was promoted may be so still, as an address that is left
   */
  GroupReport of(
      RunnerState services,
      RunnerSettings settings,
      Tenure tenure,
      boolean able,
      boolean haunted,
      Moment now) {
    Epoch dead = tenure.durable().dead();
    Basis next = new Basis(services, tenure.marks(), dead, held(services, tenure), able, haunted);
    Duration failed = services.sinceFailure(now);
    if (latest == null || !next.isSameAs(basis) || (validUntil != null && !now.isBefore(validUntil))) {
      basis = next;
      String node = self.settings().name().text();
      RunnerProblems found = RunnerProblems.of(services, settings, node, now);
      update(cutWaitsForDisk ? found.withStalledDisk(group, node) : found);
      Moment slow = services.reportValidUntil(now);
      Moment problems = scriptProblems.validUntil();
      validUntil = slow == null || (problems != null && problems.isBefore(slow)) ? problems : slow;
      latest =
          self.isRunner()
              ? runner(next, settings, now)
                  .with(replica)
                  .withResources(resources(services))
                  .withExclusion(exclusion)
                  .withPrepareTimeout(prepareTimeout)
              : ofElector(group, tenure.marks().highest(), dead);
    } else if (self.isRunner() && !Objects.equals(failed, latest.sinceFailure())) {
      latest = latest.since(failed); // this grows by itself
    }
    return latest;
  }

  /** When the report changes without an event; null if it does not. */
  @Nullable Moment validUntil() {
    return basis == null ? null : validUntil;
  }

  /** What blocks a failover is in the log already, with the reasons of the runner. So is progress. */
  private void update(RunnerProblems next) {
    for (ServiceProblem problem : next.list()) {
      boolean logged =
          problem.impact() == ServiceProblem.Impact.BLOCKS_FAILOVER
              || problem.is(ProblemKind.SCRIPT_IN_PROGRESS);
      if (!logged && !scriptProblems.list().contains(problem)) {
        diary.warn(problem.text());
      }
    }
    scriptProblems = next;
  }

  private GroupReport runner(Basis b, RunnerSettings settings, Moment now) {
    RunnerState services = b.services();
    return new GroupReport(
        group,
        services.nodeState(),
        b.marks().highest(),
        b.dead(),
        b.held(),
        b.able() && services.ready(),
        services.goal() instanceof Goal.Rest,
        b.held() == null
            ? b.haunted() || services.strays()
            : b.held().phase() == Held.Phase.UNCONFIRMED,
        services.inheritsPromotion() || (b.held() == null && b.haunted()),
        services.sinceFailure(now),
        Brevity.of(services.report(settings, now)),
        failures(services, now),
        Brevity.ofProblems(scriptProblems.list(), setupProblems()));
  }

  private static List<String> resources(RunnerState services) {
    return services.resources().stream().map(Leftover::key).distinct().sorted().toList();
  }

  private List<ServiceProblem> setupProblems() {
    List<ServiceProblem> all = new ArrayList<>(folderProblems);
    all.replaceAll(problem -> DefinitionDrift.at(level, problem));
    all.addAll(replicaProblems);
 all.addAll(tieProblems);
    if (conflict != null) {
      all.add(conflict);
    }
    if (disk != null) {
      all.add(disk);
    }
    all.addAll(suspensionProblems);
    return all;
  }

  private List<FailureNote> failures(RunnerState services, Moment now) {
    List<FailureNote> notes = new ArrayList<>();
    for (FailureEntry entry : services.failureLog()) {
      long at =
          dates.computeIfAbsent(
              entry.number(), _ -> clock.wall().minus(now.since(entry.at())).toEpochMilli());
      notes.add(new FailureNote(entry.number(), at, entry.what()));
    }
    dates.keySet().retainAll(notes.stream().map(FailureNote::number).toList());
    return notes;
  }

  /** An elector has no services, but it may know of a higher epoch than any runner. */
  static GroupReport ofElector(GroupName group, Epoch highest, Epoch dead) {
    return new GroupReport(
        group,
        NodeState.ELECTOR,
        highest,
        dead,
        null,
        false,
        false,
        false,
        false,
        null,
        List.of(),
        List.of());
  }

  private @Nullable Held held(RunnerState services, Tenure tenure) {
    RunnerLease lease = tenure.lease();
    if (lease == null) {
      return null;
    }
    Held.Phase phase;
    if (services.unconfirmed()) {
      phase = Held.Phase.UNCONFIRMED;
    } else if (tenure.givingUp() != null) {
      phase = Held.Phase.DEMOTING;
    } else if (services.isMaster()) {
      phase = Held.Phase.PROMOTED;
    } else {
      phase = services.anythingPromoted() ? Held.Phase.PROMOTING : Held.Phase.GRANTED;
    }
    return new Held(lease.epoch(), lease.timing(), phase, continuity);
  }
}
