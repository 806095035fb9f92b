package dev.koi.core.rollout;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.elector.Situation;
import dev.koi.core.name.GroupName;
import dev.koi.core.reason.ReplicationWords;
import dev.koi.core.replication.Condition;
import dev.koi.core.replication.HeardReplicas;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaSet;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * How an upgrade that goes node by node differs from a restart, whose order ({@link GroupRollout})
 * it has. No step can be taken back, so it begins only with healthy replicas, and a second attempt
 * continues where the first one stopped.
 */
public final class NodeUpgrade {

  private NodeUpgrade() {}

  public static boolean isOne(@Nullable Operation operation) {
    Upgrade upgrade = operation == null ? null : operation.upgrade();
    return upgrade != null && upgrade.stage() == Upgrade.Stage.NODES;
  }

  /** Whether a node with this offer has no step, because it has the version already. */
  public static boolean isReached(@Nullable Operation operation, @Nullable UpgradeOffer offer) {
    Upgrade upgrade = operation == null ? null : operation.upgrade();
    return isOne(operation)
        && upgrade != null
        && offer != null
        && offer.from().equals(upgrade.to());
  }

  /** Why it must not begin in a group that has a master; null if it may. */
  static @Nullable String refusal(Situation at, GroupName group, HeardReplicas heard) {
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

  /** Continues "it was stopped". */
  static String resultOfStopping(Operation operation) {
    return ", but the nodes that have the new version keep it. To finish, run `koi replica upgrade"
        + " --to %s --group %s`"
            .formatted(Objects.requireNonNull(operation.upgrade()).to(), operation.group());
  }
}
