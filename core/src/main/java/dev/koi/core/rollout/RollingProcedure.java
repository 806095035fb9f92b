package dev.koi.core.rollout;

import dev.koi.core.elector.Situation;
import java.util.function.Supplier;

/** Restarts or reloads a service, node by node. */
public final class RollingProcedure extends OperationProcedure {
  RollingProcedure(Operation operation) {
    super(operation);
  }

  @Override
  public ReplicaOperations.Outcome admit(Situation at, Supplier<DrillAdmission.Facts> facts) {
    return ReplicaOperations.resolve(
        operation, at, false, replicas -> replicas.on(operation.node()));
  }

  @Override
  public ServiceChange.Kind step() {
    return operation.verb() == Operation.Verb.RESTART
        ? ServiceChange.Kind.RESTART
        : ServiceChange.Kind.RELOAD;
  }

  @Override
  RolloutPreview preview(RolloutPreview.Input input) {
    return input.play().withStandbyCautions(input);
  }

  @Override
  boolean advance(RolloutTurn turn, RolloutRecord record, HealthChecks health) {
    return new NodeByNodeRollout(turn, record, health).advanceSkippingAbsent(operation);
  }

  @Override
  public boolean toleratesPriorFaults() {
    return true;
  }

  @Override
  boolean honorsMasterFirst() {
    return step().stops();
  }
}
