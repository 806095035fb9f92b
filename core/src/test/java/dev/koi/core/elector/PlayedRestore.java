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
import dev.koi.core.rollout.ServiceChange;
import dev.koi.core.rollout.Target;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A restore in a {@link ReplicatedCluster}: the real scheduler, and steps that take no time. */
final class PlayedRestore {
  private static final RolloutOptions OPTIONS = RolloutOptions.of(false, true, 200, 2_000);

  Holds holds = Holds.NONE;

  private final int kept;
  private Operation operation;
  private RolloutScheduler scheduler;
  private boolean done;

  PlayedRestore(Operation operation, int kept) {
    this.kept = kept;
    advance(operation);
  }

  void advance(Operation next) {
    operation = next;
    done = false;
    changeLeader();
  }

  void changeLeader() {
    scheduler = new RolloutScheduler(Target.of(7, operation, OPTIONS));
  }

  List<RolloutAction> decide(Situation at, Collection<ModelDatabase> nodes) {
    Map<NodeId, NodeProgress> progress = new TreeMap<>();
    for (ModelDatabase node : nodes) {
      boolean concerned = node.replica.name().equals(operation.node());
      done &= !(concerned && node.down); // a daemon that starts knows nothing of its steps
      List<GroupChange> steps =
          concerned && !done && operation.step() != null
              ? List.of(
                  new GroupChange(
                      Cast.DB,
                      List.of(
                          new ServiceChange(
                              new ServiceName("db"), operation.step(), ServiceChange.Scope.GROUP))))
              : List.of();
      if (!node.down && !node.unheard) {
        progress.put(node.replica.id(), NodeProgress.of(NodePlan.of(0, steps)));
      }
    }
    return scheduler.decide(at, holds, progress);
  }

  /** Returns the step's name. */
  String run(ModelDatabase node) {
    done = true;
    if (operation.step() == ServiceChange.Kind.RESTORE) {
      node.wipe(kept);
      node.restored = true;
    }
    return operation.variables(7).get("KOI_RESTORE");
  }
}
