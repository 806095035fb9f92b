package dev.koi.core.pair;

import dev.koi.core.name.MemberId;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.raft.PairView;
import dev.koi.core.raft.RaftState;
import dev.koi.core.raft.Role;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.UUID;

/**
 * What one node knows when {@link PairMonitor} decides.
 *
 * @param wanted this node's {@code cluster.tiebreak}
 * @param level the cluster's feature level
 * @param rejoined whether this member was created by a rejoin
 * @param diskStalled whether writes to its journal make no progress
 * @param inMaintenance whether this node is in node maintenance
 * @param fencePermitted whether it has an agent for the peer, outside maintenance and its own stop
 */
public record PairFacts(
    UUID store,
    MemberId self,
    RaftState raft,
    Tiebreak wanted,
    int level,
    boolean rejoined,
    boolean diskStalled,
    boolean inMaintenance,
    boolean fencePermitted,
    ServingAbility ability,
    Times times,
    Moment now) {

  /**
   * The configured durations.
   *
   * @param silence how long the peer may leave probes unanswered: W
   * @param fenceDelay the length of each of the {@link FenceTurns}
   */
  public record Times(Duration silence, Duration fenceDelay, Duration agentTimeout) {}

  public PairView view() {
    return PairView.of(self, raft);
  }

  /** Whether the member has stopped because it cannot write. */
  boolean hasEnded() {
    return raft.role() instanceof Role.Ended;
  }
}
