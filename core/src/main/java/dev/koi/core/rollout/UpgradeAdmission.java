package dev.koi.core.rollout;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.elector.Situation;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides whether an {@link Upgrade} may begin. */
public final class UpgradeAdmission {

  public static final String NEEDS_LEVEL =
      "this needs feature level 5: upgrade koi on every node, then run `koi upgrade finalize`";

  private UpgradeAdmission() {}

  /**
   * The operation, with the master as its node.
   *
   * @param link as in {@link Upgrade}
   * @param objection what speaks against this way of upgrading; asked only if the group has a
   *     master
   */
  static ReplicaOperations.Outcome resolve(
      Operation asked,
      ReplicaOperations replicas,
      boolean link,
      Supplier<@Nullable String> objection) {
    Situation at = replicas.at;
    GroupName group = replicas.group;
    NodeName master = replicas.master();
    Upgrade upgrade = Objects.requireNonNull(asked.upgrade());
    if (at.agreed().level() < FeatureLevel.REPLICA_UPGRADE) {
      return new ReplicaOperations.Refused(NEEDS_LEVEL);
    }
    if (upgrade.stage() != Upgrade.Stage.DESCRIBE && !upgrade.isInFirstStage()) {
      return new ReplicaOperations.Refused("an upgrade begins with its first stage");
    }
    String refusal = master == null ? replicas.noMaster() : objection.get();
    if (refusal != null) {
      return new ReplicaOperations.Refused(refusal);
    }
    GroupState state = at.agreed().group(group);
    return new ReplicaOperations.Accepted(
        Operation.ofUpgrade(
            group,
            master,
            new Upgrade(upgrade.to(), upgrade.program(), upgrade.stage(), state.epoch(), link)));
  }
}
