package dev.koi.node.controller;

import dev.koi.config.Configuration;
import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.ChangeHistory;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message.Farewell;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Message.Pulse;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.Message.Unheard;
import dev.koi.core.message.ReportSync;
import dev.koi.core.message.StateSync;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.links.Links;
import dev.koi.node.membership.ElectorPoller;
import dev.koi.node.membership.HeartbeatManager;
import dev.koi.node.membership.PeerTracker;
import dev.koi.node.membership.PollResponder;
import dev.koi.node.membership.PollingMode;
import dev.koi.node.membership.ReportAssembler;
import dev.koi.node.membership.StateReplication;
import dev.koi.node.quorum.Agreement;
import dev.koi.node.quorum.Confirmer;
import dev.koi.node.quorum.MetadataLog;
import dev.koi.wire.datagram.MalformedMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends this node's heartbeats and records those of the others, with the reports and the copy of
 * the agreed state that go with them. Electors broadcast; a runner polls the electors where it can.
 */
public final class HeartbeatExchange {

  /**
   * So long after its start a runner that polls may be found by an elector that it does not list.
   */
  private static final Duration DISCOVERY = Duration.ofSeconds(2);

  private final Self self;
  private final Post post;
  private final ClusterState state;
  private final PeerTracker peers;
  private final Agreement agreement;
  private final Confirmer confirmer;
  private final MetadataLog store;
  private final HeartbeatManager heartbeats;
  private final StateReplication replication;
  private final ReportAssembler reports;
  private final PollingMode mode;
  private final ElectorPoller poller;
  private final PollResponder responder;

  /** Whether this node polls the electors instead of broadcasting its heartbeats. */
  private boolean polls;

  private boolean pollingSuspended;

  /** So many may answer the round of a pause. Further ones are for writes, which need no help. */
  private int awaitedLetters;

  /** Until then a node that polls is stepped every heartbeat, like any other. */
  private Moment awakeUntil;

  public HeartbeatExchange(
      Self self,
      Post post,
      Links links,
      ClusterState state,
      PeerTracker peers,
      Agreement agreement,
      Confirmer confirmer,
      MetadataLog store) {
    this.self = self;
    this.post = post;
    this.state = state;
    this.peers = peers;
    this.agreement = agreement;
    this.confirmer = confirmer;
    this.store = store;
    this.heartbeats = new HeartbeatManager(self, post, peers);
    this.replication = new StateReplication(self, post);
    this.reports = new ReportAssembler(post::to);
    this.mode = new PollingMode(self);
    this.poller = new ElectorPoller(self, post, links, peers);
    this.responder = new PollResponder(self, post, links, peers, replication);
    this.awakeUntil = self.began();
  }

  /** Records a heartbeat. Returns whether it says anything that its sender's last one did not. */
  public boolean heartbeat(NodeId from, Heartbeat heartbeat, Moment now) {
    if (heartbeat.isPoll() && !self.isElector()) {
      peers.forgetRunner(from);
      return false;
    }
    Card card = heartbeat.card();
    boolean needed = card.elector() || !card.supports(FeatureLevel.GROUPS);
    if (polls && !(needed && poller.reads(from, heartbeat.interval(), now))) {
      return false;
    }
    heartbeats.keep(from, heartbeat);
    return record(from, heartbeat, true, now);
  }

  /** The same for the short form of a heartbeat. */
  public boolean pulse(NodeId from, Pulse pulse, Moment now) {
    if (polls && !poller.reads(from, pulse.interval(), now)) {
      return false;
    }
    boolean request =
        !polls || (pulse.interval().isZero() && now.since(self.began()).compareTo(DISCOVERY) < 0);
    Heartbeat whole = heartbeats.expand(from, pulse, request, now);
    return whole != null && record(from, whole, false, now);
  }

  private boolean record(NodeId from, Heartbeat whole, boolean cameWhole, Moment now) {
    Heartbeat heartbeat = agreement.counted(whole);
    if (!peers.admit(from, heartbeat) || heartbeats.followsAnotherRun(from, heartbeat, now)) {
      return false;
    }
    boolean changed = peers.record(heartbeat, now);
    if (polls) {
      return (whole.card().elector() && poller.heard(from, whole, now)) || changed;
    }
    Peer peer = state.heard().peer(from);
    if (peer != null && self.isElector()) {
      responder.heard(peer, cameWhole, state.leads() ? null : state.leader(), now);
    }
    if (heartbeat.claim() instanceof Claim.Leading leading) {
      store.leaderHeard(heartbeat.seat(), leading.term(), heartbeat.pause(), now);
      if (from.equals(state.leader())) {
        heartbeats.leaderHeard(heartbeat.pause(), now);
        if (heartbeats.isDueAtOnce()) {
          gatherRaftMessages();
        }
      }
    }
    return changed || heartbeats.isDueAtOnce();
  }

