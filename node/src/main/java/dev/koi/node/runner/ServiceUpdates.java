package dev.koi.node.runner;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.rollout.GroupChange;
import dev.koi.core.runner.Lack;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.DependencyState;
import dev.koi.core.time.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lets a roll-out change the services of this node's groups. A group without a worker runs nothing
 * here, so each of its steps is over at once.
 */
public final class ServiceUpdates {

  /** How far a step is. */
  public record Progress(
      boolean mayWrite,
      boolean done,
      @Nullable String failure,
      @Nullable String note,
      boolean ranScript) {}

  private final GroupSupervisor supervisor;

  public ServiceUpdates(GroupSupervisor supervisor) {
    this.supervisor = supervisor;
  }

  /** Whether this node holds the group, or is about to. */
  public boolean holds(GroupName group) {
    GroupWorker worker = supervisor.worker(group);
    return worker != null && worker.holdsOrTakes();
  }

  /**
   * Whether the group's services are known here. A daemon that has just started may not have read
   * them.
   */
  public boolean hasServices(GroupName group) {
    GroupWorker worker = supervisor.worker(group);
    return worker != null && !worker.inFolder().isEmpty();
  }

  /** The services in the group's folder. */
  public List<ServiceSpec> services(GroupName group) {
    GroupWorker worker = supervisor.worker(group);
    return worker == null || worker.isWithdrawn() ? List.of() : worker.inFolder();
  }

  /** The groups of this node that have such a service. */
  public List<GroupName> groups(Predicate<ServiceSpec> wanted) {
    List<GroupName> groups = new ArrayList<>();
    for (GroupWorker worker : supervisor.workers()) {
      if (!worker.isWithdrawn() && worker.inFolder().stream().anyMatch(wanted)) {
        groups.add(worker.group());
      }
    }
    return groups;
  }

  /** What the last status of each service has said that production still needs. */
  public Map<GroupName, Map<ServiceName, List<Lack>>> lacks() {
    Map<GroupName, Map<ServiceName, List<Lack>>> all = new TreeMap<>();
    for (GroupWorker worker : supervisor.workers()) {
      for (ServiceSpec service : worker.inFolder()) {
        all.computeIfAbsent(worker.group(), _ -> new TreeMap<>())
            .put(service.name(), worker.services().lacks(service.name()));
      }
    }
    return all;
  }

  /** Whether the group is promoted here. */
  public boolean isMaster(GroupName group) {
    GroupWorker worker = supervisor.worker(group);
    return worker != null && worker.services().isMaster();
  }

  /** Whether this node runs the group. */
  public boolean hasGroup(GroupName group) {
    return supervisor.worker(group) != null;
  }

  /** Whether the service runs here. */
  public boolean isUp(GroupName group, ServiceName service) {
    GroupWorker worker = supervisor.worker(group);
    return worker != null
        && worker.services().report().stream()
            .anyMatch(report -> report.name().equals(service) && report.state().isUp());
  }

  /** What the service's last status has said about its certificate; null if nothing. */
  public @Nullable String certificate(GroupName group, ServiceName service) {
    GroupWorker worker = supervisor.worker(group);
    return worker == null ? null : worker.services().certificate(service);
  }

  /** Runs the status of a running service before its interval is over. */
  public void checkNow(GroupName group, ServiceName service, Moment now) {
    if (isUp(group, service)) {
      supervisor.deliver(supervisor.worker(group), worker -> worker.checkNow(service, now));
    }
  }

  /** Whether a step replaces the group's files. */
  public boolean isWriting(GroupName group) {
    Progress progress = progress(group);
    return progress.mayWrite() && !progress.done();
  }

  /** Stops what the change needs to have stopped. */
  public void begin(GroupChange change, Map<String, String> variables, Moment now) {
    supervisor.deliver(
        supervisor.worker(change.group()), worker -> worker.beginUpdate(change, variables, now));
  }

  /** The files were replaced, or were not; the services go on by what their folder holds. */
  public void resume(GroupName group, boolean written) {
    supervisor.deliver(supervisor.worker(group), worker -> worker.resumeUpdate(written));
  }

  public Progress progress(GroupName group) {
    GroupWorker worker = supervisor.worker(group);
    ServiceUpdate update = worker == null ? null : worker.rollout().awaited();
    return update == null
        ? new Progress(true, true, null, null, false)
        : new Progress(
            update.phase() == ServiceUpdate.Phase.WRITING,
            update.phase() == ServiceUpdate.Phase.DONE,
            update.failure(),
            update.scripts().progress(),
            update.scripts().hasLaunched());
  }

  /** Ends what a step runs beside its services, because its operation is over. */
  public void abandon(GroupName group) {
    supervisor.deliver(
        supervisor.worker(group),
        worker -> {
          ServiceUpdate update = worker.rollout().awaited();
          if (update != null) {
            update.abandon();
          }
        });
  }

  /** Whether a worker was told something and has not been evaluated since. */
  public boolean isDue() {
    return supervisor.hasDirtyWorkers();
  }

  /** Forgets a step that is done. */
  public void end(GroupName group) {
    supervisor.deliver(supervisor.worker(group), worker -> worker.rollout().end());
  }

  /** Gives the runner news of a service's dependencies, and the variables that follow from it. */
  public void tell(
      GroupName group,
      ServiceName service,
      DependencyState state,
      Map<String, String> variables,
      Moment now) {
    GroupWorker worker = supervisor.worker(group);
    if (worker != null) {
      worker.setDependencyVariables(service, variables);
      if (worker.services().lacks(service, state)) {
        supervisor.deliver(worker, each -> each.told(service, state, now));
      }
    }
  }

  /** Whether a failure of this service waits for such news. */
  public boolean isInDoubt(GroupName group, ServiceName service) {
    GroupWorker worker = supervisor.worker(group);
    return worker != null && worker.services().isInDoubt(service);
  }

  /** What the service's last status has printed after {@code KOI_USABLE}; null if nothing. */
  public @Nullable String usable(GroupName group, ServiceName service) {
    GroupWorker worker = supervisor.worker(group);
    return worker == null ? null : worker.services().usable(service);
  }
}
