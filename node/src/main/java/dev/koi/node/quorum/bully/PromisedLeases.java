package dev.koi.node.quorum.bully;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Pledge;
import dev.koi.core.elector.Leadership;
import dev.koi.core.elector.Rounds;
import dev.koi.core.elector.Strays;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.Arming;
import dev.koi.core.lease.PromiseBook;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message.ConfirmAsk;
import dev.koi.core.message.Message.ConfirmReply;
import dev.koi.core.message.Message.Released;
import dev.koi.core.message.Message.Renew;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.Message.Revoked;
import dev.koi.core.message.Message.Unconfirmed;
import dev.koi.core.message.Promise;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Gear;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.controller.ElectionSide;
import dev.koi.node.controller.Leases;
import dev.koi.node.controller.Relay;
import dev.koi.node.controller.Witness;
import dev.koi.node.events.Diary;
import dev.koi.node.state.Memory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Leases that electors promise: a RENEW is answered after enough of them confirmed its holder in a round
 * that was sent after it arrived (SAFETY B1). The leader asks itself by the same message as everyone else.
 */
public final class PromisedLeases implements Leases {

  private final Self self;
  private final Post post;
  private final Memory memory;
  private final Diary diary;
  private final Relay relay;
  private final Witness witness;
  private PromiseBook book;
  private Rounds rounds;

  /** The latest release of each group, to be told with each ask: an elector may have missed it. */
  private final Map<GroupName, Released> freed = new HashMap<>();

  /** Of each group the highest epoch that each node gave up, as far as this one has heard. */
  private final Map<GroupName, Map<NodeId, Epoch>> over = new HashMap<>();

  /** What a leader asked of each group before it was on the disk that it was promised. */
  private final Map<GroupName, Asked> early = new HashMap<>();

  /** Nodes whose latest report names dead epochs that are not believed yet (SAFETY E6b). */
  private final SortedSet<NodeId> unverified = new TreeSet<>();

  private Moment reminded;

  private record Asked(NodeId from, ConfirmAsk ask, Moment came) {}

  public PromisedLeases(Self self, Gear gear, Memory memory, PromiseBook book) {
    this.self = self;
    this.post = gear.post();
    this.memory = memory;
    this.diary = gear.diary();
    this.relay = new Relay(self, post);
    this.witness = new Witness(gear);
    this.book = book;
    this.reminded = self.began();
    this.rounds = Rounds.none(self.incarnation().start() & 0x3fff_ffff_0000_0000L);
  }

  @Override
  public List<Promise> promises(Moment now) {
    return book.promises(now);
  }

  @Override
  public Duration mute(Moment now) {
    Duration left = book.muteAt(now);
    return left.isNegative() ? Duration.ZERO : left;
  }

  @Override
  public @Nullable Moment nextRetry() {
    return rounds.nextRetry();
  }

  /** What is decided here is agreed at once, and its round dropped with it. */
  @Override
  public void close(GroupName group, Epoch epoch) {}

  @Override
  public void drop(GroupName group) {
    rounds = rounds.dropped(group);
  }

  @Override
  public void dropAll() {
    rounds = rounds.dropped();
  }

  @Override
  public void renew(ElectionSide election, NodeId from, Renew renew, Moment now) {
    Leadership term = election.leadership();
    if (term == null) {
      relay.passOn(election, from, renew.holder(), renew, now);
      return;
    }
    GroupState state = election.agreed().group(renew.group());
    if (state.fencing()) {
      return; // E7
    }
    Holder holder = state.holder();
    if (holder != null
        && holder.incarnation().equals(renew.holder())
        && state.epoch().equals(renew.epoch())) {
      election.note(term.renewed(renew.group(), now));
      boolean maintenance = election.agreed().maintenance();
      long before = rounds.last();
      rounds = rounds.begin(renew, from, holder.timing(), maintenance, now);
      if (rounds.last() != before) {
        ask(election, rounds.open().get(renew.group()), now);
      }
    } else if (!renew.epoch().isAfter(state.epoch()) && election.isQuorateLeader(now)) {
      post.to(
          from, new Revoked(renew.group(), renew.epoch(), renew.holder(), state.epoch()), now);
    }
    // A newer epoch than is agreed: its runner's report will have it adopted.
  }

