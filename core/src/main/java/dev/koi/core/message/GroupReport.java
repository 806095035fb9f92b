package dev.koi.core.message;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.replication.ReplicaReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One group as a runner sees it.
 *
 * @param highest the highest epoch that this node ever saw (kept on its disk)
 * @param dead the highest epoch that this node gave up, on its disk: it and all below are demoted here
 * @param held the epoch it holds now, null if none
 * @param ready whether it could be promoted: every started service is up and said so
 * @param resting no script begins there: the node knows of the maintenance
 * @param stray something is promoted there without an epoch, or may be since maintenance (SAFETY M4) or
 *     since a demotion that is not confirmed
 * @param cleaning it takes down what this run did not promote, or removes its leftovers (SAFETY R7, R8)
 * @param sinceFailure time since a service of the group failed here, null if none did
 * @param failures the last ones of this start of the daemon, recovered from or not, oldest first
 * @param problems what an administrator should fix; empty from a node of an earlier version
 * @param digests of its own settings and scripts for the group
 * @param replica null unless the group has a replicated service on this node
 * @param resources the addresses, mounts and units of its services (SAFETY E10)
 * @param exclusion why its services' settings keep the group from this node; null if they do not
 * @param prepareTimeout how long a planned move waits for the scripts {@code prepare}; zero without any
 * @param holdsApart this node holds a group that {@code apart_from} separates from this one
 */
