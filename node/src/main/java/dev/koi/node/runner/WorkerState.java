package dev.koi.node.runner;

import dev.koi.core.agreed.Holder;
import dev.koi.core.lease.RunnerLease;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.RunnerSettings;
import dev.koi.core.runner.RunnerState;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.runner.TrackedAddresses;
import dev.koi.core.tenure.GiveUp;
import dev.koi.core.tenure.HolderConditions;
import dev.koi.core.tenure.Interruption;
import dev.koi.core.tenure.LeaseHolder;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Scripts;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the parts of a {@link GroupWorker} may read. Only the worker changes its lease and its
 * services.
 */
interface WorkerState {

  GroupName group();

  GroupAssignment assignment();

  RunnerSettings settings();

  LeaseHolder holder();

  RunnerState services();

  /** What the folder held when it was last read. */
  List<ServiceSpec> inFolder();

  /** Null until a leader was heard. */
  GroupWorker.@Nullable Orders orders();

  /** Whether the orders are those of a leader that is heard now. */
  boolean hearsLeader();

  boolean isMaintained();

  /** Whether this node no longer runs the group as assigned. */
  boolean isWithdrawn();

  /** Whether the daemon stops. */
  boolean isStopping();

  /** Whether this node holds nothing, and the leader does not name it as the holder. */
  boolean isReleased();

  /** Whether the group is not to run here, and nothing of it is left. */
  boolean isAbsent();

  Interruption interruption();

  /** Where the scripts of a roll-out run for this service; null without guards. */
  Scripts.@Nullable Place place(ServiceName service);

  HolderConditions conditions(Moment now);

  /** Where watchers run; null without guards. */
  Scripts.@Nullable Place watcherPlace();

  default @Nullable RunnerLease lease() {
    return holder().lease();
  }

  default @Nullable GiveUp givingUp() {
    return holder().tenure().givingUp();
  }

  default TrackedAddresses trackedAddresses() {
    GroupWorker.Orders orders = orders();
    Holder granted = orders == null ? null : orders.state().holder();
    return isAbsent()
        ? TrackedAddresses.NONE
        : TrackedAddresses.of(services(), granted == null ? null : granted.node());
  }

  default boolean holdsOrTakes() {
    return lease() != null || holder().tenure().offer() != null;
  }
}
