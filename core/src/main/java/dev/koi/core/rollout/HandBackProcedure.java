package dev.koi.core.rollout;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.elector.Situation;
import dev.koi.core.name.NodeName;
import java.util.List;
import java.util.function.Supplier;

/** Lets a service leave koi on all nodes. {@link HandBackRollout} decides its steps. */
public final class HandBackProcedure extends OperationProcedure {
  HandBackProcedure(Operation operation) {
    super(operation);
  }

  @Override
  public ReplicaOperations.Outcome admit(Situation at, Supplier<DrillAdmission.Facts> facts) {
    return HandBackRollout.resolve(operation, at);
  }

  @Override
  public int requiredLevel() {
    return FeatureLevel.HAND_BACK;
  }

  @Override
  public boolean reportsEarlierRun() {
    return true;
  }

  @Override
  public ServiceChange.Kind step() {
    return ServiceChange.Kind.HAND_BACK;
  }

  @Override
  RolloutPreview preview(RolloutPreview.Input input) {
    return input.play().withConsequences(input, (peer, _) -> consequences(peer.card().name()));
  }

  private List<String> consequences(NodeName node) {
    return node.equals(operation.node())
        ? List.of(
            "service %s is stopped, leaves koi, and no longer fails over from %s"
                .formatted(operation.service(), node))
        : List.of();
  }

  @Override
  boolean advance(RolloutTurn turn, RolloutRecord record, HealthChecks health) {
    return record.hasAllPlans(turn)
        && new HandBackRollout(turn, record).advance()
        && record.mayFinish(turn);
  }

  @Override
  public String resultOfStopping(Agreed agreed) {
    return operation.node() == null
        ? ""
        : (", but standbys that have left do not return, and writes may wait for them. To"
                + " finish, run `koi service hand-back %s --group %s`")
            .formatted(operation.service(), operation.group());
  }
}
