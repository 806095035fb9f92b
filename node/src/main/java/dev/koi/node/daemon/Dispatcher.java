package dev.koi.node.daemon;

import dev.koi.core.elector.ReleaseEvidence;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.ConnectionSync;
import dev.koi.core.message.Message;
import dev.koi.core.message.ReportSync;
import dev.koi.core.message.StateSync;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.links.Delivery;
import dev.koi.node.links.Inbound;
import dev.koi.node.links.Question;
import dev.koi.node.port.Event;
import dev.koi.node.port.Journal;
import dev.koi.wire.api.Request;
import dev.koi.wire.datagram.MalformedMessage;
import dev.koi.wire.datagram.MessageCodec;
import dev.koi.wire.datagram.TicketCodec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Routes each event and message to its component, and returns whether a decision is due. In a
 * settled cluster, nine of ten datagrams need none. What follows from time alone is decided at the
 * next tick.
 */
final class Dispatcher {

  private final DaemonAssembly node;
  private boolean heardOthers;

  Dispatcher(DaemonAssembly node) {
    this.node = node;
  }

  /** Routes any event but a datagram of the cluster's protocol. */
  boolean event(Event event, Moment now) {
    boolean due = true;
    switch (event) {
      case Event.Tick _ -> {}
      case Event.Arrived join -> due = takesRequests() && node.joins.receive(join, now);

      case Event.Saved s -> {
        node.memory.saved(s.ticket());
        node.runner.saved(now);
        node.startup.saved(now);
      }
      case Event.SaveFailed f -> node.startup.saveFailed(f, now);
      case Event.Kept k -> due = !node.backups.encoded(k.word()) && node.store.handle(k, now);
      case Event.FromEtcd e -> due = node.store.handle(e, now);
      case Event.Ended e -> {
        if (!node.runner.ended(e, now) && !node.fences.ended(e, now)) {
          node.pair.ended(e, now);
          node.fenceDevices.ended(e, now);
        }
      }
      case Event.DiskStalled s -> node.runner.diskStalled(s.launch(), now);
      case Event.Progressed p -> node.runner.progressed(p, now);
      case Event.Surveyed s -> node.runner.surveyed(s, now);
      case Event.Guarded g -> {
        node.watchmen.word(g.word());
        node.runner.guardSaid(g.word(), now);
      }
      case Event.Left l -> node.runner.left(l);
      case Event.Look l -> {
        if (!node.components.scanned(l, now)) {
          node.runner.look(l, now);
        }
      }

      case Event.Resolved r -> node.neighbourhood.resolved(r);
      case Event.Joined j -> node.neighbourhood.joined(j);
      case Event.FilesChecked _ -> node.proofs.filesChecked(now);
      case Event.ResourcesChecked r -> node.health.resources(r.lost());
      case Event.Asked a -> due = node.router.asked(a.connection(), withNodeName(a.request()), now);
      case Event.HungUp h -> node.router.hungUp(h.connection());
      case Event.LauncherLost l -> node.diary.error(l.why());
      case Event.Reload r -> node.reloading.signalled(r.why());
      case Event.Reread r -> node.configuration.reread(r, now);

      case Event.JobEnded e -> node.jobs.ended(e, now);
      case Event.FromSockets s -> {
        node.connections.reported(s.result(), now);
        due = false;
      }
      case Event.PackageRead r -> node.declarer.scriptRead(r);
      case Event.Successor s -> node.handover.heard(s, now);
      case Event.Stop s -> {
        node.reloading.giveUp();
        node.pair.stop();
        node.departure.begin(s.why(), now);
      }
    }
    return due;
  }

  /** Routes the contents of a datagram. */
  boolean datagram(Inbound inbound, Moment now) {
    node.post.send(inbound.replies());
    boolean due = false;
    for (Delivery delivery : inbound.deliveries()) {
      due |= node.startup.isComplete() && delivered(delivery, now);
    }
    for (Delivery ticket : inbound.tickets()) {
      due |= node.startup.isComplete() && ticket(ticket, now);
    }
    for (Question question : inbound.questions()) {
      due |= takesRequests() && remoteRequest(question);
    }
    return due;
  }

  /** Routes this node's messages to itself, including the leases that have just been confirmed. */
  boolean ownMessages(Moment now) {
    boolean due = node.controller.answerConfirmed(now);
    Message message = node.post.nextToSelf(now);
    while (message != null) {
      if (!(message instanceof Message.OfEpoch notice) || node.identities.admitsOwn(notice)) {
        due |= message(node.self.id(), message, now);
      }
      message = node.post.nextToSelf(now);
    }
    return due;
  }

