package dev.koi.node.status;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.RunnerScope;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Claim;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.raft.RaftState;
import dev.koi.core.reason.FoundingReason;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.links.Duplicate;
import dev.koi.node.links.Path;
import dev.koi.node.quorum.StoreTrouble;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What this node knows of the cluster, for reading only. Every call tells the present state. */
public interface ClusterView {

  Self self();

  Heard heard();

  Agreed agreed();

  /** The leader that this node follows, itself included; null if it knows none. */
  @Nullable NodeId leader();

  /** Whether this node leads, with or without a quorum. */
  boolean leads();

  /** What this node's decisions look at; null unless it leads. */
  @Nullable Situation situation(Moment now);

  /** What this node says about leadership in its heartbeats. */
  Claim claim(Moment now);

  /** Whether this node leads or hears its leader. */
  boolean hearsLeader(Moment now);

  /** Whether this is a runner that polls the electors, and so knows nothing of other runners. */
  default boolean hearsElectorsOnly() {
    Peer own = heard().peer(self().id());
    return own != null && own.heartbeat().isPoll();
  }

  /**
   * Whether there may be runners that poll, which this node does not hear even if it broadcasts
   * itself.
   */
  default boolean mayMissRunners() {
    return !self().isElector()
        && self().configuration().cluster().hasStore()
        && agreed().level() >= FeatureLevel.GROUPS;
  }

  /**
   * Whether the leader may have omitted the group's changes, so that its holder is not known here.
   */
  default boolean mayLackStateOf(GroupName group) {
    return !self().isElector()
        && !agreed().groups().containsKey(group)
        && !self().hasDiskFence()
        && RunnerScope.appliesTo(agreed().spec())
        && !new RunnerScope(self().id(), self().settings().name()).includes(agreed().spec(), group);
  }

  /** Whether the cluster definition has a section, such as {@code fence} or {@code group db}. */
  boolean isDefined(String section);

  /** Whether the node's daemon is known to have ended. */
  boolean isGone(NodeId node);

  /** How many electors must confirm a lease. */
  int quorumSize();

  /** Why the last attempt to fence the group's holder failed; null if none did. */
  @Nullable String fenceFailure(GroupName group);

  /** This node's place in the store; null if it is no member. */
  @Nullable StoreMember storeMember();

  /** The tiebreak in the store's latest configuration; none on a node that is no member. */
  default Tiebreak storeTiebreak() {
    StoreMember member = storeMember();
    return member == null ? Tiebreak.NONE : member.raft().members().pair().tiebreak();
  }

  /** Whether the store is in etcd. A runner's file need not say so, and it goes by the electors. */
  default boolean usesEtcd() {
    if (self().isElector()) {
      return self().configuration().cluster().etcd() != null;
    }
    NodeId leader = leader();
    return heard().electors().stream()
        .filter(peer -> leader == null || leader.equals(peer.id()))
        .map(peer -> peer.heartbeat().seat())
        .anyMatch(seat -> seat != null && seat.etcd());
  }

  /** What is wrong with etcd, as this elector sees it; null if nothing is. */
  @Nullable StoreTrouble storeTrouble(Moment now);

  /** What the founding of the store waits for; null if nothing. */
  @Nullable FoundingReason foundingWait();

  List<Path> paths(Moment now);

  /** The addresses that send with a wrong key. */
  List<String> strangers();

  List<Duplicate> duplicates(Moment now);

  /** Whether this node leads, and has heard the peer for a while without being heard by it. */
  default boolean isDeaf(Peer peer, Moment now) {
    if (peer.id().equals(self().id()) || peer.heartbeat().hears().contains(self().id())) {
      return false;
    }
    Situation at = situation(now);
    return at != null && at.isUnheardBy(peer);
  }

  default boolean isQuorateLeader(Moment now) {
    return claim(now) instanceof Claim.Leading leading && leading.quorate();
  }

  /** See {@link Heard#nameOf}. */
  default NodeName nameOf(NodeId id) {
    return heard().nameOf(id, agreed());
  }

  /** A member of the store, and the state of its consensus. */
  record StoreMember(MemberId id, UUID cluster, boolean leads, RaftState raft) {}
}
