package dev.koi.node.controller;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.Freed;
import dev.koi.core.agreed.GroupState;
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
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.quorum.Confirmer;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects the {@link LeaseServer} to the network and to the backend's quorum rounds. It reads the
 * cluster only through a {@link LeaseView}, and returns outputs for the {@link Controller}. A view
 * takes time to build, so those that are rarely needed are passed as suppliers.
 */
public final class LeaseService {

  private final Post post;
  private final Confirmer confirmer;
  private final LeaseServer server;

  public LeaseService(Post post, Confirmer confirmer) {
    this.post = post;
    this.confirmer = confirmer;
    this.server = new LeaseServer(confirmer.mode());
  }

  /** Whether a replicated log confirms renewals, and not the electors' promises. */
  boolean hasLog() {
    return confirmer.mode() == LeaseServer.Mode.LOG;
  }

  /** A holder, or a node that claims to be one, asks to keep its leases. */
  List<Output> renew(LeaseView view, NodeId from, List<Renew> batch) {
    return server.renew(view, from, batch);
  }

  /** See {@link LeaseServer#elected}. */
  List<Output> elected(LeaseView view) {
    return server.elected(view);
  }

  /** The quorum rounds that have ended since the last call. */
  List<Confirmation> completedRounds() {
    return confirmer.completed();
  }

  /** Answers the RENEWs of these rounds. */
  List<Output> confirmed(LeaseView view, List<Confirmation> rounds) {
    return server.confirmed(view, rounds);
  }

  /** A holder has released an epoch, or could not confirm its demotion. */
  List<Output> ended(LeaseView view, NodeId from, OfEpoch notice) {
    return switch (notice) {
      case Released released -> server.released(view, from, released);
      case Unconfirmed unconfirmed -> {
        confirmer.unconfirmed(unconfirmed);
        yield server.unconfirmed(view, from, unconfirmed);
      }
    };
  }

  /** A report also says which epochs its node has given up for good. */
  void reported(Supplier<LeaseView> view, NodeId from, Report report) {
    confirmer.reported(from, report, view);
  }

  /** A leader asks this elector to confirm a holder. */
  public void confirmationRequested(NodeId from, ConfirmAsk request, Moment now) {
    confirmer.asked(from, request, now);
  }

  void confirmationReceived(LeaseView view, NodeId from, ConfirmReply reply, int quorumSize) {
    confirmer.replied(from, reply, quorumSize, view);
  }

  /** Repeats the requests of open rounds. Returns whether RENEWs wait for {@link #retry}. */
  boolean step(Supplier<LeaseView> view, Moment now) {
    confirmer.step(view, now);
    return server.hasDeferred();
  }

  List<Output> retry(LeaseView view) {
    return server.retry(view);
  }

  /** When {@link #step} is due; null if no round is open. */
  @Nullable Moment nextRetry() {
    return confirmer.nextRetry();
  }

  /** Carries out an output that changes nothing in the controller. */
  void perform(Output output, LeaseView view) {
    switch (output) {
      case Output.Send send -> post.to(send.to(), send.message(), view.now());
      case Output.Confirm confirm -> confirmer.confirm(confirm.renewals(), view);
      case Output.Freed(Released notice) ->
          confirmer.freed(notice.group(), notice.epoch(), notice.holder());
      case Output.Renewed _, Output.Answered _, Output.Propose _ ->
          throw new IllegalArgumentException("this output is for the controller: " + output);
    }
  }

  /** An epoch is no longer answered from the moment that its end is proposed (SAFETY E4, E7). */
  void proposed(Change change) {
    switch (change) {
      case Change.Lapsed c -> server.close(c.group(), c.epoch());
      case Change.Fencing c -> server.close(c.group(), c.epoch());
      case Change.OfGroup _,
          Change.Maintained _,
          Change.Spared _,
          Change.Wished _,
          Change.OfSpec _ -> {}
    }
  }

  /** Once a group's holder has changed, the rounds of the former one mean nothing. */
  void committed(Change change) {
    switch (change) {
      case Change.Granted c -> drop(c.group());
      case Change.Adopted c -> drop(c.group());
      case Change.Released c -> {
        drop(c.group());
        confirmer.freed(c.group(), c.epoch(), c.incarnation());
      }
      case Change.Lapsed c -> drop(c.group());
      case Change.Fencing c -> drop(c.group());
      case Change.Unconfirmed _, Change.Recalled _, Change.Steered _, Change.Armed _ -> {}
      case Change.LostOwnersCleared _, Change.ReplicasChanged _ -> {}
      case Change.Maintained _, Change.Spared _, Change.Wished _, Change.OfSpec _ -> {}
    }
  }

  /**
   * A follower has copied a group's state. A holder that is agreed to be down may never speak
   * again, so an elector takes the leader's state as evidence of the release (SAFETY E6).
   */
  void copied(GroupName group, GroupState state) {
    for (Freed freed : state.freed()) {
      confirmer.freed(group, freed.epoch(), freed.holder());
    }
  }

  /** A leadership begins or ends: no earlier RENEW may be answered. */
  void reset() {
    server.reset();
    confirmer.dropAll();
  }

  private void drop(GroupName group) {
    server.drop(group);
    confirmer.drop(group);
  }
}
