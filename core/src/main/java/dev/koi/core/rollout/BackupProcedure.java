package dev.koi.core.rollout;

import dev.koi.core.elector.Situation;
import java.util.function.Supplier;

/** Takes a backup on the master. */
public final class BackupProcedure extends OperationProcedure {
  BackupProcedure(Operation operation) {
    super(operation);
  }

  @Override
  public ReplicaOperations.Outcome admit(Situation at, Supplier<DrillAdmission.Facts> facts) {
    return ReplicaOperations.resolve(
        operation,
        at,
        true,
        replicas ->
            replicas.master() == null
                ? new ReplicaOperations.Refused(replicas.noMaster())
                : replicas.on(replicas.master()));
  }

  @Override
  public ServiceChange.Kind step() {
    return ServiceChange.Kind.BACKUP;
  }

  @Override
  RolloutPreview preview(RolloutPreview.Input input) {
    return input.play();
  }

  @Override
  boolean advance(RolloutTurn turn, RolloutRecord record, HealthChecks health) {
    return new NodeByNodeRollout(turn, record, health).advanceAwaiting(operation.node());
  }
}