public record GroupReport(
    GroupName group,
    NodeState state,
    Epoch highest,
    Epoch dead,
    @Nullable Held held,
    boolean ready,
    boolean resting,
    boolean stray,
    boolean cleaning,
    @Nullable Duration sinceFailure,
    List<ServiceReport> services,
    List<FailureNote> failures,
    List<ServiceProblem> problems,
    GroupDigests digests,
    @Nullable ReplicaReport replica,
    List<String> resources,
    @Nullable String exclusion,
    Duration prepareTimeout,
    boolean holdsApart) {

  public GroupReport {
    services = List.copyOf(services);
    failures = List.copyOf(failures);
    problems = List.copyOf(problems);
    resources = List.copyOf(resources);
  }

  /** A report without a replicated service. */
  public GroupReport(
      GroupName group,
      NodeState state,
      Epoch highest,
      Epoch dead,
      @Nullable Held held,
      boolean ready,
      boolean resting,
      boolean stray,
      boolean cleaning,
      @Nullable Duration sinceFailure,
      List<ServiceReport> services,
      List<FailureNote> failures,
      List<ServiceProblem> problems,
      GroupDigests digests) {
    this(
        group, state, highest, dead, held, ready, resting, stray, cleaning, sinceFailure, services, failures,
        problems, digests, null, List.of(), null, Duration.ZERO, false);
  }

  /** A report without digests. */
  public GroupReport(
      GroupName group,
      NodeState state,
      Epoch highest,
      Epoch dead,
      @Nullable Held held,
      boolean ready,
      boolean resting,
      boolean stray,
      boolean cleaning,
      @Nullable Duration sinceFailure,
      List<ServiceReport> services,
      List<FailureNote> failures,
      List<ServiceProblem> problems) {
    this(
        group, state, highest, dead, held, ready, resting, stray, cleaning, sinceFailure, services, failures,
        problems, GroupDigests.NONE);
  }

  /** A report without problems. */
  public GroupReport(
      GroupName group,
      NodeState state,
      Epoch highest,
      Epoch dead,
      @Nullable Held held,
      boolean ready,
      boolean resting,
      boolean stray,
      boolean cleaning,
      @Nullable Duration sinceFailure,
      List<ServiceReport> services,
      List<FailureNote> failures) {
    this(
        group, state, highest, dead, held, ready, resting, stray, cleaning, sinceFailure, services, failures,
        List.of());
  }

  /** Whether one of its problems has this impact. */
  public boolean has(ServiceProblem.Impact impact) {
    return problems.stream().anyMatch(problem -> problem.impact() == impact);
  }

  /** Whether it has a problem that is more than a notice. */
  public boolean isImpaired() {
    return problems.stream().anyMatch(problem -> problem.impact() != ServiceProblem.Impact.NOTICE);
  }

  /** The same but for its age, and for which script runs just now and what it said. */
  @SuppressWarnings("ReferenceEquality") // a delta leaves the other groups' reports as they are
  public boolean decidesLike(GroupReport before) {
    if (this == before) {
      return true;
    }
    return group.equals(before.group)
        && state == before.state
        && highest.equals(before.highest)
        && dead.equals(before.dead)
        && Objects.equals(held, before.held)
        && ready == before.ready
        && resting == before.resting
        && stray == before.stray
        && cleaning == before.cleaning
        && (sinceFailure == null) == (before.sinceFailure == null)
        && failures.equals(before.failures)
        && problems.equals(before.problems)
        && resources.equals(before.resources)
        && Objects.equals(exclusion, before.exclusion)
        && prepareTimeout.equals(before.prepareTimeout)
        && holdsApart == before.holdsApart
        && digests.services().equals(before.digests.services())
        && Objects.equals(decisiveReplica(), before.decisiveReplica())
        && areServicesLike(before.services);
  }

  private @Nullable ReplicaReport decisiveReplica() {
    return replica == null ? null : replica.withoutPosition();
  }

  private boolean areServicesLike(List<ServiceReport> before) {
    boolean same = services.size() == before.size();
    for (int i = 0; same && i < services.size(); i++) {
      ServiceReport service = services.get(i);
      ServiceReport its = before.get(i);
      same =
          service.state() == its.state()
              && service.failed() == its.failed()
              && Objects.equals(service.ranking(), its.ranking())
              && service.name().equals(its.name());
    }
    return same;
  }

  /** The same a little later. */
  public GroupReport since(@Nullable Duration failure) {
    return new GroupReport(
        group, state, highest, dead, held, ready, resting, stray, cleaning, failure, services, failures,
        problems, digests, replica, resources, exclusion, prepareTimeout, holdsApart);
  }

  /**
   * The same without what only people read: the services but for the results of ranking checks, the digests
   * and the monitored position.
   */
  public GroupReport withoutDetails() {
    List<ServiceReport> checks = new ArrayList<>();
    for (ServiceReport s : services) {
      if (s.ranking() != null) {
        checks.add(new ServiceReport(s.name(), s.state(), null, s.failed(), null, s.ranking(), false));
      }
    }
    return new GroupReport(
        group, state, highest, dead, held, ready, resting, stray, cleaning, sinceFailure, checks, failures,
        problems, GroupDigests.NONE, decisiveReplica(), resources, exclusion, prepareTimeout, holdsApart);
  }

  public GroupReport with(GroupDigests next) {
    return new GroupReport(
        group, state, highest, dead, held, ready, resting, stray, cleaning, sinceFailure, services, failures,
        problems, next, replica, resources, exclusion, prepareTimeout, holdsApart);
  }

  public GroupReport with(@Nullable ReplicaReport next) {
    return new GroupReport(
        group, state, highest, dead, held, ready, resting, stray, cleaning, sinceFailure, services, failures,
        problems, digests, next, resources, exclusion, prepareTimeout, holdsApart);
  }

  public GroupReport withResources(List<String> next) {
    return new GroupReport(
        group, state, highest, dead, held, ready, resting, stray, cleaning, sinceFailure, services, failures,
        problems, digests, replica, next, exclusion, prepareTimeout, holdsApart);
  }

  public GroupReport withExclusion(@Nullable String why) {
    return new GroupReport(
        group, state, highest, dead, held, ready, resting, stray, cleaning, sinceFailure, services, failures,
        problems, digests, replica, resources, why, prepareTimeout, holdsApart);
  }

  public GroupReport withPrepareTimeout(Duration next) {
    return new GroupReport(
        group, state, highest, dead, held, ready, resting, stray, cleaning, sinceFailure, services, failures,
        problems, digests, replica, resources, exclusion, next, holdsApart);
  }

  public GroupReport withHoldsApart(boolean next) {
    return new GroupReport(
        group, state, highest, dead, held, ready, resting, stray, cleaning, sinceFailure, services, failures,
        problems, digests, replica, resources, exclusion, prepareTimeout, next);
  }

  /** Whether it reports a problem of this kind. */
  public boolean has(ProblemKind kind) {
    return problems.stream().anyMatch(problem -> problem.is(kind));
  }

  /** Whether one of its services waits for a service of another group. */
  public boolean hasWaitingService() {
    return has(ProblemKind.SERVICE_WAITING) || has(ProblemKind.SERVICE_AWAITS_RESTORE);
  }

  /** Whether this service does. */
  public boolean waits(ServiceName service) {
    return problems.stream()
        .filter(each -> each.is(ProblemKind.SERVICE_WAITING) || each.is(ProblemKind.SERVICE_AWAITS_RESTORE))
        .anyMatch(each -> service.text().equals(each.finding().subjects().service()));
  }

  /** Whether one that waits is not promoted, so that it does not run. */
  public boolean awaitsFirstStart() {
    return services.stream().anyMatch(each -> each.state() == ServiceState.STARTED && waits(each.name()));
  }
}
