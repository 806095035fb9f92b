package dev.koi.node.controller;

import dev.koi.core.elector.Leadership;
import dev.koi.core.elector.LeaseServer;
import dev.koi.core.elector.LeaseServer.Confirmation;
import dev.koi.core.elector.LeaseServer.Output;
import dev.koi.core.elector.LeaseView;
import dev.koi.core.message.Message.ConfirmAsk;
import dev.koi.core.message.Message.ConfirmReply;
import dev.koi.core.message.Message.OfEpoch;
import dev.koi.core.message.Message.Released;
import dev.koi.core.message.Message.Renew;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.Message.Unconfirmed;
import dev.koi.core.message.Promise;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.quorum.Confirmer;
import dev.koi.node.state.Memory;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Connects the {@link LeaseServer} to the network, the backend and the controller. It decides nothing. */
public final class Leases {

  private final Self self;
  private final Post post;
  private final Diary diary;
  private final Memory memory;
  private final Confirmer confirmer;
  private final LeaseServer server;

  public Leases(Self self, Post post, Diary diary, Memory memory, Confirmer confirmer) {
    this.self = self;
    this.post = post;
    this.diary = diary;
    this.memory = memory;
    this.confirmer = confirmer;
    this.server = new LeaseServer(confirmer.mode());
  }

  /** A holder, or one who claims to be, asks to keep its leases. */
  public void renew(ElectionSide election, NodeId from, List<Renew> batch, Moment now) {
    LeaseView view = view(election, now);
    apply(server.renew(view, from, batch), election, view);
  }

  /** Answers the RENEWs that a quorum has confirmed since the last call. */
  public void answerConfirmed(ElectionSide election, Moment now) {
    List<Confirmation> completed = confirmer.completed();
    if (!completed.isEmpty()) {
      LeaseView view = view(election, now);
      apply(server.confirmed(view, completed), election, view);
    }
  }

  /** What became of an epoch, as its holder's daemon or guard says, or whom it reached. */
  public void became(ElectionSide election, NodeId from, OfEpoch word, Moment now) {
    LeaseView view = view(election, now);
    switch (word) {
      case Released released -> apply(server.released(view, from, released), election, view);
      case Unconfirmed unconfirmed -> {
        confirmer.unconfirmed(unconfirmed);
        apply(server.unconfirmed(view, from, unconfirmed), election, view);
      }
    }
  }

  /** A node tells how its services are, and with it which epochs it gave up for good. */
  public void reported(ElectionSide election, NodeId from, Report report, Moment now) {
    confirmer.reported(from, report, () -> view(election, now));
  }

  /** A leader asks this elector to confirm a holder. */
  public void asked(NodeId from, ConfirmAsk ask, Moment now) {
    confirmer.asked(from, ask, now);
  }

  /** An elector answered. */
  public void replied(ElectionSide election, NodeId from, ConfirmReply reply, Moment now) {
    confirmer.replied(from, reply, election.agreement().needed(), view(election, now));
    answerConfirmed(election, now);
  }

  /** What follows from time, from what is agreed and from what is on the disk: also asks again. */
  public void step(ElectionSide election, Moment now) {
    confirmer.step(() -> view(election, now), now);
    if (server.hasDeferred()) {
      LeaseView view = view(election, now);
      apply(server.retry(view), election, view);
    }
  }

  /** When to do that; null: nobody is asked. */
  public @Nullable Moment nextRetry() {
    return confirmer.nextRetry();
  }

  /** See {@link LeaseServer#close}. */
  public void close(GroupName group, Epoch epoch) {
    server.close(group, epoch);
  }

  /**
   * It is agreed that an epoch's holder is down (SAFETY E6). It may never speak again, so an elector takes
   * the leader's word for its release.
   */
  public void freed(GroupName group, Epoch epoch, Incarnation holder) {
    confirmer.freed(group, epoch, holder);
  }

  /** What it knew of the group's holder means nothing any more. */
  public void drop(GroupName group) {
    server.drop(group);
    confirmer.drop(group);
  }

  /** Nobody may be answered any more: the leadership is over. */
  public void dropAll() {
    server.reset();
    confirmer.dropAll();
  }

  /** What this elector has promised by itself. */
  public List<Promise> promises(Moment now) {
    return confirmer.promises(now);
  }

  /** How long it will still promise nothing. */
  public Duration mute(Moment now) {
    return confirmer.mute(now);
  }

  private LeaseView view(ElectionSide election, Moment now) {
    Leadership term = election.leadership();
    boolean hasLog = confirmer.mode() == LeaseServer.Mode.LOG;
    return new LeaseView(
        self.isElector(),
        election.leader(),
        term != null && (hasLog || election.isQuorateLeader(now)),
        election.agreed(),
        election.heard(),
        term == null ? null : election.situation(term, now),
        memory.failure() == null ? memory.highWater() : null,
        now);
  }

  private void apply(List<Output> outputs, ElectionSide election, LeaseView view) {
    Moment now = view.now();
    for (Output output : outputs) {
      switch (output) {
        case Output.Send send -> post.to(send.to(), send.message(), now);
        case Output.Renewed renewed -> election.note(term(election).renewed(renewed.group(), now));
        case Output.Confirm confirm -> confirmer.confirm(confirm.renewals(), view);
        case Output.Answered answered ->
            election.note(term(election).confirmed(answered.group(), answered.contested(), now));
        case Output.Propose propose -> {
          if (election.commitOnce(propose.change(), now) && propose.reason() != null) {
            diary.note(propose.reason());
          }
        }
        case Output.Freed(Released word) -> confirmer.freed(word.group(), word.epoch(), word.holder());
      }
    }
  }

  private static Leadership term(ElectionSide election) {
    return Objects.requireNonNull(election.leadership(), "only a leader answers renewals");
  }
}
