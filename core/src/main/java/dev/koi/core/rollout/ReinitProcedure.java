package dev.koi.core.rollout;

import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.util.List;
import java.util.function.Supplier;

/** Replaces a standby's data by a copy of the master's. */
public final class ReinitProcedure extends OperationProcedure {
  ReinitProcedure(Operation operation) {
    super(operation);
  }

  @Override
  public ReplicaOperations.Outcome admit(Situation at, Supplier<DrillAdmission.Facts> facts) {
    return ReplicaOperations.resolve(operation, at, false, this::admitIn);
  }

  private ReplicaOperations.Outcome admitIn(ReplicaOperations replicas) {
    NodeName master = replicas.master();
    NodeName node = operation.node();
    if (master == null) {
      return new ReplicaOperations.Refused(
          replicas.noMaster() + ". Until then the data of each replica may be needed");
    }
    return node == null || master.equals(node)
        ? new ReplicaOperations.Refused(
            "%s is the master of %s, and only a standby can be copied anew"
                .formatted(master, replicas.group))
        : replicas.on(node);
  }

  @Override
  public ServiceChange.Kind step() {
    return ServiceChange.Kind.REINIT;
  }

  @Override
  RolloutPreview preview(RolloutPreview.Input input) {
    return input
        .play()
        .withConsequences(input, ReinitProcedure::consequences)
        .withStandbyCautions(input);
  }

  private static List<String> consequences(Peer peer, GroupName group) {
    return List.of(
        "the data of %s on %s is replaced by a copy of the master's"
            .formatted(group, peer.card().name()));
  }

  @Override
  boolean advance(RolloutTurn turn, RolloutRecord record, HealthChecks health) {
    return new NodeByNodeRollout(turn, record, health).advanceAwaiting(operation.node());
  }
}
