package dev.koi.node.status;

import dev.koi.core.heard.Peer;
import dev.koi.core.raft.Members;
import dev.koi.core.time.Moment;
import java.time.Duration;

/**
 * The silent nodes that are not expected back. The decisions still remember them for a while, but
 * status does not show them.
 */
final class FormerNodes {

  private FormerNodes() {}

  /** Whether it is silent, and was removed from the store or replaced by a node of its name. */
  static boolean includes(ClusterView cluster, Peer peer, Moment now) {
    Duration patience = cluster.self().patience();
    return !peer.isFresh(now, patience)
        && (isRemoved(cluster, peer)
            || cluster.heard().called(peer.card().name()).stream()
                .anyMatch(other -> other.isFresh(now, patience) || cameAfter(other, peer)));
  }

  /** A replaced machine does not come back into view when its replacement is silent too. */
  private static boolean cameAfter(Peer other, Peer peer) {
    return peer.heardAt().isBefore(other.firstHeardAt()) && !other.id().equals(peer.id());
  }

  /** A former node stays visible while a failover waits for it. */
  static boolean isHidden(ClusterView cluster, Peer peer, Moment now) {
    return includes(cluster, peer, now) && !cluster.agreed().isHolder(peer.id());
  }

  private static boolean isRemoved(ClusterView cluster, Peer peer) {
    ClusterView.StoreMember ours = cluster.storeMember();
    if (ours == null || !ours.cluster().equals(peer.home())) {
      return false;
    }
    Members members = ours.raft().members();
    return !members.voters().isEmpty()
        && !members.electors().contains(peer.card().name())
        && members.learners().stream().noneMatch(id -> id.name().equals(peer.card().name()));
  }
}
