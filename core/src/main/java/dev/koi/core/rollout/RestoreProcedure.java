package dev.koi.core.rollout;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.Replica;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Returns a whole group to a point in time. {@link RestoreRollout} decides its stages. */
public final class RestoreProcedure extends OperationProcedure {
  RestoreProcedure(Operation operation) {
    super(operation);
  }

  @Override
  public ReplicaOperations.Outcome admit(Situation at, Supplier<DrillAdmission.Facts> facts) {
    return ReplicaOperations.resolve(operation, at, true, this::admitIn);
  }

  /** The master can archive its latest writes first, and nothing moves. */
  private ReplicaOperations.Outcome admitIn(ReplicaOperations replicas) {
    Situation at = replicas.at;
    GroupName group = replicas.group;
    GroupState state = at.agreed().group(group);
    NodeName master = replicas.master();
    Operation.Restore restore = Objects.requireNonNull(operation.restore());
    if (restore.timeline() != null && at.agreed().level() < FeatureLevel.RESTORE_TIMELINE) {
      return new ReplicaOperations.Refused(ReplicaOperations.TIMELINE_NEEDS_UPGRADE);
    }
    if (restore.namesMoreThanATime() && at.agreed().level() < FeatureLevel.RESTORE_TARGETS) {
      return new ReplicaOperations.Refused(ReplicaOperations.TARGET_NEEDS_UPGRADE);
    }
    NodeName node = operation.node();
    if (master != null && node != null && !master.equals(node)) {
      return new ReplicaOperations.Refused(
          "a restore runs on the master, which is %s; leave out --node".formatted(master));
    }
    if (master == null && state.holder() != null) {
      return new ReplicaOperations.Refused(
          group + " is changing its master; try again when `koi status` shows one");
    }
    String objection = "no node that is heard has a replica of " + group;
    for (Replica replica : replicas.heard.reports().keySet()) {
      if (replica
          .name()
          .equals(master == null ? Objects.requireNonNullElse(node, replica.name()) : master)) {
        objection = objection(at, group, replica);
        if (objection == null) {
          return new ReplicaOperations.Accepted(
              new Operation(
                  operation.verb(),
                  null,
                  group,
                  replica.name(),
                  restore.in(state.epoch(), Operation.Stage.PREPARE),
                  null,
                  null,
                  null));
        }
      }
    }
    return new ReplicaOperations.Refused(objection);
  }

  /** Why the node could not be promoted after the restore, whatever its data. */
  private static @Nullable String objection(Situation at, GroupName group, Replica replica) {
    Peer peer = at.heard().peer(replica.id());
    GroupReport report = peer == null ? null : peer.group(group);
    String why =
        at.agreed().wish(group, replica.id()).stopped()
            ? "it is stopped (`koi start " + replica + "`)"
            : at.agreed().spec().drained().contains(replica.id())
                ? "it is drained (`koi undrain " + replica + "`)"
                : report == null ? null : report.exclusion();
    return why == null ? null : replica + " could not be promoted after the restore: " + why;
  }

  @Override
  public ServiceChange.@Nullable Kind step() {
    return switch (Objects.requireNonNull(operation.restore()).stage()) {
      case PREPARE -> ServiceChange.Kind.PREPARE;
      case INSTALL -> ServiceChange.Kind.RESTORE;
      case PROMOTE -> null;
    };
  }

  @Override
  RolloutPreview preview(RolloutPreview.Input input) {
    return new RolloutPreview(RestoreRollout.plan(operation), List.of(), List.of(), null)
        .withConsequences(input, (_, group) -> consequences(group));
  }

  private List<String> consequences(GroupName group) {
    return List.of(
        ("group %s stops for a moment, and returns to %s on all nodes;"
                + " later changes are then only in the data that is set aside")
            .formatted(group, RestoreRollout.goal(operation)));
  }

  @Override
  boolean advance(RolloutTurn turn, RolloutRecord record, HealthChecks health) {
    if (!record.hasAllPlans(turn)) {
      return false;
    }
    health.before.take(turn);
    return new RestoreRollout(turn, record, health).advance() && record.mayFinish(turn);
  }

  @Override
  boolean managesHolds() {
    return true;
  }

  @Override
  List<RolloutStep> steps(
      RolloutTurn turn, RolloutRecord record, HealthChecks health, boolean finished) {
    return new RestoreRollout(turn, record, health).steps(finished);
  }

  @Override
  public String resultOfStopping(Agreed agreed) {
    Operation.Restore restore = Objects.requireNonNull(operation.restore());
    GroupState state = agreed.group(Objects.requireNonNull(operation.group()));
    if (restore.stage() == Operation.Stage.PREPARE) {
      return ", and no data is changed";
    }
    if (restore.stage() == Operation.Stage.PROMOTE && !state.epoch().equals(restore.epoch())) {
      return ", but too late: the restored data counts, and the former data is set aside. For"
          + " another time, restore again";
    }
    return ", after the group had stopped: %s may have the restored data. `koi status` says how to go on"
        .formatted(operation.node());
  }
}
