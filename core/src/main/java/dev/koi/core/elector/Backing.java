package dev.koi.core.elector;

import dev.koi.core.etcd.RestoreGuard;
import dev.koi.core.gateway.GatewayVote;
import dev.koi.core.name.NodeName;
import dev.koi.core.raft.Generations;
import dev.koi.core.recovery.StoreTakeover;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What confirms the leases of a cluster, and so what a leader must know before it grants the next. */
public sealed interface Backing {

  /**
   * Each elector promises (SAFETY B1 to B3): no electors are listed.
   *
   * @param quorum electors that must confirm a lease, the leader included; 0: it alone suffices
   * @param gateway null without {@code tiebreak gateway}
   */
  record Promises(int quorum, @Nullable GatewayVote gateway) implements Backing {
  }

  /**
   * The voters of a store confirm its leader, and who holds what is agreed in its log (SAFETY E2 to E5b).
   *
   * @param cluster the store's uuid
   * @param guard against grants that a restore of etcd has removed from the log
   * @param electors as koi.conf lists them
   * @param takeover null unless it records that a distant node has replaced it
   */
  record Store(
      UUID cluster,
      RestoreGuard guard,
      List<NodeName> electors,
      Generations generations,
      @Nullable StoreTakeover takeover)
      implements Backing {
    /** Without a tiebreak. */
    public Store(UUID cluster, RestoreGuard guard, List<NodeName> electors) {
      this(cluster, guard, electors, Generations.ALL, null);
    }
  }
}
