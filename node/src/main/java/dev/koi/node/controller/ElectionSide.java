package dev.koi.node.controller;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.ChangeHistory;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.elector.Leadership;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message;
import dev.koi.core.message.Message.Farewell;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Message.Pulse;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.Message.Unheard;
import dev.koi.core.message.ReportSync;
import dev.koi.core.message.StateSync;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.guarding.LastWords;
import dev.koi.node.links.Links;
import dev.koi.node.membership.ElectorPoller;
import dev.koi.node.membership.HeartbeatManager;
import dev.koi.node.membership.IdentityTracker;
import dev.koi.node.membership.PeerTracker;
import dev.koi.node.membership.PollResponder;
import dev.koi.node.membership.PollingMode;
import dev.koi.node.membership.ReportAssembler;
import dev.koi.node.membership.StateReplication;
import dev.koi.node.quorum.Agreement;
import dev.koi.node.quorum.MetadataLog;
import dev.koi.wire.config.Configuration;
import dev.koi.wire.datagram.MalformedMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Who is heard, who leads, and (on the leader) who holds each group. */
public final class ElectionSide {

  /** So long after its start a runner that polls may still be found by an elector that it does not list. */
  private static final Duration DISCOVERY = Duration.ofSeconds(2);

  private final Self self;
  private final Post post;
  private final Diary diary;
  private final Links links;
  private final Agreement agreement;
  private final Leases leases;
  private final MetadataLog store;
  private final Controller controller;
  private final PeerTracker peers;
  private final HeartbeatManager heartbeats;
  private final StateReplication replication;
  private final ReportAssembler reports;
  private final LastWords lastWords;
  private final KeptWords keptWords;
  private final PollingMode mode;
  private final ElectorPoller poller;
  private final PollResponder responder;

  /** Whether this node polls the electors instead of broadcasting its heartbeats. */
  private boolean polls;

  private boolean pollingSuspended;

  /** Until then a node that polls is stepped every heartbeat, like any other. */
  private Moment awakeUntil;

  public ElectionSide(
      Self self,
      Post post,
      Diary diary,
      Links links,
      Agreement agreement,
      Leases leases,
      MetadataLog store,
      Controller controller) {
    this.self = self;
    this.post = post;
    this.diary = diary;
    this.links = links;
    this.agreement = agreement;
    this.leases = leases;
    this.store = store;
    this.controller = controller;
    this.peers = new PeerTracker(self, links);
    this.heartbeats = new HeartbeatManager(self, post, peers);
    this.replication = new StateReplication(self, post);
    this.reports = new ReportAssembler(post::to);
    this.keptWords = new KeptWords(post, self.heartbeat());
    this.mode = new PollingMode(self);
    this.poller = new ElectorPoller(self, post, links, peers);
    this.responder = new PollResponder(self, post, links, peers, replication);
    this.awakeUntil = self.began();
    this.lastWords = new LastWords(self.id(), links.tickets(), this::heard);
  }

  public Heard heard() {
    return peers.heard();
  }

  public Agreed agreed() {
    return controller.agreed();
  }

  public @Nullable Leadership leadership() {
    return controller.leadership();
  }

  /** See {@link Controller#term}. */
  public long term() {
    return controller.term();
  }

  /** The number of this node's latest heartbeat. */
  public long pulse() {
    return heartbeats.pulse();
  }

  public IdentityTracker identities() {
    return peers.identities();
  }

  public LastWords lastWords() {
    return lastWords;
  }

  Leases leases() {
    return leases;
  }

  public Agreement agreement() {
    return agreement;
  }

  /** The leader that this node follows, itself included; null if it knows none. */
  public @Nullable NodeId leader() {
    return agreement.leader();
  }

  public Claim claim(Moment now) {
    return agreement.claim(heard(), now);
  }

  public boolean isQuorateLeader(Moment now) {
    return claim(now) instanceof Claim.Leading leading && leading.quorate();
  }

  public Situation situation(Leadership term, Moment now) {
    boolean everyone = links.heardFromAllConfigured(now, Heard.FORGOTTEN_AFTER);
    return controller.situation(heard(), everyone, term, now);
  }

