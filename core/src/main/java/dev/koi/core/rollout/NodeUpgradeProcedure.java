package dev.koi.core.rollout;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.reason.ReplicationWords;
import dev.koi.core.replication.Condition;
import dev.koi.core.replication.HeardReplicas;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An upgrade that goes node by node, in the order of a restart. No step can be taken back, so it
 * begins only with healthy replicas, and a second attempt continues where the first one stopped.
 */
public final class NodeUpgradeProcedure extends OperationProcedure {
  NodeUpgradeProcedure(Operation operation) {
    super(operation);
  }

  public Upgrade upgrade() {
    return Objects.requireNonNull(operation.upgrade());
  }

  @Override
  public ReplicaOperations.Outcome admit(Situation at, Supplier<DrillAdmission.Facts> facts) {
    return ReplicaOperations.resolve(
        operation,
        at,
        false,
        replicas ->
            UpgradeAdmission.resolve(
                operation, replicas, false, () -> refusal(at, replicas.group, replicas.heard)));
  }

  /** Why it must not begin in a group that has a master; null if it may. */
  private static @Nullable String refusal(Situation at, GroupName group, HeardReplicas heard) {
    GroupState state = at.agreed().group(group);
    ReplicaSet set = Objects.requireNonNull(state.replicas());
    SortedSet<Replica> standbys = new TreeSet<>(heard.reports().keySet());
    standbys.addAll(set.members());
    standbys.remove(set.master());
    for (Replica standby : standbys) {
      Condition condition = heard.standby(standby, state.epoch());
      String fault =
          at.agreed().spec().nodeMaintenance().containsKey(standby.id())
              ? "is in maintenance"
              : condition instanceof Condition.Usable ? null : ReplicationWords.of(condition);
      if (fault != null) {
        return "%s %s, and every standby must follow before an upgrade; see `koi status`"
            .formatted(standby.name(), fault);
      }
    }
    return null;
  }

  @Override
  public ServiceChange.Kind step() {
    return ServiceChange.Kind.UPGRADE;
  }

  @Override
  RolloutPreview preview(RolloutPreview.Input input) {
    return input.play().withConsequences(input, this::consequences).withStandbyCautions(input);
  }

  private List<String> consequences(Peer peer, GroupName group) {
    return peer.card().name().equals(operation.node())
        ? List.of(
            "after the master of %s has moved, only a backup leads back to the old version"
                .formatted(group))
        : List.of();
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
  public boolean isReached(@Nullable UpgradeOffer offer) {
    return offer != null && offer.from().equals(upgrade().to());
  }

  @Override
  public String resultOfStopping(Agreed agreed) {
    return ", but the nodes that have the new version keep it. To finish, run `koi replica upgrade"
        + " --to %s --group %s`".formatted(upgrade().to(), operation.group());
  }
}
