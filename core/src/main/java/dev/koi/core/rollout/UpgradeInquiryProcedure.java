package dev.koi.core.rollout;

import dev.koi.core.elector.Situation;
import java.util.List;
import java.util.function.Supplier;

/**
 * Asks the nodes which {@link Upgrade.Way} their service takes. It is never committed, so that no
 * request can begin this stage.
 */
public final class UpgradeInquiryProcedure extends OperationProcedure {
  UpgradeInquiryProcedure(Operation operation) {
    super(operation);
  }

  @Override
  public ReplicaOperations.Outcome admit(Situation at, Supplier<DrillAdmission.Facts> facts) {
    return ReplicaOperations.resolve(
        operation,
        at,
        false,
        replicas -> UpgradeAdmission.resolve(operation, replicas, false, () -> null));
  }

  @Override
  public ServiceChange.Kind step() {
    return ServiceChange.Kind.PREPARE_UPGRADE;
  }

  @Override
  RolloutPreview preview(RolloutPreview.Input input) {
    return new RolloutPreview(List.of(), List.of(), List.of(), null);
  }

  @Override
  public boolean changesNothing(RolloutPreview preview) {
    return true;
  }

  @Override
  boolean advance(RolloutTurn turn, RolloutRecord record, HealthChecks health) {
    return record.mayFinish(turn);
  }
}