  /** Another node has missed a heartbeat of this one: the next one leaves at once, and whole. */
  public boolean unheard(NodeId from, Unheard message, Moment now) {
    return polls ? poller.unheard(from, message, now) : heartbeats.unheard(message, now);
  }

  public void report(NodeId from, Report report, Moment now) {
    peers.report(from, report, now);
  }

  /** See {@link ReportAssembler#receive}. */
  public @Nullable Report assemble(NodeId from, ReportSync.Delta part, Moment now) {
    Peer peer = state.heard().peer(from);
    return peer == null ? null : reports.receive(peer, part, now);
  }

  /** See {@link StateReplication#receive}. */
  public boolean stateSync(NodeId from, StateSync message, Moment now) throws MalformedMessage {
    Peer peer = state.heard().peer(from);
    ChangeHistory history = leadersHistory();
    return peer != null && replication.receive(peer, message, state.agreed(), history, now);
  }

  /** A RENEW arrived. Returns whether a heartbeat is now due, which will carry its quorum round. */
  public boolean renewalArrived(NodeId holder, Moment now) {
    boolean due =
        state.leads()
            && carriesRaftMessages()
            && heartbeats.renewalArrived(holder, state.agreed(), now);
    if (due) {
      post.gather();
    }
    return due;
  }

  /**
   * Whether renewals that are due soon leave now, with this node's heartbeat. Those of a follower
   * that is the only holder do not: just after the leader's heartbeat, their round would need
   * datagrams of its own.
   */
  public boolean renewsEarly(Moment now) {
    return wasSentAt(now)
        && (state.leads() || !carriesRaftMessages() || !state.agreed().isOnlyHolder(self.id()));
  }

  /**
   * Raft messages have come. The heartbeat that carried a round could not replace Raft's own while
   * that round was open; now that it is answered, it can.
   */
  public void raftMessagesArrived(Moment now) {
    long age = now.since(heartbeats.sentAt()).toNanos();
    if (state.leads() && age < (self.heartbeat().toNanos() + heartbeats.pause().toNanos()) / 4) {
      store.beat(state.heard(), heartbeats.pause(), now);
    }
  }

  /** A letter came by itself, as the answer to a round does beside a whole heartbeat. */
  public void letterArrived(Moment now) {
    if (awaitedLetters > 0) {
      awaitedLetters--;
      raftMessagesArrived(now);
    }
  }

  private boolean pauses() {
    return heartbeats.pause().isPositive();
  }

  private void gatherRaftMessages() {
    if (carriesRaftMessages()) {
      post.gather();
    }
  }

  /** Whether pulses may carry Raft's messages: at level 2 every member reads them there. */
  private boolean carriesRaftMessages() {
    Configuration.Cluster cluster = self.configuration().cluster();
    return self.isElector()
        && cluster.hasStore()
        && cluster.etcd() == null
        && state.agreed().level() >= FeatureLevel.GROUPS;
  }

  /**
   * A runner broadcasts during a handover, so that the electors broadcast to it: its successor
   * knows only the configured addresses, and must hear the leader before the leases end. It also
   * does so while it has a pooler, which must hear other runners.
   */
  public void suspendPolling(boolean suspended) {
    pollingSuspended = suspended;
  }

  /** Something is under way that has no deadline of its own, and needs a step every heartbeat. */
  public void stayAwake(Moment now) {
    awakeUntil = now.plus(self.patience());
  }

  /** Whether the agreed state is at least as recent as the latest heartbeat of a heard leader. */
  public boolean hasCurrentState(Moment now) {
    Peer leader = state.followed();
    return state.hearsLeader(now) && (leader == null || replication.isCurrent(leader));
  }

  /** The number of this node's latest heartbeat. */
  public long sequence() {
    return heartbeats.pulse();
  }

  /** Whether a heartbeat left in this event, so that what is due soon may leave with it. */
  public boolean wasSentAt(Moment now) {
    return heartbeats.sentAt().equals(now);
  }

  /** Enters this node among the peers, so that decisions see it like any other. */
  void updateSelf(Report own, Moment now) {
    peers.updateSelf(compose(now), own, now);
  }

  /** See {@link StateReplication#follow}. */
  @Nullable Agreed stateOf(Peer leader, Moment now) {
    return replication.follow(leader, store.applied(), now);
  }

  /** See {@link StateReplication#omitted}. */
  HighWater omittedHighWater() {
    return replication.omitted();
  }

  boolean isCurrentWith(Peer leader) {
    return replication.isCurrent(leader);
  }

  void left(NodeId node) {
    peers.left(node);
  }

  /** Records that a daemon has died. Returns false if that was known, or is of an earlier run. */
  boolean died(Incarnation run, Moment now) {
    return peers.died(run, now);
  }

  void sendAtOnce() {
    heartbeats.sendAtOnce();
  }

