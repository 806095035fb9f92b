package dev.koi.node.controller;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.PendingChanges;
import dev.koi.core.elector.Backing;
import dev.koi.core.elector.ElectorSettings;
import dev.koi.core.elector.Leadership;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Claim;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.base.Settings;
import dev.koi.node.links.Links;
import dev.koi.node.membership.PeerTracker;
import dev.koi.node.port.Clock;
import dev.koi.node.quorum.Agreement;
import dev.koi.node.state.Memory;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows of the cluster: what is agreed, what is heard, and who leads. Only this
 * package changes it: {@link Controller} the agreed state and the leadership, and {@link
 * HeartbeatExchange} the peers.
 */
public final class ClusterState {

  private final Self self;
  private final Clock clock;
  private final Links links;
  private final Memory memory;
  private final Agreement agreement;
  private final PeerTracker peers;

  private Agreed agreed;
  private @Nullable Leadership leadership;
  private long term;

  /** Kept while its sources are the same, because the scheduler takes a new object for a change. */
  private ElectorSettings electorSettings;

  private Settings settingsSource;

  public ClusterState(
      Self self, Clock clock, Links links, Memory memory, Agreement agreement, PeerTracker peers) {
    this.self = self;
    this.clock = clock;
    this.links = links;
    this.memory = memory;
    this.agreement = agreement;
    this.peers = peers;
    this.agreed = Agreed.remembered(memory.isMaintained());
    this.settingsSource = self.settings();
    this.electorSettings = self.elector(agreement.backing());
  }

  public Heard heard() {
    return peers.heard();
  }

  public Agreed agreed() {
    return agreed;
  }

  /** The changes that this leader has proposed, and that are not decided yet. */
  public PendingChanges pending() {
    return agreement.pending();
  }

  /** The leader that this node follows, itself included; null if it knows none. */
  public @Nullable NodeId leader() {
    return agreement.leader();
  }

  public boolean leads() {
    return leadership != null;
  }

  /** Differs for each of this node's leaderships. */
  public long term() {
    return term;
  }

  /** How many electors make a quorum. */
  public int quorumSize() {
    return agreement.needed();
  }

  public Claim claim(Moment now) {
    return agreement.claim(heard(), now);
  }

  public boolean isQuorateLeader(Moment now) {
    return claim(now) instanceof Claim.Leading leading && leading.quorate();
  }

  /** Whether the agreed state comes from a leader that is there: this node, or one it hears. */
  public boolean hearsLeader(Moment now) {
    return peers.leading(leader(), now) != null;
  }

  /** Whether that leader has a quorum. Without one, its agreed state may be outdated. */
  public boolean followsQuorum(Moment now) {
    Claim.Leading leading = peers.leading(leader(), now);
    return leading != null && leading.quorate();
  }

  /** Whether the node is heard without a relay. */
  boolean hearsDirectly(Peer peer, Moment now) {
    Moment last = links.heardDirectly(peer.id());
    return last != null
        && now.since(last).minus(peer.heartbeat().silence()).compareTo(self.patience()) <= 0;
  }

  /** Whether the node's last daemon has ended, so that its late messages are to be ignored. */
  public boolean isGone(NodeId node) {
    return peers.hasEnded(node);
  }

  public NodeName nameOf(NodeId node) {
    return heard().nameOf(node, agreed);
  }

  /** The input of the leader's decisions; null if this node does not lead. */
  public @Nullable Situation situation(Moment now) {
    return leadership == null ? null : situation(leadership, now);
  }

  Situation situation(Leadership current, Moment now) {
    boolean everyone = links.heardFromAllConfigured(now, Heard.FORGOTTEN_AFTER);
    return new Situation(
        electorSettings(), agreed, heard(), current, everyone, now, clock.wall().toEpochMilli());
  }

  @SuppressWarnings("ReferenceEquality") // settings are replaced as a whole
  private ElectorSettings electorSettings() {
    Backing backing = agreement.backing();
    if (self.settings() != settingsSource || !backing.equals(electorSettings.backing())) {
      settingsSource = self.settings();
      electorSettings = self.elector(backing);
    }
    return electorSettings;
  }

  /** The leader's entry; null if this node leads, or has heard no leader. */
  @Nullable Peer followed() {
    NodeId leader = leader();
    return leader == null || leader.equals(self.id()) ? null : heard().peer(leader);
  }

  /** The highest epoch and level that this node has stored as agreed. */
  HighWater highWater() {
    return memory.highWater();
  }

  @Nullable Leadership leadership() {
    return leadership;
  }

  void setLeadership(@Nullable Leadership next) {
    leadership = next;
  }

  void setTerm(long next) {
    term = next;
  }

  void setAgreed(Agreed next) {
    agreed = next;
  }
}