  /**
   * Whether the decision may wait for the next event. That holds for events that only mark a worker
   * for evaluation, since no lease is renewed before that. It also holds for what an elector gets
   * from a runner, since neither its election nor its own leases depend on that.
   */
  boolean mayDeferDecision(Event event, @Nullable Inbound inbound) {
    if (inbound == null) {
      return event instanceof Event.Ended
          || event instanceof Event.Progressed
          || event instanceof Event.Guarded
          || event instanceof Event.Surveyed
          || event instanceof Event.Left
          || event instanceof Event.Look;
    }
    if (inbound.deliveries().isEmpty() || !node.self.isElector()) {
      return false;
    }
    Peer sender = node.state.heard().peer(inbound.deliveries().getFirst().from());
    return sender != null && !sender.card().elector();
  }

  /**
   * Whether events of this kind can be for the store alone, and so leave the leases' timers alone.
   */
  static boolean mayConcernOnlyTheStore(Event event) {
    return event instanceof Event.Arrived
        || event instanceof Event.Kept
        || event instanceof Event.Asked;
  }

  /** Whether a message other than Raft's was routed since the last call. */
  boolean takeHeardOthers() {
    boolean heard = heardOthers;
    heardOthers = false;
    return heard;
  }

  private boolean takesRequests() {
    return node.startup.isComplete() && !node.departure.hasLeft();
  }

  private Request withNodeName(Request request) {
    String by = request.by();
    return by == null ? request : request.by(by + " on " + node.self.settings().name());
  }

  private boolean remoteRequest(Question question) {
    try {
      node.fromAfar.asked(node.router, question);
      return true;
    } catch (MalformedMessage e) {
      malformed(question.caller(), e);
      return false;
    }
  }

  /** A message from a running daemon. */
  private boolean delivered(Delivery delivery, Moment now) {
    NodeId from = delivery.from();
    try {
      Message message = MessageCodec.decode(delivery.message());
      if (node.state.isGone(from) && !introduces(message)) {
        return false; // of a daemon that has ended; the next one introduces itself
      }
      if (message instanceof Message.Gone) {
        throw new MalformedMessage("that a daemon is gone, without its ticket");
      }
      if (!node.identities.admits(from, message)) {
        return false;
      }
      if (message instanceof StateSync sync) {
        return node.heartbeats.stateSync(from, sync, now);
      }
      if (message instanceof Message.Pulse pulse && !pulse.letters().isEmpty()) {
        return withRaftMessages(from, pulse, now);
      }
      if (message instanceof Message.Letter letter) {
        boolean due = node.store.received(from, letter, now);
        node.heartbeats.letterArrived(now);
        return due;
      }
      return message(from, message, now);
    } catch (MalformedMessage e) {
      malformed(from, e);
      return false;
    }
  }

  private void malformed(NodeId from, MalformedMessage why) {
    String text = "Cannot read a message from " + from + ": " + why.getMessage();
    node.ports.journal().say(Journal.Level.TRACE, text);
  }

  /** A heartbeat, or what asks for one: the first of a new run may be lost. */
  private static boolean introduces(Message message) {
    return message instanceof Message.Heartbeat
        || message instanceof Message.Pulse
        || message instanceof Message.Unheard;
  }

  /** As if each had come in a datagram of its own. The store ignores those to other members. */
  private boolean withRaftMessages(NodeId from, Message.Pulse pulse, Moment now)
      throws MalformedMessage {
    boolean due = message(from, pulse, now);
    if (!node.state.isGone(from)) {
      for (Message.Letter letter : pulse.letters()) {
        due |= node.store.received(from, letter, now);
      }
      node.heartbeats.raftMessagesArrived(now);
    }
    return due;
  }

  /** What a daemon sealed in advance, and its guard sent. It may be about that daemon only. */
  private boolean ticket(Delivery delivery, Moment now) {
    NodeId from = delivery.from();
    try {
      Message.InAdvance ticket = TicketCodec.decode(delivery.message());
      if (!ticket.holder().node().equals(from)) {
        throw new MalformedMessage("a ticket of another node than it speaks of");
      }
      if (!node.self.isElector()) {
        return false;
      }
      node.identities.ticket(ticket, now);
      node.controller.ticket(from, ticket, now);
      return true;
    } catch (MalformedMessage e) {
      malformed(from, e);
      return false;
    }
  }

