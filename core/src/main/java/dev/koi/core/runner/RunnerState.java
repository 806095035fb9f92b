package dev.koi.core.runner;

import dev.koi.core.guard.Leftover;
import dev.koi.core.lease.Goal;
import dev.koi.core.message.Action;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.ServiceName;
import dev.koi.core.service.DependencyState;
import dev.koi.core.service.VipRoute;
import dev.koi.core.tenure.HolderConditions;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A group's services on this node between two steps. Ask the views; the components are the engine's.
 *
 * @param found whether the folder has been read at all
 * @param cleaning services that are found first are cleaned up first
 * @param inhabited as {@link RunnerInput.Tree} said last
 * @param goal of the last step
 * @param urgentUntil when the lease was lost: by when all demotes must have ended
 * @param surrendered the last epoch that the group gave up by itself: something failed, or a service said 93
 *     that was promoted, or while others were. It is never promoted under it again, so it should be released;
 *     null if none
 * @param reached the epoch under which everything was promoted at last; null while this is no master
 * @param nextId of launches and survey tickets
 * @param wake the next moment at which a Tick matters
 */
public record RunnerState(
    SortedMap<ServiceName, ServiceRun> services,
    boolean found,
    boolean cleaning,
    boolean inhabited,
    Goal goal,
    @Nullable Moment urgentUntil,
    @Nullable Epoch surrendered,
    @Nullable Epoch reached,
    Failures failures,
    long nextId,
    @Nullable Moment wake) {

  public RunnerState {
    services = Collections.unmodifiableSortedMap(new TreeMap<>(services));
  }

  /** Before anything was found or done. */
  public static RunnerState begin() {
    return new RunnerState(
        new TreeMap<>(), false, false, false, new Goal.Down("not begun"), null, null, null,
        Failures.NONE, 1, null);
  }

  /** What the last status of a service has said that production still needs. */
  public List<Lack> lacks(ServiceName name) {
    ServiceRun service = services.get(name);
    return service == null ? List.of() : service.findings().lacks();
  }

  /** What the last status of a service has said that its server has loaded; null if nothing. */
  public @Nullable String certificate(ServiceName name) {
    ServiceRun service = services.get(name);
    return service == null ? null : service.findings().certificate();
  }

  /** Whether it has this service, and does not know this of its dependencies. */
  public boolean lacks(ServiceName name, DependencyState state) {
    ServiceRun service = services.get(name);
    return service != null && !state.equals(service.dependence().known());
  }

  /** Whether a failure of this service is not judged yet, so that news of its dependencies is urgent. */
  public boolean isInDoubt(ServiceName name) {
    ServiceRun service = services.get(name);
    return service != null && service.dependence().doubted() != null;
  }

  /** What the last status of a service has printed after {@code KOI_USABLE}; null if nothing. */
  public @Nullable String usable(ServiceName name) {
    ServiceRun service = services.get(name);
    return service == null ? null : service.findings().facts().usable();
  }

  /** Nothing is or may be promoted, promoting, demoting or unconfirmed: the epoch may be given up. */
  public boolean releasable() {
    return !cleaning && !anythingPromoted();
  }

  /** Whether a {@code status} may have begun by which a demotion is still to be confirmed. */
  public boolean isConfirming() {
    return services.values().stream()
        .map(ServiceRun::phase)
        .anyMatch(
            p -> p instanceof Phase.Confirming
                || p instanceof Phase.Surveying
                || p instanceof Phase.RescueStatus);
  }

  /**
   * Whether the group's database has not failed, and its {@code demote} has not ended. It may take writes
   * for long in that script, as during PostgreSQL's checkpoint.
   */
  public boolean mayDatabaseServe() {
    return services.values().stream()
        .filter(s -> s.spec().options().isDatabase() && s.failure() == null)
        .anyMatch(s -> s.phase() instanceof Phase.Promoted || s.phase() instanceof Phase.Demoting);
  }

  /** All that was promoted has demoted, and waits for the tree of promote to be emptied. */
  public boolean awaitsSweep() {
    return inhabited
        && anythingPromoted()
        && services.values().stream()
            .allMatch(s -> s.promotion() == null || s.phase() instanceof Phase.Sweeping);
  }

  /** How many services at most go down one after the other: those of one priority go together. */
  public int ranks() {
    IntStream all =
        services.values().stream().mapToInt(s -> Objects.requireNonNullElse(s.spec().priority(), -1));
    return Math.max(1, (int) all.distinct().count());
  }

  /** Whether any service is or may be promoted: from the launch of the first promote. */
  public boolean anythingPromoted() {
    for (ServiceRun service : services.values()) { // a loop: asked ten times in a heartbeat
      if (service.promotion() != null) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether demote and stop of a service failed, so that it may still be promoted: what a guard would
   * cut for. It is tried again by itself.
   */
  public boolean unconfirmed() {
    for (ServiceRun service : services.values()) {
      Promotion promotion = service.promotion();
      if (promotion != null && promotion.doubtful()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether something is promoted here that somebody else promoted, or may be: after maintenance that is not
   * known before every service was asked (SAFETY M4).
   */
  public boolean strays() {
    for (ServiceRun service : services.values()) { // a loop, for the same reason
      if (service.isStray()) {
        return true;
      }
    }
    return false;
  }

  /** Whether something is still to be taken down that this run did not promote (SAFETY R7, R8). */
  public boolean inheritsPromotion() {
    return services.values().stream()
        .anyMatch(s -> s.promotion() != null && s.promotion().epoch().equals(Epoch.NONE));
  }

  /** Those that a promote or a demote concerns. */
  public Set<ServiceName> promotable() {
    Set<ServiceName> names = new TreeSet<>();
    for (ServiceRun service : services.values()) {
      if (!Promotion.begun(Epoch.NONE, service.spec()).bare()) {
        names.add(service.name());
      }
    }
    return names;
  }

  /** Whether everything was promoted and shall stay so. */
  public boolean isMaster() {
    return reached != null;
  }

  /** Whether the group could be promoted: every service is up, and said so. */
  public boolean ready() {
    Overview overview = overview();
    return found && overview.fit() && overview.promotable(goal);
  }

  /** What the promotes of its services leave on the machine. */
  public List<Leftover> leftovers() {
    return services.values().stream().flatMap(s -> s.spec().leftovers().stream()).distinct().toList();
  }

  /** Those of them that no other group may have. */
  public List<Leftover> resources() {
    return services.values().stream().flatMap(s -> s.spec().resources().stream()).distinct().toList();
  }

  /** The routes in the settings that its services run with. */
  public List<VipRoute> routes() {
    return services.values().stream().flatMap(s -> s.spec().routes().stream()).toList();
  }

  /** The longest time that one of its services may take to demote and stop. */
  public Duration longestTakeDown(RunnerSettings group) {
    Duration longest = group.timeout(Action.DEMOTE).plus(group.timeout(Action.STOP));
    for (ServiceRun service : services.values()) {
      ServiceSpec spec = service.spec();
      Duration own = spec.timeout(Action.DEMOTE, group).plus(spec.timeout(Action.STOP, group));
      own = spec.options().mount() == null ? own : own.plus(Leftover.FLUSH_TIME);
      longest = own.compareTo(longest) > 0 ? own : longest;
    }
    return longest;
  }

  /** Whether a failure, or a disabled service, keeps the group down. */
  public boolean failed() {
    return overview().failing();
  }

  public NodeState nodeState() {
    return overview().state(found, isMaster(), goal);
  }

  /**
   * Whether {@link GroupRunner#duties} of both are the same. Asked after each event, so it looks at
   * what they are made of, most of which is the very same object.
   */
  @SuppressWarnings("ReferenceEquality")
  public boolean needsTheSameDuties(RunnerState before) {
    return this == before || Duties.areTheSame(this, before);
  }

  private Overview overview() {
    return Overview.of(services.values());
  }

  public List<ServiceReport> report() {
    return services.values().stream().map(ServiceRun::report).toList();
  }

  /** For the electors: with the results of the ranking checks, and without quick periodic checks. */
  public List<ServiceReport> report(RunnerSettings settings, Moment now) {
    return services.values().stream()
        .map(service -> service.report(now).with(RankingRule.report(service, goal, settings)))
        .toList();
  }

  /** Whether a script other than a periodic check runs. */
  public boolean isWorking() {
    return services.values().stream().anyMatch(s -> s.running() != null && s.checkIsSlowAt() == null);
  }

  /** When that report next changes without an input; null if it does not. */
  public @Nullable Moment reportValidUntil(Moment now) {
    Moment first = null;
    for (ServiceRun service : services.values()) {
      Moment slow = service.checkIsSlowAt();
      if (slow != null && now.isBefore(slow)) {
        first = first == null ? slow : first.min(slow);
      }
    }
    return first;
  }

  /** Time since a service of the group failed, null if none did since the failures were forgotten. */
  public @Nullable Duration sinceFailure(Moment now) {
    Moment last = failures.last();
    return last == null ? null : now.since(last);
  }

  /** The last failures since the daemon began, recovered from or not, oldest first. */
  public List<FailureEntry> failureLog() {
    return failures.log();
  }

  /** When a Tick matters next, now at the earliest; null: only another input or goal matters. */
  public @Nullable Moment nextWake(Moment now) {
    return wake == null ? null : wake.max(now);
  }

  /**
   * Whether everything is down and no script runs. Services whose demotion is unconfirmed count as
   * down between two attempts: ask {@link #releasable()} before anything is released.
   */
  public boolean idle() {
    return !cleaning
        && services.values().stream().allMatch(s -> s.phase().isDown() && s.running() == null);
  }

  /** What the lease's decisions need to know of the services. */
  public HolderConditions.Services conditions() {
    return new HolderConditions.Services(
        ready(), failed(), anythingPromoted(), unconfirmed(), cleaning(), surrendered());
  }
}
