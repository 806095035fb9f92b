package dev.koi.core.runner;

import dev.koi.core.name.ServiceName;
import dev.koi.core.service.DependencyState;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** What a group's runner is told. */
public sealed interface RunnerInput {

  /** Time has passed, or the goal has changed. */
  record Tick() implements RunnerInput {}

  /** What the services folder holds now: all of it. */
  record Found(List<ServiceSpec> services, List<ServiceSpec> copiesOfRemoved) implements RunnerInput {

    public Found {
      services = List.copyOf(services);
      copiesOfRemoved = List.copyOf(copiesOfRemoved);
    }

    public Found(List<ServiceSpec> services) {
      this(services, List.of());
    }
  }

  /**
   * A script ended; its background children may live on.
   *
   * @param server the state of the one that {@link CheckEvidence#inDoubt} names
   */
  record Ended(long launchId, Ending.Report report, ServerProcess.State server) implements RunnerInput {

    public Ended(long launchId, Ending.Report report) {
      this(launchId, report, ServerProcess.State.NOT_RUNNING);
    }
  }

  /** A script that runs has reported other progress than before. */
  record Progressed(long launchId, String text) implements RunnerInput {}

  /** A disk stalls while this check runs. */
  record DiskStalled(long launchId) implements RunnerInput {}

  /** Which of the surveyed sessions still have a process. */
  record Surveyed(long ticket, Set<Long> alive) implements RunnerInput {

    public Surveyed {
      alive = Collections.unmodifiableSortedSet(new TreeSet<>(alive));
    }
  }

  /**
   * Whether a process may live in the tree of promote, of an epoch that is being given up. That none does is
   * said only if it was so before each confirming {@code status} began whose answer is still open.
   */
  record Tree(boolean inhabited) implements RunnerInput {}

  /**
   * The run before did not end cleanly: demote and stop every service before anything else (SAFETY
   * R7). Given once, before the first {@link Found}.
   */
  record Clean() implements RunnerInput {}

  /**
   * The guards have ended the epoch: every process of the group was killed, what was promoted demoted.
   *
   * @param confirmed false: nothing proves the demotion, and they try again
   */
  record TakenDown(boolean confirmed) implements RunnerInput {}

  /** The guards have ended a suspended epoch for certain, and killed only what was frozen. */
  record SuspensionEnded() implements RunnerInput {}

  /** The daemon has stood still for seconds, and with it perhaps the checks that run. */
  record Paused() implements RunnerInput {}

  /** This check is about to end with a failure that does not count, however often that happens. */
  record Excused(long launchId) implements RunnerInput {}

  /** The service's watcher has ended, so its status is due now. See {@link ServiceWatches}. */
  record WatcherEnded(ServiceName service) implements RunnerInput {}

  /** Its status shall run before its interval is over. */
  record StatusDue(ServiceName service) implements RunnerInput {}

  /** News of the services that this one starts after. */
  record Dependency(ServiceName service, DependencyState state) implements RunnerInput {}

  /** Someone says: forget the failures, try again. */
  record Recover() implements RunnerInput {}

  /** What the status of a standby said last is out of date: it is not ready until it was asked again. */
  record Recheck(ServiceName service) implements RunnerInput {}
}