  @Override
  public void step(ElectionSide election, Moment now) {
    if (self.isElector()) {
      foresee(election.agreed(), now);
      answerEarly(now);
      verifyAgain(election, now);
    }
    if (election.leadership() != null) {
      repeat(election, now);
    }
  }

  /**
   * Who was just granted an epoch writes that down, and then asks for it. Meanwhile this elector writes down
   * that it will promise it, if it would: a failover waits for one write, not for two.
   */
  private void foresee(Agreed agreed, Moment now) {
    agreed
        .groups()
        .forEach(
            (group, state) -> {
              Holder holder = state.holder();
              if (holder != null && state.epoch().isAfter(memory.pledged(group))) {
                foresee(group, state.epoch(), holder, now);
              }
            });
  }

  private void foresee(GroupName group, Epoch epoch, Holder holder, Moment now) {
    ConfirmAsk ask =
        new ConfirmAsk(
            0, group, epoch, holder.incarnation(), holder.timing(), Epoch.NONE, null, Arming.ARMED);
    if (book.ask(ask, now) instanceof PromiseBook.Verdict.Confirmed yes) {
      remembers(yes.book(), ask);
    }
  }

  private boolean remembers(PromiseBook next, ConfirmAsk ask) {
    Pledge pledge = next.pledge(ask.group());
    return pledge != null && memory.remembers(ask, pledge);
  }

  /** Soon, or not at all: a late yes would bind this elector to what may be over. */
  private void answerEarly(Moment now) {
    for (Asked each : List.copyOf(early.values())) {
      early.remove(each.ask().group());
      if (now.since(each.came()).compareTo(self.heartbeat()) < 0) {
        answer(each, now);
      }
    }
  }

  private void repeat(ElectionSide election, Moment now) {
    for (Rounds.Round round : rounds.due(now)) {
      rounds = rounds.askedAgain(round.renew().group(), now);
      ask(election, round, now);
    }
    if (now.since(reminded).compareTo(self.heartbeat()) >= 0) {
      remind(election, now);
    }
  }

  /**
   * What maintenance has pinned ends by no time (M3). So an elector that was off when its holder gave it up
   * would stand by it for ever, and refuse everybody else: it is told. Who gave up an epoch has given up all
   * before it (R1).
   */
  private void remind(ElectionSide election, Moment now) {
    for (Peer peer : election.heard().freshElectors(now, self.patience())) {
      for (Promise promise : peer.heartbeat().promises()) {
        Incarnation holder = promise.holder();
        Epoch dead = over.getOrDefault(promise.group(), Map.of()).getOrDefault(holder.node(), Epoch.NONE);
        if (promise.pinned() && !promise.released() && !promise.epoch().isAfter(dead)) {
          post.to(peer.id(), new Released(promise.group(), promise.epoch(), holder), now);
          reminded = now;
        }
      }
    }
  }

  @Override
  public void asked(NodeId from, ConfirmAsk ask, Moment now) {
    if (self.isElector()) {
      answer(new Asked(from, ask, now), now);
    }
  }

  /** Only its own book decides. */
  private void answer(Asked asked, Moment now) {
    NodeId from = asked.from();
    ConfirmAsk ask = asked.ask();
    if (ask.freedFrom() != null) {
      book = book.released(new Released(ask.group(), ask.freed(), ask.freedFrom()));
    }
    if (book.muteAt(now).isPositive()) {
      post.to(from, reply(ask, false, null), now);
      return;
    }
    switch (book.ask(ask, now)) {
      case PromiseBook.Verdict.Confirmed yes -> {
        // What is refused is not written down: it would be a floor to the holder in office.
        if (!remembers(yes.book(), ask)) {
          early.put(ask.group(), asked); // it is being written down
          return;
        }
        book = yes.book();
        post.to(from, reply(ask, true, null), now);
      }
      case PromiseBook.Verdict.Refused no -> post.to(from, reply(ask, false, no.standing()), now);
      case PromiseBook.Verdict.Mute _ -> {}
    }
  }

  private ConfirmReply reply(ConfirmAsk ask, boolean yes, @Nullable Promise standing) {
    Pledge pledge = book.pledge(ask.group());
    boolean pinned = yes && pledge != null && pledge.arming().pinned();
    return new ConfirmReply(ask.round(), ask.group(), ask.epoch(), yes, pinned, standing);
  }

