package dev.koi.node.membership;

import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Message.Report;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.links.Links;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Owns the table of peers: what each node, this one included, said last and when. */
public final class PeerTracker {

  private final Self self;
  private final Links links;
  private final IdentityTracker identities;

  /** The last run of each node that is known to have ended. */
  private final Map<NodeId, Incarnation> ended = new HashMap<>();

  private Heard heard = Heard.NOBODY;

  public PeerTracker(Self self, Links links) {
    this.self = self;
    this.links = links;
    this.identities = new IdentityTracker(self.incarnation(), links);
  }

  public Heard heard() {
    return heard;
  }

  public IdentityTracker identities() {
    return identities;
  }

  /**
   * Notes which run of the node speaks.
   *
   * @return false if the heartbeat is to be ignored: it is not its sender's, or its run has ended
   */
  public boolean admit(NodeId from, Heartbeat heartbeat) {
    Incarnation speaker = heartbeat.card().incarnation();
    if (!speaker.node().equals(from) || from.equals(self.id()) || speaker.equals(ended.get(from))) {
      return false;
    }
    identities.introduced(speaker);
    return true;
  }

  /**
   * Records an admitted heartbeat.
   *
   * @return whether it says anything new, or its sender was silent
   */
  public boolean record(Heartbeat heartbeat, Moment now) {
    Peer before = heard.peer(heartbeat.card().id());
    heard = heard.heartbeat(heartbeat, now);
    return before == null
        || !before.isFresh(now, self.patience())
        || !heartbeat.saysTheSameAs(before.heartbeat());
  }

  public void report(NodeId from, Report report, Moment now) {
    heard = heard.report(from, report, now);
  }

  /** Updates this node's own entry, and the signs of life of other runs. */
  public void updateSelf(Heartbeat heartbeat, Report report, Moment now) {
    heard = identities.withOtherRuns(heard.self(heartbeat, report, now), now);
  }

  /** This node's heartbeat is about to leave. */
  void sending(Heartbeat heartbeat, Moment now) {
    heard = heard.heartbeat(heartbeat, now);
  }

  /** Forgets the nodes that have been silent for long. */
  void forgetSilent(Moment now) {
    heard = heard.forgetSilent(now);
    ended.keySet().removeIf(node -> !links.isKnown(node));
    identities.forgetUnknown();
  }

  /** A runner that will not be heard here any more, though it lives. */
  public void forgetRunner(NodeId node) {
    heard = heard.without(node);
  }

  /** This node begins to talk to electors only. */
  void forgetOtherRunners() {
    for (Peer peer : heard.peers().values()) {
      if (!peer.card().elector() && !peer.id().equals(self.id())) {
        forgetRunner(peer.id());
      }
    }
  }

  /** The node stopped in good order: it is forgotten. */
  public void left(NodeId node) {
    Peer peer = heard.peer(node);
    if (peer != null) {
      ended.put(node, peer.card().incarnation());
    }
    heard = heard.without(node);
  }

  /**
   * A guard says that the daemon of this run died. The node stays in the table, as silent.
   *
   * @return false if that was known, or another run is heard by now
   */
  public boolean died(Incarnation run, Moment now) {
    NodeId node = run.node();
    if (heard.peer(run) == null || hasEnded(node) || node.equals(self.id())) {
      return false;
    }
    ended.put(node, run);
    heard = heard.silenced(node, now, self.patience());
    return true;
  }

  /**
   * Whether the run that was heard last is over: whatever still arrives was sent before its end.
   */
  public boolean hasEnded(NodeId node) {
    Peer peer = heard.peer(node);
    return peer != null && peer.card().incarnation().equals(ended.get(node));
  }

  /** The claim of a node that is heard and says that it leads; otherwise null. */
  public Claim.@Nullable Leading leading(@Nullable NodeId node, Moment now) {
    Peer peer = node == null ? null : heard.peer(node);
    return peer != null
            && peer.isFresh(now, self.patience())
            && peer.heartbeat().claim() instanceof Claim.Leading leading
        ? leading
        : null;
  }
}
