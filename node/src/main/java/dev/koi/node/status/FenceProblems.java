package dev.koi.node.status;

import dev.koi.core.heard.Peer;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.NodeHealth.Finding;
import dev.koi.core.status.Groups;
import dev.koi.core.time.Moment;
import dev.koi.wire.config.Configuration;
import java.util.List;

/**
 * Reports the runners that this elector could not fence. koi.conf alone cannot tell: it lists only
 * electors.
 */
final class FenceProblems {

  private FenceProblems() {}

  static List<Finding> findings(ClusterView cluster, Moment now) {
    Configuration configuration = cluster.self().configuration();
    Configuration.Fence fence = configuration.fence();
    if (!cluster.self().isElector() || !usesFencing(cluster)) {
      return List.of();
    }
    List<String> names =
        cluster.heard().fresh(now, cluster.self().patience()).stream()
            .filter(peer -> peer.card().runner() && !peer.id().equals(cluster.self().id()))
            .filter(peer -> mayNeedFencing(cluster, peer))
            .map(peer -> peer.card().name())
            .filter(name -> fence == null || !fence.covers(name))
            .map(name -> name.text())
            .toList();
    return names.isEmpty()
        ? List.of()
        : List.of(
            new Finding(
                "Cannot fence "
                    + String.join(", ", names)
                    + ": koi.conf on this elector has no agent for that",
                "Add fence { node NAME { ... } } to koi.conf on every elector, then run `koi"
                    + " reconfigure`",
                true));
  }

  private static boolean usesFencing(ClusterView cluster) {
    return cluster.self().configuration().time().lease().kind() == GroupClass.FENCE
        || cluster.agreed().spec().groups().values().stream()
            .anyMatch(spec -> spec.timing().kind() == GroupClass.FENCE);
  }

  private static boolean mayNeedFencing(ClusterView cluster, Peer peer) {
    Timing ofDefault = cluster.self().configuration().time().lease();
    return Groups.reports(peer).stream()
        .anyMatch(
            r -> Groups.timing(cluster.agreed(), r.group(), ofDefault).kind() == GroupClass.FENCE);
  }
}