  /**
   * A heartbeat came.
   *
   * @return whether it says anything that its sender's last one did not
   */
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
    return hear(from, heartbeat, true, now);
  }

  /** A heartbeat came in short; else as {@link #heartbeat}. */
  public boolean pulse(NodeId from, Pulse pulse, Moment now) {
    if (polls && !poller.reads(from, pulse.interval(), now)) {
      return false;
    }
    boolean request =
        !polls || (pulse.interval().isZero() && now.since(self.began()).compareTo(DISCOVERY) < 0);
    Heartbeat whole = heartbeats.expand(from, pulse, request, now);
    return whole != null && hear(from, whole, false, now);
  }

  /** A heartbeat of ours did not reach someone: the next one leaves at once, and whole. */
  public boolean unheard(NodeId from, Unheard word, Moment now) {
    return polls ? poller.unheard(from, word, now) : heartbeats.unheard(word, now);
  }

  /**
   * A runner broadcasts during a handover, so that the electors broadcast to it: its successor knows only the
   * configured addresses, and must hear the leader before the leases end.
   */
  public void suspendPolling(boolean suspended) {
    pollingSuspended = suspended;
  }

  /** Something is under way that has no deadline of its own, and counts on a step every heartbeat. */
  public void stayAwake(Moment now) {
    awakeUntil = now.plus(self.patience());
  }

  private boolean hear(NodeId from, Heartbeat whole, boolean cameWhole, Moment now) {
    Heartbeat heartbeat = agreement.counted(whole);
    if (!peers.admit(from, heartbeat) || heartbeats.followsAnotherRun(from, heartbeat, now)) {
      return false;
    }
    boolean news = peers.record(heartbeat, now);
    if (polls) {
      return (whole.card().elector() && poller.heard(from, whole, now)) || news;
    }
    Peer peer = heard().peer(from);
    if (peer != null && self.isElector()) {
      responder.heard(peer, cameWhole, leads() ? null : leader(), now);
    }
    if (heartbeat.claim() instanceof Claim.Leading leading) {
      store.leaderHeard(heartbeat.seat(), leading.term(), now);
      if (from.equals(leader())) {
        heartbeats.leaderHeard(now);
        if (heartbeats.isDueAtOnce()) {
          gatherLetters();
        }
      }
    }
    return news || heartbeats.isDueAtOnce();
  }

  /** A RENEW arrived; returns whether a heartbeat is now due, which will carry its round. */
  public boolean renewalArrived(Moment now) {
    boolean due = leads() && carriesLetters() && heartbeats.renewalArrived(now);
    if (due) {
      post.gather();
    }
    return due;
  }

  /**
   * Whether renewals that are due soon leave now, with this node's heartbeat. Not those of a follower that is
   * the only holder: just after the leader's heartbeat, their round would need datagrams of its own.
   */
  public boolean renewsEarly(Moment now) {
    return beats(now) && (leads() || !carriesLetters() || !agreed().isOnlyHolder(self.id()));
  }

  /**
   * A pulse brought letters. The heartbeat that carried a round could not stand for Raft's own while that
   * round was open; now that it is answered, it can.
   */
  public void lettersArrived(Moment now) {
    if (leads() && now.since(heartbeats.sentAt()).compareTo(self.heartbeat().dividedBy(4)) < 0) {
      store.beat(heard(), now);
    }
  }

  private void gatherLetters() {
    if (carriesLetters()) {
      post.gather();
    }
  }

  /** Whether pulses may carry Raft's letters: at level 2 every member reads them there. */
  private boolean carriesLetters() {
    Configuration.Cluster cluster = self.configuration().cluster();
    return self.isElector()
        && cluster.hasStore()
        && cluster.etcd() == null
        && agreed().level() >= FeatureLevel.GROUPS;
  }

  /** Whether what is agreed comes from a leader that is there: itself, or one that it hears. */
  public boolean hearsLeader(Moment now) {
    return peers.leading(leader(), now) != null;
  }

  /** Whether {@link #agreed} is at least as recent as the latest heartbeat of a leader that is heard. */
  public boolean knowsState(Moment now) {
    Peer leader = followed();
    return hearsLeader(now) && (leader == null || replication.isCurrent(leader));
  }

  /** The leader's entry; null if this node leads, or has heard no leader. */
  private @Nullable Peer followed() {
    NodeId leader = leader();
    return leader == null || leader.equals(self.id()) ? null : heard().peer(leader);
  }

  /** See {@link StateReplication#receive}. */
  public boolean stateSync(NodeId from, StateSync message, Moment now) throws MalformedMessage {
    Peer peer = heard().peer(from);
    ChangeHistory history = leads() ? store.leadersHistory() : null;
    return peer != null && replication.receive(peer, message, agreed(), history, now);
  }

  /** See {@link ReportAssembler#receive}. */
  public @Nullable Report assemble(NodeId from, ReportSync.Delta part, Moment now) {
    Peer peer = heard().peer(from);
    return peer == null ? null : reports.receive(peer, part, now);
  }

  /** Whether that leader has a quorum: what another one holds for agreed may be of the past. */
  public boolean followsQuorum(Moment now) {
    Claim.Leading leading = peers.leading(leader(), now);
    return leading != null && leading.quorate();
  }

  public void report(NodeId from, Report report, Moment now) {
    peers.report(from, report, now);
  }

  public void farewell(NodeId from, Farewell farewell, Moment now) {
    agreement.farewell(from, farewell.successor(), now);
    controller.takeOver(heard(), now);
    peers.left(from);
  }

  /** What a daemon sealed in advance, and its guard sent. */
  public void ticket(NodeId from, Message.InAdvance word, Moment now) {
    switch (word) {
      case Message.OfEpoch e -> {
        keptWords.keep(e, leader(), now);
        leases.became(this, from, e, now);
      }
      case Message.Gone g -> gone(g.holder(), now);
    }
  }

  /**
   * As if it had said farewell and could name no successor, but that it stays known: a person should see
   * that it is not heard. What it holds is not freed by this. Said again, or of a run that is over since
   * long, it is no news.
   */
  private void gone(Incarnation run, Moment now) {
    if (peers.died(run, now)) {
      diary.note(new NodeReason.DaemonGone(run.node()));
      agreement.gone(run.node(), heard(), now);
      controller.takeOver(heard(), now);
      heartbeats.sendAtOnce(); // the others shall know at once whom this node hears and follows
    }
  }

  /** Whether the run that was heard last is over: what comes of it yet was under way when it ended. */
  public boolean isGone(NodeId node) {
    return peers.hasEnded(node);
  }

  /** Everything that follows from what was heard and from the time. */
  public void step(Moment now, Report own) {
    peers.updateSelf(compose(now), own, now);
    store.step(heard(), now);
    agreement.step(heard(), now);
    controller.takeOver(heard(), now);
    controller.follow(now);
    keptWords.step(this, now);
    Peer leader = followed();
    if (leads()) {
      controller.decide(this::situation, now);
    } else if (leader != null && hearsLeader(now)) {
      Agreed leaders = replication.follow(leader, store.applied(), now);
      if (replication.isCurrent(leader)) {
        controller.copy(leaders);
      }
    }
    leases.step(this, now);
    Peer heardLeader = hearsLeader(now) ? leader : null;
    setPolling(mode.update(heard(), heardLeader, agreed(), own, now) && !pollingSuspended, now);
    if (polls) {
      poll(heardLeader, now);
    } else if (heartbeats.isDue(claim(now), agreed().revision(), leader(), now)) {
      beat(now);
    }
    responder.step(now);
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
    boolean watches = mode.holds() && (leader == null || !agreed().spec().hasManyGroups());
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

  /** Says farewell; as a leader to a successor, with the last state before it. */
  public void leave(Moment now) {
    if (leads()) {
      beat(now);
    }
    Farewell farewell = new Farewell(agreement.successor(heard(), now));
    if (polls) {
      poller.toElectors(farewell, now);
    } else {
      post.toAll(farewell, now);
    }
  }

  /** See {@link Agreement#mayLeave}. */
  public boolean mayLeave(Moment now) {
    return agreement.mayLeave(now);
  }

  /** See {@link Controller#commit}. */
  public void commit(Change change, Moment now) {
    controller.commit(change, now);
  }

  /** See {@link Controller#commitOnce}. */
  public boolean commitOnce(Change change, Moment now) {
    return controller.commitOnce(change, now);
  }

  /** See {@link Controller#note}. */
  public void note(Leadership next) {
    controller.note(next);
  }

  private boolean leads() {
    return controller.leadership() != null;
  }

  /** Whether a heartbeat left in this very event: what is due soon may as well leave with it. */
  public boolean beats(Moment now) {
    return heartbeats.sentAt().equals(now);
  }

  public Moment nextWake(Moment now) {
    if (polls) {
      Moment poll = poller.nextWake(mode.intervals(), now);
      return now.isBefore(awakeUntil) ? poll.min(agreement.stepped().plus(self.heartbeat())) : poll;
    }
    Moment next = heartbeats.sentAt().min(agreement.stepped()).plus(heartbeats.interval(leader(), now));
    next = responder.nextWake(next);
    Moment retry = leases.nextRetry();
    next = retry != null && retry.isBefore(next) ? retry : next;
    Moment deadline = controller.nextDeadline(now);
    return deadline != null && deadline.isBefore(next) ? deadline : next;
  }

  private void beat(Moment now) {
    controller.pulsed(heartbeats.nextPulse(), now);
    ChangeHistory history = leads() ? store.leadersHistory() : null;
    replication.announce(agreed(), history, now);
    Heartbeat heartbeat = compose(now);
    gatherLetters();
    heartbeats.send(heartbeat, agreed().revision(), leader(), now);
    if (self.isElector()) {
      responder.sent(heartbeat, agreed(), history, now);
    }
    store.beat(heard(), now);
  }

  private Heartbeat compose(Moment now) {
    Peer leader = followed();
    return new Heartbeat(
        self.card(controller.highWater(), now),
        claim(now),
        replication.forHeartbeat(agreed(), leads()),
        self.isElector() ? leases.promises(now) : List.of(),
        self.isElector() ? leases.mute(now) : Duration.ZERO,
        hears(now),
        heartbeats.pulse(),
        leader != null ? replication.echo(leader) : self.id().equals(leader()) ? heartbeats.pulse() : 0,
        store.seat(),
        polls ? mode.intervals().follower() : Duration.ZERO);
  }

  private List<NodeId> hears(Moment now) {
    if (polls) {
      return poller.answering(now);
    }
    List<NodeId> ids = new ArrayList<>(heard().whoIsHeard(agreed(), self.heartbeat(), leads(), now));
    ids.addAll(responder.cutOffFromLeader(agreed(), now));
    return ids;
  }
}
