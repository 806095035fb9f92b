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
    UnitTakeover takeover = turn.target.options().takeover();
    if (takeover != null && takeover.returning()) {
      return new UnitReturn(turn, record, takeover).advance();
    }
    boolean done = new NodeByNodeRollout(turn, record, health).advance() && record.mayFinish(turn);
    if (done && takeover != null && turn.target.mode() == Target.Mode.TAKE_BACK) {
      new UnitReturn(turn, record, takeover).begin();
      return false;
    }
    return done;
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
