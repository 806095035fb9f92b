package dev.koi.core.rollout;

import org.jspecify.annotations.Nullable;

/** Brings the nodes to a revision: for an apply, to take one back, or to catch up. */
public final class ApplyProcedure extends Procedure {
  ApplyProcedure() {}

  @Override
  public ServiceChange.@Nullable Kind step() {
    return null;
  }

  @Override
  RolloutPreview preview(RolloutPreview.Input input) {
    return input.play().withStandbyCautions(input);
  }

  @Override
  boolean advance(RolloutTurn turn, RolloutRecord record, HealthChecks health) {
    return new NodeByNodeRollout(turn, record, health).advance() && record.mayFinish(turn);
  }

  @Override
  public boolean installsRevision() {
    return true;
  }

  @Override
  public Target target(long id, Revision revision, long highest, RolloutOptions options) {
    return Target.of(Target.Mode.ROLL_OUT, id, revision, highest, options);
  }

  @Override
  public DefinitionLog begin(
      DefinitionLog log, Revision revision, Rollout.Start start, boolean restorable) {
    return log.begin(revision, start, restorable);
  }

  @Override
  public String describe(Revision revision) {
    return "apply, revision %d (%s)".formatted(revision.number(), revision.summary());
  }

  @Override
  public boolean toleratesPriorFaults() {
    return true;
  }
}
