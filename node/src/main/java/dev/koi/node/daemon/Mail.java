package dev.koi.node.daemon;

import dev.koi.core.elector.ReleaseEvidence;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Message;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.ReportSync;
import dev.koi.core.message.StateSync;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.admin.DeclarationServer;
import dev.koi.node.admin.GroupDeclarer;
import dev.koi.node.admin.RequestRouter;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.controller.ElectionSide;
import dev.koi.node.controller.Leases;
import dev.koi.node.events.Chronicle;
import dev.koi.node.events.HistorySync;
import dev.koi.node.events.Telling;
import dev.koi.node.links.Delivery;
import dev.koi.node.quorum.Backend;
import dev.koi.node.runner.GroupSupervisor;
import dev.koi.node.runner.Reporting;
import dev.koi.wire.datagram.MalformedMessage;
import dev.koi.wire.datagram.MessageCodec;
import dev.koi.wire.datagram.TicketCodec;
import java.util.List;

/**
 * What nodes say, to whom it concerns. Each method tells whether it may change what is decided: nine of ten
 * datagrams of a settled cluster do not.
 */
final class Mail {

  private final Self self;
  private final Post post;
  private final Backend store;
  private final Leases leases;
  private final ElectionSide election;
  private final GroupSupervisor runner;
  private final Reporting reporting;
  private final RequestRouter counter;
  private final GroupDeclarer declarer;
  private final DeclarationServer declarations;
  private final Chronicle chronicle;
  private final Telling telling;
  private final HistorySync history;
  private boolean others;

  Mail(Self self, Post post, Backend store, Leases leases, HistorySync history, Sides sides) {
    this.self = self;
    this.post = post;
    this.store = store;
    this.leases = leases;
    this.history = history;
    this.election = sides.election();
    this.runner = sides.runner();
    this.reporting = sides.reporting();
    this.counter = sides.counter();
    this.declarer = sides.declarer();
    this.declarations = sides.declarations();
    this.chronicle = sides.chronicle();
    this.telling = sides.telling();
  }

  /** Whom it concerns. */
  record Sides(
      ElectionSide election,
      GroupSupervisor runner,
      Reporting reporting,
      RequestRouter counter,
      GroupDeclarer declarer,
      DeclarationServer declarations,
      Chronicle chronicle,
      Telling telling) {}

  /** What another node says, alive and now. */
  boolean delivered(Delivery delivery, Moment now) {
    NodeId from = delivery.from();
    try {
      Message message = MessageCodec.decode(delivery.message());
      if (election.isGone(from) && !introduces(message)) {
        return false; // of a daemon that is gone; the next one introduces itself
      }
      if (message instanceof Message.Gone) {
        // Who speaks is not gone, and that another is says its own ticket alone.
        throw new MalformedMessage("that a daemon is gone, without its ticket");
      }
      if (!election.identities().admits(from, message)) {
        return false;
      }
      if (message instanceof StateSync sync) {
        return election.stateSync(from, sync, now);
      }
      if (message instanceof Message.Pulse pulse && !pulse.letters().isEmpty()) {
        return withLetters(from, pulse, now);
      }
      return message instanceof Message.Letter letter
          ? store.received(from, letter, now)
          : take(from, message, now);
    } catch (MalformedMessage e) {
      reporting.malformed(from, e);
      return false;
    }
  }

  /** As if each had come in a datagram of its own. The store ignores a letter to another member. */
  private boolean withLetters(NodeId from, Message.Pulse pulse, Moment now) throws MalformedMessage {
    boolean news = take(from, pulse, now);
    if (!election.isGone(from)) {
      for (Message.Letter letter : pulse.letters()) {
        news |= store.received(from, letter, now);
      }
      election.lettersArrived(now);
    }
    return news;
  }

  /** A whole heartbeat, or what asks for one: the first of a new run may be lost. */
  private static boolean introduces(Message message) {
    return message instanceof Heartbeat
        || message instanceof Message.Pulse
        || message instanceof Message.Unheard;
  }

  /** What a daemon sealed in advance, and its guard sent. It speaks of that daemon alone. */
  boolean ticket(Delivery delivery, Moment now) {
    NodeId from = delivery.from();
    try {
      Message.InAdvance message = TicketCodec.decode(delivery.message());
      if (!message.holder().node().equals(from)) {
        throw new MalformedMessage("a ticket of another node than it speaks of");
      }
      if (!self.isElector()) {
        return false;
      }
      election.identities().ticket(message, now);
      election.ticket(from, message, now);
      return true;
    } catch (MalformedMessage e) {
      reporting.malformed(from, e);
      return false;
    }
  }