  /**
   * Sends the heartbeat or the poll that is due.
   *
   * @param leader the leader that this node follows and hears, if any
   * @param numbered gets the number of a heartbeat before it leaves
   */
  void step(@Nullable Peer leader, Report own, LongConsumer numbered, Moment now) {
    Agreed agreed = state.agreed();
    setPolling(mode.update(state.heard(), leader, agreed, own, now) && !pollingSuspended, now);
    if (polls) {
      poll(leader, now);
    } else if (heartbeats.isDue(state.claim(now), agreed.revision(), state.leader(), now)) {
      broadcast(numbered, now);
    }
    responder.step(now);
  }

  /** Says farewell. A leader first sends its last state, and names a successor. */
  void leave(LongConsumer numbered, Moment now) {
    if (state.leads()) {
      broadcast(numbered, now);
    }
    Farewell farewell = new Farewell(agreement.successor(state.heard(), now));
    if (polls) {
      poller.toElectors(farewell, now);
    } else {
      post.toAll(farewell, now);
    }
  }

  boolean polls() {
    return polls;
  }

  Moment nextWake(Moment now) {
    if (polls) {
      Moment poll = poller.nextWake(mode.intervals(), now);
      return now.isBefore(awakeUntil) ? poll.min(agreement.stepped().plus(self.heartbeat())) : poll;
    }
    Duration interval = heartbeats.interval(state.leader(), now);
    Moment next = heartbeats.sentAt().min(agreement.stepped()).plus(interval);
    // During a pause, what was under way at the last step still gets its next one.
    if (pauses() && !awakeUntil.isBefore(agreement.stepped().plus(self.patience()))) {
      next = next.min(agreement.stepped().plus(self.heartbeat()));
    }
    return responder.nextWake(next);
  }

  private void setPolling(boolean next, Moment now) {
    if (next == polls) {
      return;
    }
    polls = next;
    if (next) {
      poller.start(nextPoll(now), now);
    } else {
      poller.stop();
    }
  }

  private void poll(@Nullable Peer leader, Moment now) {
    long echo = leader == null ? 0 : replication.echo(leader);
    poller.step(mode.intervals(), leader, echo, mode.holds(), () -> nextPoll(now), now);
    // In a large cluster, a holder that hears its leader is woken by its renewals alone.
    boolean watches = mode.holds() && (leader == null || !state.agreed().spec().hasManyGroups());
    if (watches || (leader != null && !replication.isCurrent(leader))) {
      stayAwake(now);
    }
  }

  private Heartbeat nextPoll(Moment now) {
    heartbeats.nextPulse();
    Heartbeat heartbeat = compose(now);
    heartbeats.polling(heartbeat, now);
    return heartbeat;
  }

  private void broadcast(LongConsumer numbered, Moment now) {
    numbered.accept(heartbeats.nextPulse());
    awaitedLetters = pauses() ? state.heard().members().size() : 0;
    Agreed agreed = state.agreed();
    ChangeHistory history = leadersHistory();
    replication.announce(agreed, history, now);
    Heartbeat heartbeat = compose(now);
    gatherRaftMessages();
    heartbeats.send(heartbeat, agreed.revision(), state.leader(), now);
    if (self.isElector()) {
      responder.sent(heartbeat, agreed, history, now);
    }
    store.beat(state.heard(), heartbeats.pause(), now);
  }

  private @Nullable ChangeHistory leadersHistory() {
    return state.leads() ? store.leadersHistory() : null;
  }

  private Heartbeat compose(Moment now) {
    return new Heartbeat(
        self.card(state.highWater(), now),
        state.claim(now),
        replication.forHeartbeat(state.agreed(), state.leads()),
        self.isElector() ? confirmer.promises(now) : List.of(),
        self.isElector() ? confirmer.mute(now) : Duration.ZERO,
        heardNodes(now),
        heartbeats.pulse(),
        echo(),
        store.seat(),
        polls ? mode.intervals().follower() : Duration.ZERO,
        polls ? Duration.ZERO : heartbeats.pause());
  }

  /** The number of the leader's latest heartbeat that this node has taken up. */
  private long echo() {
    Peer leader = state.followed();
    if (leader != null) {
      return replication.echo(leader);
    }
    return self.id().equals(state.leader()) ? heartbeats.pulse() : 0;
  }

  /** The others learn from its absence that their datagrams still need a relay. */
  private boolean isOnlyRelayed(NodeId node, Moment now) {
    Peer peer = state.heard().peer(node);
    return peer != null && !node.equals(self.id()) && !state.hearsDirectly(peer, now);
  }

  private List<NodeId> heardNodes(Moment now) {
    if (polls) {
      return poller.answering(now);
    }
    Agreed agreed = state.agreed();
    List<NodeId> nodes =
        new ArrayList<>(state.heard().whoIsHeard(agreed, self.heartbeat(), state.leads(), now));
    nodes.removeIf(node -> isOnlyRelayed(node, now));
    nodes.addAll(responder.cutOffFromLeader(agreed, now));
    return nodes;
  }
}
