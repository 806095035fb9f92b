package dev.koi.core.rollout;

import dev.koi.core.elector.Situation;
import java.util.function.Supplier;

/** A {@link Procedure} that has a stored {@link Operation}: every one but an apply. */
public abstract sealed class OperationProcedure extends Procedure
    permits BackupProcedure,
        ConversionProcedure,
        DrillProcedure,
        HandBackProcedure,
        NodeUpgradeProcedure,
        PruneProcedure,
        ReinitProcedure,
        RestoreProcedure,
        RollingProcedure,
        UpgradeInquiryProcedure {
  final Operation operation;

  OperationProcedure(Operation operation) {
    this.operation = operation;
  }

  public Operation operation() {
    return operation;
  }

  /** The operation with its group and its node, or why it must not begin. */
  public abstract ReplicaOperations.Outcome admit(
      Situation at, Supplier<DrillAdmission.Facts> facts);

  @Override
  public boolean installsRevision() {
    return false;
  }

  @Override
  public Target target(long id, Revision revision, long highest, RolloutOptions options) {
    return Target.of(id, operation, options);
  }

  @Override
  public DefinitionLog begin(
      DefinitionLog log, Revision revision, Rollout.Start start, boolean restorable) {
    return log.begin(operation, start);
  }

  @Override
  public String describe(Revision revision) {
    return (operation.service() == null ? "replica " : "")
        + operation.verb().word()
        + " "
        + operation.subject()
        + (operation.restore() == null ? "" : " --to " + operation.restore().to())
        + (operation.upgrade() == null ? "" : " --to " + operation.upgrade().to());
  }
}
