package dev.koi.node.status;

import dev.koi.core.heard.Peer;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.status.Assessment;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.StatusView;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Counts the electors, for the verdict and for {@code koi simulate}. */
public final class ElectorCount {

  private ElectorCount() {}

  public static Assessment.Electors of(ClusterView cluster, Moment now) {
    boolean led = cluster.hearsLeader(now);
    StatusView.Electors electors = view(cluster, now);
    return new Assessment.Electors(
        electors.known(),
        electors.heard(),
        cluster.quorumSize(),
        !led && (cluster.foundingWait() != null || cluster.usesEtcd()),
        led || cluster.situation(now) != null,
        cluster.isQuorateLeader(now),
        voting(cluster),
        cluster.storeTiebreak());
  }

  /** Of a store its voters, or, while this node knows none, those whom the file lists. */
  static StatusView.Electors view(ClusterView cluster, Moment now) {
    StatusView.Electors voters = StoreProblems.voters(cluster, now);
    if (voters != null) {
      return voters;
    }
    List<NodeName> listed = cluster.self().configuration().cluster().electors();
    int all = listed.size();
    int fresh = 0;
    for (Peer peer : cluster.heard().electors()) {
      boolean keeps = peer.id().equals(cluster.self().id()) || peer.heartbeat().seat() != null;
      boolean counts = listed.isEmpty() || (listed.contains(peer.card().name()) && keeps);
      all += listed.isEmpty() && !FormerNodes.includes(cluster, peer, now) ? 1 : 0;
      fresh += counts && peer.isFresh(now, cluster.self().patience()) ? 1 : 0;
    }
    return new StatusView.Electors(all, fresh);
  }

  private static Set<NodeId> voting(ClusterView cluster) {
    List<NodeName> listed = cluster.self().configuration().cluster().electors();
    Set<NodeId> voting = new TreeSet<>();
    for (Peer peer : cluster.heard().electors()) {
      boolean counts = listed.isEmpty() || listed.contains(peer.card().name());
      if (cluster.storeMember() == null ? counts : StoreProblems.isVoter(peer, cluster)) {
        voting.add(peer.id());
      }
    }
    return voting;
  }
}
