package dev.koi.core.rollout;

import dev.koi.core.drill.Drill;
import dev.koi.core.drill.DrillResult;
import dev.koi.core.elector.Situation;
import dev.koi.core.impact.ImpactQuestion.Occasion;
import dev.koi.core.impact.ImpactScope;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.service.DrillFault;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Rehearses failovers and the restore of a backup. {@link DrillRollout} decides its stages. */
public final class DrillProcedure extends OperationProcedure {
  DrillProcedure(Operation operation) {
    super(operation);
  }

  private Drill drill() {
    return Objects.requireNonNull(operation.drill());
  }

  @Override
  public ReplicaOperations.Outcome admit(Situation at, Supplier<DrillAdmission.Facts> facts) {
    return DrillAdmission.resolve(operation, at, facts.get());
  }

  @Override
  public ServiceChange.@Nullable Kind step() {
    return null;
  }

  @Override
  public boolean hasWork(Collection<NodePlan> plans) {
    return true;
  }

  @Override
  RolloutPreview preview(RolloutPreview.Input input) {
    return new RolloutPreview(
        storedSteps(), DrillSteps.interruptions(input.at(), operation), List.of(), null, scope());
  }

  private ImpactScope scope() {
    Drill drill = Objects.requireNonNull(operation.drill());
    Occasion how = drill.fault() == DrillFault.MOVE ? Occasion.MOVE : Occasion.FAILOVER;
    ImpactScope scope = new ImpactScope();
    NodeName home = drill.home();
    if (home != null && drill.schedule() == null) {
      GroupName group = Objects.requireNonNull(operation.group());
      drill.standbys().forEach(standby -> scope.change(group, home, how, standby));
    }
    return scope;
  }

  @Override
  public String describe(Revision revision) {
    return "drill " + operation.subject();
  }

  @Override
  boolean advance(RolloutTurn turn, RolloutRecord record, HealthChecks health) {
    return new DrillRollout(turn, record, health).advance();
  }

  @Override
  boolean failsAtObstacle() {
    return drill().stage() != Drill.Stage.BACK;
  }

  @Override
  public List<RolloutStep> storedSteps() {
    return DrillSteps.of(operation);
  }

  @Override
  DefinitionLog onFailure(DefinitionLog log, RolloutFailure why) {
    if (why instanceof RolloutFailure.DrillFailed(DrillResult result)) {
      return log.takingBack(operation.with(drill().failed(result)), why.words());
    }
    return why instanceof RolloutFailure.DrillStopped(String text, boolean returns)
        ? log.takingBack(operation.with(drill().stopped(returns)), text)
        : onStop(log, why.words());
  }

  @Override
  DefinitionLog onStop(DefinitionLog log, String why) {
    return log.takingBack(operation.with(drill().stopped(true)), why);
  }

  @Override
  public String failureWords(boolean ended) {
    if (!ended) {
      return " is ending: ";
    }
    return drill().failure() == null ? " has stopped: " : " has failed: ";
  }
}
