package dev.koi.core.elector;

import dev.koi.core.name.Cast;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.ServiceName;
import dev.koi.core.rollout.GroupChange;
import dev.koi.core.rollout.Holds;
import dev.koi.core.rollout.NodePlan;
import dev.koi.core.rollout.NodeProgress;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.RolloutAction;
import dev.koi.core.rollout.RolloutOptions;
import dev.koi.core.rollout.RolloutScheduler;
import dev.koi.core.rollout.RolloutStep;
import dev.koi.core.rollout.ServiceChange;
import dev.koi.core.rollout.Target;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** An operation in a {@link ReplicatedCluster}: the real scheduler, and steps that take no time. */
abstract class PlayedOperation {
  private static final RolloutOptions OPTIONS = RolloutOptions.of(false, true, 200, 2_000);

  Holds holds = Holds.NONE;
  Operation operation;

  private final Set<ModelDatabase> doneInStage = new HashSet<>();
  private RolloutScheduler scheduler;

  PlayedOperation(Operation operation) {
    advance(operation);
  }

  /** What the node has to do in this stage; null if nothing. */
  abstract ServiceChange.Kind stepOf(ModelDatabase node);

  /** Changes the node as its script would, and returns the step's name. */
  abstract String runScript(ModelDatabase node);

  /** After a failure or a cancellation. Returns false if the operation goes on in another stage. */
  boolean stop() {
    return true;
  }

  final void advance(Operation next) {
    operation = next;
    doneInStage.clear();
    changeLeader();
  }

  final void changeLeader() {
    scheduler = new RolloutScheduler(Target.of(7, operation, OPTIONS));
  }

  final List<RolloutAction> decide(Situation at, Collection<ModelDatabase> nodes) {
    doneInStage.removeIf(node -> node.down); // a daemon that starts knows nothing of its steps
    Map<NodeId, NodeProgress> progress = new TreeMap<>();
    for (ModelDatabase node : nodes) {
      if (!node.down && !node.unheard) {
        progress.put(node.replica.id(), NodeProgress.of(plan(node)));
      }
    }
    return scheduler.decide(at, holds, progress);
  }

  private NodePlan plan(ModelDatabase node) {
    ServiceChange.Kind kind = doneInStage.contains(node) ? null : stepOf(node);
    if (kind == null) {
      return NodePlan.of(0, List.of());
    }
    var change = new ServiceChange(new ServiceName("db"), kind, ServiceChange.Scope.GROUP);
    return NodePlan.of(0, List.of(new GroupChange(Cast.DB, List.of(change))));
  }

  final String run(ModelDatabase node) {
    doneInStage.add(node);
    return runScript(node);
  }

  final List<RolloutStep> steps() {
    return scheduler.steps();
  }
}
