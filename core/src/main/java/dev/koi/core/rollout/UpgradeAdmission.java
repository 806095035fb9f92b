package dev.koi.core.rollout;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.elector.Situation;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.HeardReplicas;
import java.util.Objects;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Decides whether an {@link Upgrade} may begin. */
public final class UpgradeAdmission {

  public static final String NEEDS_LEVEL =
      "this needs feature level 5: upgrade koi on every node, then run `koi upgrade finalize`";

  private UpgradeAdmission() {}

  /** The operation's node is the master, which is null if the group has none. */
  static ReplicaOperations.Outcome resolve(
      Operation asked,
      Situation at,
      GroupName group,
      @Nullable NodeName master,
      HeardReplicas heard) {
    Upgrade upgrade = Objects.requireNonNull(asked.upgrade());
    if (at.agreed().level() < FeatureLevel.REPLICA_UPGRADE) {
      return new ReplicaOperations.Refused(NEEDS_LEVEL);
    }
    if (upgrade.stage() != Upgrade.Stage.DESCRIBE && !upgrade.isInFirstStage()) {
      return new ReplicaOperations.Refused("an upgrade begins with its first stage");
    }
    if (master == null) {
      return new ReplicaOperations.Refused(
          "%1$s has no master; `koi why %1$s` says why".formatted(group));
    }
    GroupState state = at.agreed().group(group);
    if (upgrade.converts()) {
      SortedSet<NodeName> absent = RolloutTurn.runners(at, group);
      at.heard().fresh(at.now(), at.settings().patience()).stream()
          .filter(peer -> !at.agreed().spec().nodeMaintenance().containsKey(peer.id()))
          .forEach(peer -> absent.remove(peer.card().name()));
      if (!absent.isEmpty()) {
        return new ReplicaOperations.Refused(
            new RolloutFailure.NodeMissing(absent.first(), group).words());
      }
    }
    boolean link =
        upgrade.converts()
            && heard.reports().values().stream()
                .anyMatch(report -> report.follows(state.epoch()) && !report.wiped());
    return new ReplicaOperations.Accepted(
        Operation.ofUpgrade(
            group,
            master,
            new Upgrade(upgrade.to(), upgrade.program(), upgrade.stage(), state.epoch(), link)));
  }
}