  @Override
  public void replied(ElectionSide election, NodeId from, ConfirmReply reply, Moment now) {
    Leadership term = election.leadership();
    if (term == null || !reply.confirmed()) {
      return;
    }
    Rounds.Round before = rounds.open().get(reply.group());
    rounds = rounds.confirmed(reply.group(), reply.round(), from, reply.pinned());
    Rounds.Round after = rounds.open().get(reply.group());
    if (before != null && after != null && !before.hold().equals(after.hold())) {
      ask(election, after, now); // the others are to pin it too
    }
    Rounds.Round round = rounds.complete(reply.group(), election.agreement().needed());
    if (round != null) {
      rounds = rounds.close(reply.group(), now);
      boolean contested = Strays.contest(election.situation(term, now), round.renew());
      election.note(term.confirmed(reply.group(), contested, now));
      round.ways().forEach(way -> post.to(way, round.lease(contested), now));
    }
  }

  @Override
  public void released(ElectionSide election, NodeId from, Released word, Moment now) {
    if (!Witness.isBelieved(election, word, now)) {
      return;
    }
    freed(word.group(), word.epoch(), word.holder()); // a follower too: it may lead when another asks
    if (election.leadership() == null) {
      relay.passOn(election, from, word.holder(), word, now);
      return;
    }
    if (election.agreed().group(word.group()).isHeldBy(word.epoch(), word.holder())) {
      Change.Released release = witness.release(election, word);
      election.commit(release, now);
      witness.note(release);
    }
  }

  @Override
  public void freed(GroupName group, Epoch epoch, Incarnation holder) {
    Released word = new Released(group, epoch, holder);
    book = book.released(word);
    freed.merge(group, word, (a, b) -> b.epoch().isAfter(a.epoch()) ? b : a);
    note(group, holder.node(), epoch);
  }

  private void note(GroupName group, NodeId node, Epoch dead) {
    over.computeIfAbsent(group, _ -> new HashMap<>()).merge(node, dead, Epoch::max);
  }

  /**
   * This elector's own promise binds it from now on, whoever leads. It need not be on the disk before anyone
   * is answered: nobody is, and the guard says it again.
   */
  @Override
  public void unconfirmed(ElectionSide election, NodeId from, Unconfirmed word, Moment now) {
    book = book.unconfirmed(word);
    Pledge pledge = book.pledge(word.group());
    if (pledge != null) {
      memory.pledge(word.group(), pledge);
    }
    if (election.leadership() == null) {
      relay.passOn(election, from, word.holder(), word, now);
      return;
    }
    GroupState state = election.agreed().group(word.group());
    if (state.isHeldBy(word.epoch(), word.holder()) && !state.unconfirmed()) {
      election.commit(new Change.Unconfirmed(word.group(), word.epoch(), word.holder()), now);
      diary.note(
          new ElectorReason.Unconfirmed(word.group(), word.epoch(), word.holder().node()));
    }
  }

  @Override
  public void reported(ElectionSide election, NodeId from, Report report, Moment now) {
    unverified.remove(from);
    for (GroupReport group : report.groups()) {
      if (Witness.knows(election, from, group.group(), now)) {
        book = book.dead(group.group(), from, group.dead());
        note(group.group(), from, group.dead());
      } else {
        unverified.add(from);
      }
    }
  }

  /** A report is not repeated, and time alone can make it count. */
  private void verifyAgain(ElectionSide election, Moment now) {
    for (NodeId node : List.copyOf(unverified)) {
      Peer peer = election.heard().peer(node);
      Report report = peer == null ? null : peer.report();
      if (report == null) {
        unverified.remove(node);
      } else {
        reported(election, node, report, now);
      }
    }
  }

  private void ask(ElectionSide election, Rounds.@Nullable Round round, Moment now) {
    if (round == null) {
      return;
    }
    Renew renew = round.renew();
    Released word = freed.get(renew.group());
    ConfirmAsk ask =
        new ConfirmAsk(
            round.number(),
            renew.group(),
            renew.epoch(),
            renew.holder(),
            round.timing(),
            word == null ? Epoch.NONE : word.epoch(),
            word == null ? null : word.holder(),
            round.hold());
    for (Peer peer : election.heard().fresh(now, self.patience())) {
      if (peer.card().elector() && !round.confirmed().contains(peer.id())) {
        post.to(peer.id(), ask, now);
      }
    }
  }
}
