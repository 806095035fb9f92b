package dev.koi.core.rollout;

import dev.koi.core.elector.Situation;
import dev.koi.core.name.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides, on the leader, how the nodes reach one {@link Target}. It compares what each node still
 * has to do with the agreed state and the reports, so a new leader continues without a record of
 * the steps. The target's {@link Procedure} gives the order.
 */
public final class RolloutScheduler {

  private final Target target;
  final RolloutRecord record = new RolloutRecord();
  private final HealthChecks health;
  private @Nullable RolloutTurn latest;
  private boolean finished;

  public RolloutScheduler(Target target) {
    this(target, new HealthChecks(target.options(), false, new Baseline(null)));
  }

  /** With the faults that were stored when the roll-out began; null if none were. */
  public RolloutScheduler(Target target, @Nullable List<PriorFault> faults) {
    this(target, new HealthChecks(target.options(), false, new Baseline(faults)));
  }

  private RolloutScheduler(Target target, HealthChecks health) {
    this.target = target;
    this.health = health;
  }

  /** For a preview: every check passes, no wait lasts, and the user agrees to everything. */
  static RolloutScheduler assumingHealth(Target target) {
    RolloutOptions options =
        RolloutOptions.of(target.options().inPlace(), true, 0, 0)
            .withPerson(target.options().hasPerson())
            .takingOver(target.options().takeover());
    return new RolloutScheduler(
        target.with(options), new HealthChecks(options, true, new Baseline(null)));
  }

  /**
   * The next actions. Call it again only when they have taken effect.
   *
   * @param progress of every node that is heard and knows definitions
   */
  public List<RolloutAction> decide(Situation at, Holds holds, Map<NodeId, NodeProgress> progress) {
    RolloutTurn turn = new RolloutTurn(at, target, holds, progress);
    latest = turn;
    new ManualHolds(turn, record, health).advance();

    for (RolloutTurn.Node node : turn.nodes) {
      String obstacle = node.progress().obstacle();
      if (obstacle != null && turn.procedure.failsAtObstacle()) {
        turn.fail(new RolloutFailure.Refused(node.name(), obstacle));
      }
    }
    if (turn.actions.isEmpty() && turn.procedure.advance(turn, record, health)) {
      finished = true;
      turn.actions.add(new RolloutAction.Finish());
    }
    record.endTurn();
    for (RolloutAction action : turn.actions) {
      if (action instanceof RolloutAction.Fail) {
        return List.of(action);
      }
    }
    // Each was made from the same holds, so only one can be stored. The others are decided again.
    List<RolloutAction> actions = new ArrayList<>(turn.actions);
    actions.removeIf(RolloutAction.Hold.class::isInstance);
    turn.actions.stream()
        .filter(RolloutAction.Hold.class::isInstance)
        .limit(1)
        .forEach(actions::add);
    return List.copyOf(actions);
  }

  /** As of the latest decision. */
  public List<RolloutStep> steps() {
    return latest == null ? List.of() : latest.procedure.steps(latest, record, health, finished);
  }
}
