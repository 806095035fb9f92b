package dev.koi.node.runner;

import dev.koi.core.message.ServiceProblem;
import dev.koi.core.runner.RunnerSettings;
import dev.koi.node.guarding.GuardedGroup;
import dev.koi.node.port.Folders;
import org.jspecify.annotations.Nullable;

/**
 * How this node runs one group.
 *
 * @param source where its services are; null: this node has none, and only ends the group's epoch
 * @param optional the group is neither run nor reported while its source has no services
 * @param conflict why this node must not take the group as it is configured here; null if it may
 */
record GroupAssignment(
    Folders.@Nullable Source source,
    RunnerSettings settings,
    GuardedGroup guarded,
    boolean optional,
    @Nullable Conflict conflict) {

  /**
   * A difference between koi.conf here and the cluster's settings.
   *
   * @param endsLease a lease that is held must be given up too
   */
  record Conflict(ServiceProblem problem, boolean endsLease) {}

  /** Whether the other has the same scripts and leftovers, so that it can apply without a stop. */
  boolean hasSameResources(GroupAssignment other) {
    return source != null
        && other.source != null
        && source.type() == other.source.type()
        && source.folder().equals(other.source.folder())
        && guarded.leftovers().equals(other.guarded.leftovers());
  }
}
