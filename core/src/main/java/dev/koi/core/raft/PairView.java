package dev.koi.core.raft;

import dev.koi.core.name.MemberId;
import dev.koi.core.name.Tiebreak;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the rules for two machines allow a member in its present state (SAFETY P2 to P4). */
public final class PairView {
  private final MemberId self;
  private final Role role;
  private final long commit;
  private final Configurations configurations;
  private final PairState state;

  PairView(MemberId self, Role role, long commit, Configurations configurations, PairState state) {
    this.self = self;
    this.role = role;
    this.commit = commit;
    this.configurations = configurations;
    this.state = state;
  }

  public static PairView of(MemberId self, RaftState raft) {
    return new PairView(self, raft.role(), raft.commit(), raft.configurations(), raft.pair());
  }

  /** The other member; null unless this is one of exactly two. */
  public @Nullable MemberId peer() {
    if (configurations.latest().voters().size() > 2) {
      return null; // asked with every decision, also outside a pair
    }
    List<MemberId> others = configurations.latest().others(self);
    return others.size() == 1 && configurations.latest().has(self) ? others.getFirst() : null;
  }

  public PairConfig latest() {
    return configurations.latest().pair();
  }

  public PairConfig committed() {
    return configurations.at(commit).pair();
  }

  /** Whether a tiebreak is set, or its removal is not known to be committed by this leader. */
  public boolean isActive() {
    return latest().isSet() || actsAlone();
  }

  /** The index of the latest configuration. */
  public long since() {
    return configurations.since();
  }

  public boolean isCommitted() {
    return since() <= commit;
  }

  public boolean votes() {
    return configurations.latest().isVoter(self);
  }

  public boolean peerVotes() {
    MemberId peer = peer();
    return peer != null && configurations.latest().isVoter(peer);
  }

  /** P2: whether it confirms leases without its peer. */
  public boolean actsAlone() {
    return hasOwnCommit() && committed().isSet();
  }

  /** P3: whether it may make its peer a learner, given a cause. */
  public boolean mayDemotePeer() {
    return actsAlone() && peerVotes();
  }

  /** P3: whether silence is such a cause. */
  public boolean silenceSuffices() {
    return latest().tiebreak() == Tiebreak.MANUAL && committed().tiebreak() == Tiebreak.MANUAL;
  }

  /** P4: whether the peer cannot have committed anything without this member. */
  public boolean mayTakeOver() {
    boolean complete = isCommitted() && latest().holds(self, state.token());
    return complete
        && latest().tiebreak() == Tiebreak.FENCE
        && votes()
        && peerVotes()
        && !actsAlone();
  }

  /** P5. */
  public boolean mayFence() {
    return (mayDemotePeer() && committed().tiebreak() == Tiebreak.FENCE) || mayTakeOver();
  }

  /** Whether it leads and may begin an ordinary change of the configuration. */
  public boolean isSettled() {
    return hasOwnCommit()
        && isCommitted()
        && role instanceof Role.Leader leader
        && leader.handover() == null;
  }

  private boolean hasOwnCommit() {
    return role instanceof Role.Leader leader && commit >= leader.first();
  }
}