  private boolean message(NodeId from, Message message, Moment now) {
    heardOthers = true;
    boolean due = false;
    switch (message) {
      case Message.Heartbeat h -> {
        Peer before = node.state.heard().peer(from);
        due = heartbeat(from, before, node.heartbeats.heartbeat(from, h, now), now);
      }
      case Message.Pulse p -> {
        Peer before = node.state.heard().peer(from);
        due = heartbeat(from, before, node.heartbeats.pulse(from, p, now), now);
      }
      case Message.Unheard u -> due = node.heartbeats.unheard(from, u, now);
      case Message.Farewell f -> {
        node.controller.farewell(from, f, now);
        due = true;
      }

      case Message.Report r -> due = report(from, r, now);
      case ReportSync.Delta part -> {
        Message.Report whole = node.heartbeats.assemble(from, part, now);
        due = whole != null && report(from, whole, now);
      }
      case ReportSync.Next next -> node.reporting.requested(from, next, now);
      case Message.ReportSeen s -> due = node.reporting.seen(from, s);
      case Message.News n -> events(from, n, now);
      case Message.NewsSeen s -> node.telling.seen(from, s, now);
      case ConnectionSync c -> node.connections.received(from, c, now);
      case Message.HistoryRequest r -> node.history.requested(from, r, now);
      case Message.HistoryReply r -> node.history.replied(from, r, now);

      case Message.Renew r -> due = renewals(from, List.of(r), now);
      case Message.RenewalBatch batch -> due = renewals(from, batch.entries(), now);
      case Message.Lease l -> due = lease(l, now);
      case Message.LeaseBatch batch -> {
        for (Message.Lease lease : batch.entries()) {
          due |= lease(lease, now);
        }
      }
      case Message.Revoked r -> {
        // With a gateway, two masters that both lead would otherwise revoke each other.
        boolean counts = node.gateway == null || from.equals(node.state.leader());
        if (!forwarded(r.holder(), r, now) && counts) {
          node.runner.revoked(r);
        }
        due = true;
      }
      case Message.Unconfirmed u -> {
        if (!from.equals(u.holder().node())
            || ReleaseEvidence.isAtHome(node.state.agreed(), node.state.heard(), u)) {
          node.controller.ticket(from, u, now); // kept until there is a leader
        }
        due = true;
      }
      case Message.Released r -> {
        node.controller.epochEnded(from, r, now);
        due = true;
      }
      case Message.ConfirmAsk a -> node.leases.confirmationRequested(from, a, now);
      case Message.ConfirmReply r -> node.controller.confirmationReceived(from, r, now);

      case Message.Ask a -> due = node.router.ask(from, a, now);
      case Message.Answer a -> {
        if (!node.calls.answered(a, now)) {
          node.router.answer(a, now);
        }
      }
      case Message.Declare d -> {
        node.declarations.received(from, d, now);
        due = true;
      }
      case Message.Declared d -> {
        node.declarer.answered(d);
        due = true;
      }
      case Message.PrepareRequest r -> node.prepareAgent.requested(from, r, now);
      case Message.PrepareReply r -> {
        node.prepareRequests.replied(from, r, now);
        due = true;
      }
      case Message.PositionRequest r -> due = node.runner.positionRequested(from, r, now);
      case Message.PositionReply r -> due = node.runner.positionReplied(r);

      case StateSync _, Message.Gone _, Message.Letter _ ->
          throw new IllegalStateException("a node does not send this to itself: " + message);
    }
    return due;
  }

  /**
   * Asks a node for its report if that was lost in a handover or a long silence. It does not know
   * that, and would report again only after a change.
   */
  private boolean heartbeat(NodeId from, @Nullable Peer before, boolean changed, Moment now) {
    Peer peer = node.state.heard().peer(from);
    if (node.self.isElector()) { // a runner hears an elector only when it asks
      node.delays.heard(before, peer, node.self.heartbeat(), now);
    }
    // A run that has just introduced itself will report anyway.
    if (peer != null
        && peer.report() == null
        && node.self.isElector()
        && before != null
        && before.card().incarnation().equals(peer.card().incarnation())) {
      node.post.to(from, Message.ReportSeen.NONE, now);
    }
    return changed;
  }

  private boolean report(NodeId from, Message.Report report, Moment now) {
    boolean changed = node.state.heard().isNews(from, report);
    node.controller.reported(from, report, now);
    node.heartbeats.report(from, report, now);
    node.post.to(from, new Message.ReportSeen(report.sequence()), now);
    return changed;
  }

  /** Another node's events. A run that has not introduced itself yet will send them again. */
  private void events(NodeId from, Message.News events, Moment now) {
    Peer peer = node.state.heard().peer(from);
    if (peer != null && peer.card().incarnation().start() == events.start()) {
      long last = node.chronicle.told(peer, events, now);
      node.post.to(from, new Message.NewsSeen(events.start(), last), now);
    }
  }

  private boolean renewals(NodeId from, List<Message.Renew> batch, Moment now) {
    if (node.connectivity.isDetour(from, now)) {
      return false;
    }
    boolean heartbeatDue = node.heartbeats.renewalArrived(from, now);
    node.controller.renew(from, batch, now);
    return heartbeatDue;
  }

  private boolean lease(Message.Lease lease, Moment now) {
    return !forwarded(lease.holder(), lease, now) && node.runner.lease(lease, now);
  }

  /** A follower forwards what the leader answered through it. Returns whether it is another's. */
  private boolean forwarded(Incarnation holder, Message message, Moment now) {
    boolean another = !holder.node().equals(node.self.id());
    if (another && node.self.isElector()) {
      node.post.to(holder.node(), message, now);
    }
    return another;
  }
}
