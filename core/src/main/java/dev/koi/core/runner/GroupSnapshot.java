package dev.koi.core.runner;

import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.lease.RunnerLease;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.time.Moment;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One group of a node, at a moment when only checks run for it.
 *
 * @param lease null on a standby
 * @param leftovers what must be removed before the epoch is released (SAFETY R5)
 * @param replica null unless its replicated service is master or follows one
 * @param outsideBaseTree the services that a suspension is known to leave running (SAFETY S1)
 */
public record GroupSnapshot(
    GroupName group,
    Folder folder,
    @Nullable HeldLease lease,
    List<ServiceSnapshot> services,
    List<String> leftovers,
    @Nullable ReplicaSnapshot replica,
    List<ServiceName> outsideBaseTree) {

  public GroupSnapshot {
    services = List.copyOf(services);
    leftovers = List.copyOf(leftovers);
    outsideBaseTree = List.copyOf(outsideBaseTree);
  }

  /** Where its services are. */
  public record Folder(GroupSpec.Type type, String path, String workingDir) {}

  /**
   * An epoch under which every service is promoted, and which both guards have armed.
   *
   * @param answered t0, as in the guards' cell
   */
  public record HeldLease(Epoch epoch, Timing timing, Moment answered, int arming) {

    /** Its deadlines stand, and nothing is promoted before a new nonce is answered (SAFETY R4). */
    public RunnerLease resume(Moment now) {
      return new RunnerLease(
          epoch, timing, now, answered, now, new TreeMap<>(), null, false, arming);
    }
  }

  /** Why these services, read from its folder, are not the ones that run; null if they are. */
  public @Nullable String mismatch(List<ServiceSpec> found) {
    for (ServiceSnapshot service : services) {
      if (found.stream().noneMatch(service::isDescribedBy)) {
        return "service %s of %s is missing from %s, or has other settings than it runs with"
            .formatted(service.name(), group, folder.path());
      }
    }
    return null;
  }
}
