package dev.koi.node.status;

import dev.koi.config.Configuration;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeName;
import dev.koi.core.raft.PairView;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.StatusView;
import org.jspecify.annotations.Nullable;

/** The way on for a node that hears too few voters. It needs none of those that are lost. */
public final class LostQuorum {
  private static final String REPAIR =
      "start koinode on the other electors, or repair the network to them";

  private LostQuorum() {}

  /** What to do without a leader, or with one that has no quorum. */
  public static String advice(ClusterView cluster, Moment now) {
    String wayOut = wayOut(cluster, now);
    return wayOut == null ? REPAIR : REPAIR + ". " + wayOut;
  }

  /** Null if enough electors are heard, and where no quorum of electors decides. */
  public static @Nullable String wayOut(ClusterView cluster, Moment now) {
    Configuration.Cluster settings = cluster.self().configuration().cluster();
    if (cluster.usesEtcd() || settings.gateway() != null || cluster.isQuorateLeader(now)) {
      return null;
    }
    int heard = cluster.heard().freshElectors(now, cluster.self().patience()).size();
    String gone = "If they are gone for good, make sure that they are off, and run ";
    if (!settings.hasStore()) {
      return heard == 0 || heard >= settings.quorum()
          ? null
          : gone
              + "`koi config set cluster.quorum %d` and `koi reconfigure` on each node that is left"
                  .formatted(heard / 2 + 1);
    }
    ClusterView.StoreMember member = cluster.storeMember();
    StatusView.Electors voters = StoreProblems.voters(cluster, now);
    if (member == null || voters == null) {
      return cluster.self().isElector() || cluster.hearsLeader(now)
          ? null
          : "If they are gone for good, `koi status` on a voter that is left says how to go on;"
              + " without one, see \"Restore\" in docs/reference/operations.md";
    }
    if (voters.heard() > voters.known() / 2) {
      return null;
    }
    NodeName self = cluster.self().settings().name();
    if (cluster.self().isDistant()) {
      return "If the main site is lost, make sure that it stays off, and run `koi"
          + " force-new-cluster`"
          + " on %s (docs/how-to/disaster-recovery.md)".formatted(self);
    }
    PairView pair = PairView.of(member.id(), member.raft());
    MemberId peer = pair.isActive() ? pair.peer() : null;
    if (peer != null) {
      return ("If %1$s is gone for good, make sure that it is off, and run"
              + " `koi confirm-dead %1$s --reason '...'` on %2$s")
          .formatted(peer.name(), self);
    }
    return gone
        + "`koi force-new-cluster` on "
        + (voters.heard() > 1 ? "one voter only" : self)
        + " (docs/how-to/lost-quorum.md)";
  }
}