  /** What this node says to itself. */
  boolean toSelf(Moment now) {
    leases.answerConfirmed(election, now);
    boolean news = false;
    Message message = post.nextToSelf(now);
    while (message != null) {
      if (!(message instanceof Message.OfEpoch word) || election.identities().admitsOwn(word)) {
        news |= take(self.id(), message, now);
      }
      message = post.nextToSelf(now);
    }
    return news;
  }

  /** Whether anything was said since this was asked last that was no member's letter. */
  boolean heardOthers() {
    boolean heard = others;
    others = false;
    return heard;
  }

  private boolean take(NodeId from, Message message, Moment now) {
    others = true;
    boolean news = true;
    switch (message) {
      case Heartbeat h -> news = isHeard(from, election.heartbeat(from, h, now), now);
      case Message.Pulse p -> news = isHeard(from, election.pulse(from, p, now), now);
      case Message.Unheard u -> news = election.unheard(from, u, now);
      case Message.Report r -> {
        news = election.heard().isNews(from, r);
        leases.reported(election, from, r, now);
        election.report(from, r, now);
        post.to(from, new Message.ReportSeen(r.sequence()), now);
      }
      case ReportSync.Delta part -> {
        Message.Report whole = election.assemble(from, part, now);
        news = whole != null && take(from, whole, now);
      }
      case ReportSync.Next next -> {
        reporting.requested(from, next, now);
        news = false;
      }
      case Message.ReportSeen s -> news = reporting.seen(from, s);
      case StateSync _ -> throw new IllegalStateException("a node sends no state to itself");
      case Message.News n -> {
        heard(from, n, now);
        news = false;
      }
      case Message.NewsSeen s -> {
        telling.seen(from, s, now);
        news = false;
      }
      case Message.HistoryRequest r -> {
        history.requested(from, r, now);
        news = false;
      }
      case Message.HistoryReply r -> {
        history.replied(from, r, now);
        news = false;
      }
      case Message.Renew r -> {
        news = election.renewalArrived(now);
        leases.renew(election, from, List.of(r), now);
      }
      case Message.RenewalBatch batch -> {
        news = election.renewalArrived(now);
        leases.renew(election, from, batch.entries(), now);
      }
      case Message.LeaseBatch batch -> {
        news = false;
        for (Message.Lease lease : batch.entries()) {
          news |= take(from, lease, now);
        }
      }
      case Message.Lease l -> news = !passedOn(l.holder(), l, now) && runner.lease(l, now);
      case Message.Revoked r -> {
        if (!passedOn(r.holder(), r, now)) {
          runner.revoked(r);
        }
      }
      case Message.Unconfirmed u -> {
        if (!from.equals(u.holder().node())
            || ReleaseEvidence.isAtHome(election.agreed(), election.heard(), u)) {
          election.ticket(from, u, now); // kept until there is a leader
        }
      }
      case Message.Released r -> leases.became(election, from, r, now);
      case Message.Gone _ -> throw new IllegalStateException("nobody says of himself that he is gone");
      case Message.ConfirmAsk a -> {
        leases.asked(from, a, now);
        news = false;
      }
      case Message.ConfirmReply r -> {
        leases.replied(election, from, r, now);
        news = false;
      }
      case Message.Ask a -> news = counter.ask(from, a, now);
      case Message.Answer a -> {
        if (!declarer.answered(a)) {
          counter.answer(a, now);
        }
        news = false;
      }
      case Message.Declare d -> declarations.received(from, d, now);
      case Message.Declared d -> declarer.answered(d);
      case Message.PositionRequest r -> runner.positionRequested(from, r);
      case Message.PositionReply r -> runner.positionReplied(r);
      case Message.Farewell f -> election.farewell(from, f, now);
      case Message.Letter _ -> throw new IllegalStateException("members write no letters to themselves");
    }
    return news;
  }

  /**
   * A node that was silent for half an hour is forgotten, and with it what it had reported. It does not know,
   * and would report again only when something changes there.
   *
   * @param news it introduces itself, and will report
   * @return the same
   */
  private boolean isHeard(NodeId from, boolean news, Moment now) {
    Peer peer = election.heard().peer(from);
    if (!news && peer != null && peer.report() == null && self.isElector()) {
      post.to(from, Message.ReportSeen.NONE, now);
    }
    return news;
  }

  /** What happened there. A run that has not introduced itself yet will say it again. */
  private void heard(NodeId from, Message.News news, Moment now) {
    Peer peer = election.heard().peer(from);
    if (peer != null && peer.card().incarnation().start() == news.start()) {
      long last = chronicle.told(peer, news, now);
      post.to(from, new Message.NewsSeen(news.start(), last), now);
    }
  }

  /** A follower hands on what the leader answered through it. */
  private boolean passedOn(Incarnation holder, Message message, Moment now) {
    boolean another = !holder.node().equals(self.id());
    if (another && self.isElector()) {
      post.to(holder.node(), message, now);
    }
    return another;
  }
}
