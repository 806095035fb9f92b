package dev.koi.core.replication;

import dev.koi.core.name.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A drained standby cannot be promoted, so a failover would wait if it alone had acknowledged the
 * last write. It therefore leaves the sync assignment while enough other standbys are following.
 *
 * @param relieved the drained standbys that the master shall not count on
 * @param awaitsPositions whether one stays only because writes would wait for a standby that lags
 */
public record DrainedStandbys(Set<Replica> relieved, boolean awaitsPositions) {

  private static final DrainedStandbys NONE = new DrainedStandbys(Set.of(), false);

  /** The {@code excluded} standbys leave the assignment anyway, and so replace no drained one. */
  public static DrainedStandbys of(
      ReplicaSet set, HeardReplicas heard, Set<NodeId> drained, Set<Replica> excluded) {
    ReplicaReport master = heard.report(set.master());
    if (drained.isEmpty() || master == null || !master.policy().hasSyncScript()) {
      return NONE;
    }
    List<Position> others = new ArrayList<>();
    for (Replica node : set.sync().standbys()) {
      ReplicaReport report = heard.report(node);
      if (!drained.contains(node.id())
          && !excluded.contains(node)
          && report != null
          && report.policy().mayAcknowledge()
          && heard.standby(node, set.epoch()) instanceof Condition.Usable(Position position)) {
        others.add(position);
      }
    }
    int needed = master.policy().syncReplicas();
    if (needed == 0 || others.size() < needed) {
      return NONE;
    }
    Set<Replica> relieved = new TreeSet<>();
    boolean awaitsPositions = false;
    for (Replica node : heard.reports().keySet()) {
      if (!drained.contains(node.id())) {
        continue;
      }
      if (set.sync().standbys().contains(node)
          && heard.standby(node, set.epoch()) instanceof Condition.Usable(Position own)
          && others.stream().filter(position -> position.reaches(own)).count() < needed) {
        awaitsPositions = true;
      } else {
        relieved.add(node);
      }
    }
    return new DrainedStandbys(relieved, awaitsPositions);
  }
}
