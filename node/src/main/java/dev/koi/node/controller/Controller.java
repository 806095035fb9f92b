package dev.koi.node.controller;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.elector.Decision;
import dev.koi.core.elector.Elector;
import dev.koi.core.elector.GroupScheduler;
import dev.koi.core.elector.Impasse;
import dev.koi.core.elector.LeadYielding;
import dev.koi.core.elector.Leadership;
import dev.koi.core.elector.LeaseServer.Confirmation;
import dev.koi.core.elector.LeaseServer.Output;
import dev.koi.core.elector.LeaseView;
import dev.koi.core.elector.MaintenanceTimers;
import dev.koi.core.elector.PlannedMove;
import dev.koi.core.elector.Preparation;
import dev.koi.core.elector.Remembrance;
import dev.koi.core.elector.RenewalGrace;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Message;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.time.Moment;
import dev.koi.core.upgrade.LevelPolicy;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.quorum.Agreement;
import dev.koi.node.quorum.MetadataLog;
import dev.koi.node.state.Memory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Changes this node's leadership and its copy of the agreed state. A follower takes the state from
 * the leader. A leader evaluates the groups, proposes what follows, and applies what is committed.
 * The proposals of one event go into one write of the log. Start at {@link #step}.
 */
public final class Controller {

  /** Decisions that follow from one another in one event; more means that two rules disagree. */
  private static final int MAX_ITERATIONS = 16;

  private final Self self;
  private final Diary diary;
  private final Memory memory;
  private final ClusterState state;
  private final Agreement agreement;
  private final MetadataLog store;
  private final LeaseService leases;
  private final HeartbeatExchange heartbeats;
  private final PendingNotices notices;

  /** Of {@link PlannedMove}. They are logged with their commit, and so after the demotion. */
  private final Map<GroupName, Decision> earlyGrants = new HashMap<>();

  /** A new leader does nothing else before its first round has ended, or until then at most. */
  private @Nullable Moment renewsOnlyUntil;

  private Map<GroupName, NodeName> converted = Map.of();
  private final RenewalGrace grace = new RenewalGrace();
  private Impasse impasse = Impasse.NONE;
  private final LeadYielding yielding = new LeadYielding();
  private GroupScheduler scheduler = new GroupScheduler();
  private MaintenanceTimers maintenanceTimers = new MaintenanceTimers();

  public Controller(
      Self self,
      Post post,
      Diary diary,
      Memory memory,
      ClusterState state,
      Agreement agreement,
      MetadataLog store,
      LeaseService leases,
      HeartbeatExchange heartbeats) {
    this.self = self;
    this.diary = diary;
    this.memory = memory;
    this.state = state;
    this.agreement = agreement;
    this.store = store;
    this.leases = leases;
    this.heartbeats = heartbeats;
    this.notices = new PendingNotices(post, self.heartbeat());
  }

  /**
   * Does all that follows from what was heard and from the time. Each part needs the one before:
   *
   * <ol>
   *   <li>This node's own report is entered, because it counts like that of any peer.
   *   <li>The backend says who leads, and the leadership begins or ends with that. A new leader
   *       stops here until it has answered the waiting renewals.
   *   <li>Committed changes are applied and kept releases proposed, so that decisions see both.
   *   <li>The leader decides, or a follower copies its state.
   *   <li>Deferred RENEWs are tried again, since their grant may have been agreed just now.
   *   <li>The heartbeat leaves last, and so carries all of this.
   * </ol>
   */
  public void step(Message.Report own, Moment now) {
    heartbeats.updateSelf(own, now);
    store.step(state.heard(), now);
    agreement.step(state.heard(), now);
    updateLeadership(now);
    giveGrace(now);
    applyCommitted(now);
    if (renewsOnlyUntil != null && now.isBefore(renewsOnlyUntil)) {
      return;
    }
    renewsOnlyUntil = null;
    for (Message.OfEpoch notice : notices.step(state, now)) {
      epochEnded(notice.holder().node(), notice, now);
    }
    Peer leader = state.followed();
    if (state.leads()) {
      decide(now);
    } else if (leader != null && state.hearsLeader(now)) {
      yielding.following(leader.id());
      Agreed leaders = heartbeats.stateOf(leader, now);
      if (heartbeats.isCurrentWith(leader)) {
        copy(leaders);
      }
    }
    if (leases.step(() -> leaseView(now), now)) {
      LeaseView view = leaseView(now);
      apply(leases.retry(view), view);
    }
    heartbeats.step(state.hearsLeader(now) ? leader : null, own, pulse -> sending(pulse, now), now);
  }

  /** When {@link #step} is due without an event. */
  public Moment nextWake(Moment now) {
    if (renewsOnlyUntil != null) {
      return renewsOnlyUntil;
    }
    Moment next = heartbeats.nextWake(now);
    if (heartbeats.polls()) {
      return next;
    }
    Moment retry = leases.nextRetry();
    next = retry == null ? next : next.min(retry);
    Moment deadline = state.leads() ? scheduler.nextDeadline(now) : null;
    return deadline == null ? next : next.min(deadline);
  }

  /** Proposes a change as the leader. Under Bully it is agreed at once. */
  public void propose(Change change, Moment now) {
    if (!state.leads()) {
      throw new IllegalStateException("only a leader proposes: " + change);
    }
    leases.proposed(change);
    agreement.propose(change);
    applyCommitted(now);
  }

  /**
   * The same, unless a change of its group is pending: for what is asked again until it is done.
   *
   * @return whether it was proposed
   */
  public boolean proposeUnlessPending(Change change, Moment now) {
    boolean free = !agreement.pending().blocks(change);
    if (free) {
      propose(change, now);
    }
    return free;
  }

  /** The planned moves that this node prepares as the leader. */
  public Map<GroupName, Preparation> preparations() {
    return state.leads() ? leadership().moves() : Map.of();
  }

  /** Handles a node's answer about such a move. */
  public void prepared(NodeId from, Message.PrepareReply reply) {
    if (state.leads()) {
      state.setLeadership(leadership().prepared(from, reply));
    }
  }

  /** Proposes an order to move or to drain whose masters are recalled without preparation. */
  public void proposeUnprepared(Change change, Moment now) {
    for (var entry : state.agreed().groups().entrySet()) {
      if (moves(change, entry.getKey(), entry.getValue())) {
        state.setLeadership(leadership().waived(entry.getKey(), now));
      }
    }
    propose(change, now);
  }

  private static boolean moves(Change order, GroupName name, GroupState group) {
    if (order instanceof Change.Steered move) {
      return move.group().equals(name) && move.target() != null && !group.isHeldBy(move.target());
    }
    return order instanceof Change.Drained drain && drain.on() && group.isHeldBy(drain.node());
  }

  /** Handles a batch of RENEWs. */
  public void renew(NodeId from, List<Message.Renew> batch, Moment now) {
    LeaseView view = leaseView(now);
    apply(leases.renew(view, from, batch), view);
  }

  /**
   * Answers the RENEWs that a quorum has confirmed since the last call. Returns whether a decision
   * has waited for that.
   */
  public boolean answerConfirmed(Moment now) {
    List<Confirmation> rounds = leases.completedRounds();
    if (rounds.isEmpty()) {
      return false;
    }
    LeaseView view = leaseView(now);
    apply(leases.confirmed(view, rounds), view);
    boolean first = renewsOnlyUntil != null;
    renewsOnlyUntil = null;
    return first;
  }

  /** Handles an elector's answer in a quorum round. */
  public void confirmationReceived(NodeId from, Message.ConfirmReply reply, Moment now) {
    leases.confirmationReceived(leaseView(now), from, reply, agreement.needed());
    answerConfirmed(now);
  }

  /** Learns from a report which epochs its node has given up. */
  public void reported(NodeId from, Message.Report report, Moment now) {
    leases.reported(() -> leaseView(now), from, report);
  }

  /** Handles a RELEASED or UNCONFIRMED, from the holder or from an elector that forwards it. */
  public void epochEnded(NodeId from, Message.OfEpoch notice, Moment now) {
    LeaseView view = leaseView(now);
    apply(leases.ended(view, from, notice), view);
  }

  /** Handles what a daemon sealed in advance, and its guard sent. */
  public void ticket(NodeId from, Message.InAdvance ticket, Moment now) {
    switch (ticket) {
      case Message.OfEpoch notice -> {
        notices.add(notice, state.leader(), now);
        epochEnded(from, notice, now);
      }
      case Message.Gone gone -> died(gone.holder(), now);
    }
  }

  /** Another node stops. */
  public void farewell(NodeId from, Message.Farewell farewell, Moment now) {
    agreement.farewell(from, farewell.successor(), now);
    updateLeadership(now);
    heartbeats.left(from);
  }

  /** See {@link Agreement#mayLeave}. */
  public boolean mayLeave(Moment now) {
    return agreement.mayLeave(state.agreed(), state.heard(), now);
  }

  /** This node stops. */
  public void leave(Moment now) {
    heartbeats.leave(pulse -> sending(pulse, now), now);
  }

  /** See {@link GroupScheduler#missedByLastDecision}. */
  public SortedSet<GroupName> missedByLastDecision() {
    return scheduler.missedByLastDecision();
  }

  /**
   * Like a farewell without a successor, but the node stays known, so that status shows it as not
   * heard. This frees none of its groups.
   */
  private void died(Incarnation run, Moment now) {
    if (heartbeats.died(run, now)) {
      diary.note(new NodeReason.DaemonGone(run.node()));
      agreement.gone(run.node(), state.heard(), now);
      updateLeadership(now);
      heartbeats.sendAtOnce(); // the others shall know at once whom this node hears and follows
    }
  }

  private void giveGrace(Moment now) {
    var lease = self.configuration().time().lease();
    if (state.agreed().level() >= FeatureLevel.SUSPENSION
        && self.configuration().cluster().allowsSuspension()
        && grace.step(agreement.term(), state.leads(), state.followsQuorum(now), lease, now)) {
      boolean disks = self.configuration().fencesDisks();
      Predicate<GroupName> applies =
          name -> RenewalGrace.appliesTo(name, state.agreed(), state.heard(), disks);
      state.setLeadership(leadership().withGrace(applies, now));
    }
  }

  /** Begins or ends the leadership, as the backend has it. */
  private void updateLeadership(Moment now) {
    boolean continues = state.leads() && state.term() == agreement.term();
    if (agreement.leads() && !continues) {
      leases.reset();
      agreement.committed(); // these are in the state that this leader begins with
      Agreement.Takeover begin = agreement.takeOver(state.agreed(), state.heard(), now);
      state.setTerm(agreement.term());
      state.setAgreed(begin.agreed());
      memory.heard(HighWater.of(begin.agreed()));
      earlyGrants.clear();
      scheduler = new GroupScheduler();
      maintenanceTimers = new MaintenanceTimers();
      state.setLeadership(Leadership.begin(begin.agreed(), self.began(), begin.confirmed(), now));
      LeaseView view = leaseView(now);
      List<Output> outputs = leases.elected(view);
      apply(outputs, view);
      boolean hasRound = !outputs.isEmpty() && outputs.getLast() instanceof Output.Confirm;
      renewsOnlyUntil = hasRound ? now.plus(self.heartbeat()) : null;
    } else if (!agreement.leads() && state.leads()) {
      state.setLeadership(null);
      renewsOnlyUntil = null;
      leases.reset();
    }
  }

  /** A heartbeat of this number leaves now. Its echo counts for the longest lease of any group. */
  private void sending(long pulse, Moment now) {
    if (state.leads()) {
      state.setLeadership(
          leadership().pulsed(pulse, now, scheduler.longestWait(self.electorWait())));
    }
  }

  private void applyCommitted(Moment now) {
    for (Change change : agreement.committed()) {
      if (state.leads()) {
        Agreed agreed = state.agreed().replay(change);
        state.setAgreed(agreed);
        // If this node is the holder, one write stores this and its own record of the epoch.
        if (change instanceof Change.OfGroup c) {
          memory.heard(HighWater.of(agreed.group(c.group())));
        } else if (change instanceof Change.LevelRaised) {
          memory.heard(HighWater.of(agreed));
        }
        state.setLeadership(leadership().replay(change, now));
        leases.committed(change);
        Decision early = change instanceof Change.Granted g ? earlyGrants.remove(g.group()) : null;
        if (early != null && early.changes().contains(change)) {
          early.reasons().forEach(diary::note);
        }
      }
    }
  }

  /** Follows the leader, whose copy this is; null if it sent none. */
  private void copy(@Nullable Agreed leaders) {
    Agreed before = state.agreed();
    Agreed next =
        agreement.copy(before, leaders != null && leaders.revision() > 0 ? leaders : null);
    if (next.spec().hasManyGroups() && before.spec().hasManyGroups()) {
      next.changedSince(
          before,
          name -> {
            leases.copied(name, next.group(name));
            memory.heard(HighWater.of(next.group(name)));
          });
      memory.heard(HighWater.ofLevel(next.level()));
      memory.heard(heartbeats.omittedHighWater());
    } else if (next.revision() != before.revision() || next.spec().hasManyGroups()) {
      next.groups().forEach(leases::copied);
      memory.heard(HighWater.of(next));
    }
    state.setAgreed(next);
  }

  /** Evaluates the groups until nothing more follows. */
  private void decide(Moment now) {
    for (int i = 0; i < MAX_ITERATIONS; i++) {
      Leadership current = Elector.counted(state.situation(leadership(), now));
      state.setLeadership(current);
      Situation at = state.situation(current, now);
      if (state.agreed().revision() == 0) {
        Boolean maintained = Remembrance.ofMaintenance(at);
        if (maintained == null || !proposeUnlessPending(new Change.Maintained(maintained), now)) {
          return;
        }
        continue;
      }
      Change raise = LevelPolicy.automatic(at);
      if ((raise != null && proposeUnlessPending(raise, now)) || endTimedMaintenance(at)) {
        continue;
      }
      Decision decision = scheduler.decide(at, agreement.pending());
      state.setLeadership(current.decided(decision));
      if (!decision.changes().isEmpty() && agreement.isTransferringLead()) {
        // The changes are decided again: by the next leader, or here if the transfer fails.
        decision.reasons().stream()
            .filter(ElectorReason.Waiting.class::isInstance)
            .forEach(diary::note);
        return;
      }
      decision.reasons().stream().filter(one -> !isConversion(one)).forEach(diary::note);
      if (decision.changes().isEmpty()) {
        leaveImpasse(at);
        yieldLead(at);
        return;
      }
      decision.changes().forEach(change -> propose(change, now));
    }
    throw new IllegalStateException("the elector's rules disagree about " + state.agreed());
  }

  /** Names the node whose data an upgrade is converting. */
  public void converted(Map<GroupName, NodeName> nodes) {
    converted = nodes;
  }

  /** Its grant needs consent, and yet loses nothing (SAFETY D12). */
  private boolean isConversion(ElectorReason reason) {
    return reason instanceof ElectorReason.LossAccepted loss
        && state.heard().nameOf(loss.to(), state.agreed()).equals(converted.get(loss.group()));
  }

  /** Whether it proposed to end a maintenance whose time is over. */
  private boolean endTimedMaintenance(Situation at) {
    boolean proposed = false;
    for (MaintenanceTimers.Expiry expiry : maintenanceTimers.expired(at)) {
      if (proposeUnlessPending(expiry.change(), at.now())) {
        diary.note(expiry.reason());
        proposed = true;
      }
    }
    return proposed;
  }

  private void leaveImpasse(Situation at) {
    Impasse.Step step = impasse.step(at, scheduler.withoutCandidate(), agreement::mayLead);
    impasse = step.next();
    if (step.leader() != null) {
      diary.info(
          step.leader().card().name()
              + " takes over as leader: no node can be master while this node leads");
      agreement.letLead(step.leader());
    }
  }

  private void yieldLead(Situation at) {
    Peer central = yielding.betterConnected(at, agreement.needed(), agreement::isReadyToLead);
    boolean distant = self.isDistant();
    if (central != null) {
      diary.info(
          central.card().name()
              + " takes over as leader: this node has no direct path to a majority");
      agreement.letLead(central);
    } else if (distant || self.configuration().node().yieldsLead()) {
      Peer next =
          yielding.successor(
              at, peer -> !(distant && peer.card().distant()) && agreement.isReadyToLead(peer));
      if (next != null) {
        String role = distant ? "a distant copy" : "only a witness";
        diary.info(next.card().name() + " takes over as leader: this node is " + role);
        agreement.letLead(next);
      }
    }
  }

  private LeaseView leaseView(Moment now) {
    return new LeaseView(
        self.isElector(),
        state.leader(),
        state.leads() && (leases.hasLog() || state.isQuorateLeader(now)),
        state.agreed(),
        state.heard(),
        state.situation(now),
        memory.failure() == null ? memory.highWater() : null,
        now);
  }

  /** Carries out the lease service's outputs in their order. */
  private void apply(List<Output> outputs, LeaseView view) {
    Moment now = view.now();
    for (Output output : outputs) {
      switch (output) {
        case Output.Renewed renewed ->
            state.setLeadership(leadership().renewed(renewed.group(), now));
        case Output.Answered answered ->
            state.setLeadership(
                leadership().confirmed(answered.group(), answered.contested(), now));
        case Output.Propose proposal -> {
          boolean proposed = proposeUnlessPending(proposal.change(), now);
          if (proposed && proposal.reason() != null) {
            diary.note(proposal.reason());
          }
          if (proposed && proposal.change() instanceof Change.Released release) {
            grantAfter(release, now);
          }
        }
        case Output.Send _, Output.Confirm _, Output.Freed _ -> leases.perform(output, view);
      }
    }
  }

  /** See {@link PlannedMove}. */
  private void grantAfter(Change.Released release, Moment now) {
    Decision decision =
        PlannedMove.grantAfter(release, state.situation(leadership(), now), agreement.pending());
    if (decision != null) {
      earlyGrants.put(release.group(), decision);
      decision.changes().forEach(change -> propose(change, now));
    }
  }

  private Leadership leadership() {
    return Objects.requireNonNull(state.leadership(), "this node does not lead");
  }
}
