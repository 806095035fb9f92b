package dev.koi.core.rollout;

import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.ReplicaFacts;
import dev.koi.core.replication.ReplicaReport;
import java.util.List;
import java.util.function.Supplier;

/** Deletes data that was set aside. */
public final class PruneProcedure extends OperationProcedure {
  PruneProcedure(Operation operation) {
    super(operation);
  }

  @Override
  public ReplicaOperations.Outcome admit(Situation at, Supplier<DrillAdmission.Facts> facts) {
    return ReplicaOperations.resolve(
        operation, at, false, replicas -> replicas.on(operation.node()));
  }

  @Override
  public ServiceChange.Kind step() {
    return ServiceChange.Kind.PRUNE;
  }

  @Override
  RolloutPreview preview(RolloutPreview.Input input) {
    return input.play().withConsequences(input, PruneProcedure::consequences);
  }

  private static List<String> consequences(Peer peer, GroupName group) {
    GroupReport report = peer.group(group);
    ReplicaReport replica = report == null ? null : report.replica();
    return deletions(replica == null ? ReplicaFacts.NONE : replica.facts(), peer.card().name());
  }

  static List<String> deletions(ReplicaFacts facts, NodeName node) {
    String warning = "; it may hold acknowledged writes that the master lacks";
    return facts.setAside().stream()
        .map(copy ->
            "%s on %s is deleted%s"
                .formatted(copy, node, facts.soleCopies().contains(copy) ? warning : ""))
        .toList();
  }

  @Override
  public boolean changesNothing(RolloutPreview preview) {
    return preview.interruptions().isEmpty();
  }

  @Override
  boolean advance(RolloutTurn turn, RolloutRecord record, HealthChecks health) {
    return new NodeByNodeRollout(turn, record, health).advanceAwaiting(operation.node());
  }
}
