package dev.koi.node.daemon;

import dev.koi.config.join.JoinExchange;
import dev.koi.core.agreed.Agreed;
import dev.koi.core.delay.Delay;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Message;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.admin.Owed;
import dev.koi.node.base.Component;
import dev.koi.node.base.Settings;
import dev.koi.node.links.Inbound;
import dev.koi.node.port.Doze;
import dev.koi.node.port.Event;
import dev.koi.node.port.Examiner;
import dev.koi.node.port.Guards;
import dev.koi.node.port.Handler;
import dev.koi.node.port.Handovers;
import dev.koi.node.port.Ports;
import dev.koi.wire.api.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The event loop of a node. For each event it calls the {@link Dispatcher}, makes the decisions
 * that are due, and then sends and saves. One thread calls it, and it never waits.
 */
public final class Daemon implements Handler {

  /** Of {@link #decide} in one event. The rest waits for the next, at most a heartbeat away. */
  private static final int MAX_ITERATIONS = 8;

  private final DaemonAssembly node;
  private final Dispatcher dispatcher;
  private boolean recordsProblems;

  /** Another event was waiting at the end of the last one, so the store's flush was left to it. */
  private boolean flushPending;

  /** A decision is due, and was left to the event that is waiting. */
  private boolean decisionDeferred;

  /** The result of {@link #nextWake()}, until the next event. */
  private @Nullable Moment wake;

  /** When the controller or the runner is due; null after an event that may have changed that. */
  private @Nullable Moment leaseWake;

  /**
   * Begins with what an earlier run left on disk.
   *
   * @param examiner null: the daemon does not answer {@code koi doctor}
   * @throws IOException if the state cannot be read, or is damaged
   */
  public Daemon(Settings settings, Ports ports, @Nullable Examiner examiner) throws IOException {
    this.node = new DaemonAssembly(settings, ports, examiner);
    this.dispatcher = new Dispatcher(node);
  }

  /**
   * Makes events of the problems in status. No decision depends on them, so the simulation saves
   * that work.
   */
  public void recordProblems() {
    recordsProblems = true;
  }

  /** Takes up its state. It sends nothing before that is on disk. */
  public void start() {
    node.memory.markClean(false);
    node.memory.flush(now());
    node.runner.start();
    Handovers.Predecessor predecessor = node.ports.handovers().predecessor();
    if (predecessor != null) {
      Moment now = now();
      node.startup.resume();
      inheritPeerAnswer(predecessor.state().peerAnswered());
      node.runner.resume(predecessor, now);
      node.onlooker.resume(ownReport(now), now);
      leaseWake = now;
    }
  }

  @Override
  public void handle(Event posted, BooleanSupplier more) {
    Event event =
        node.post.isMuted() && posted instanceof Event.Arrived ? new Event.Tick() : posted;
    Moment now = now();
    node.watchmen.invalidate();
    node.runner.noteGap(now); // before anything is concluded from the event (SAFETY R4)
    node.delays.woke(now);
    node.startup.completeIfOverdue(now);
    Inbound inbound = null;
    if (event instanceof Event.Arrived a && !JoinExchange.isRequest(a.datagram())) {
      inbound = node.links.receive(a.from(), a.datagram(), now);
    }
    if (inbound != null && inbound.isNothing() && !flushPending) {
      return; // a flood of invalid datagrams costs no more than recognising them
    }
    wake = null;
    boolean check = event instanceof Event.Ended end && node.runner.isPeriodicCheck(end.launch());
    if (inbound == null && !(event instanceof Event.Tick) && !check) {
      node.heartbeats.stayAwake(now);
    }
    boolean due =
        inbound == null ? dispatcher.event(event, now) : dispatcher.datagram(inbound, now);
    // Asked only now, because a client that was just answered may have sent its next request.
    // Requests that wait together share one proposal, one write to each disk and one message to
    // each member.
    flushPending = more.getAsBoolean();
    due |= flushPending ? dispatcher.ownMessages(now) : flush(now);
    node.neighbourhood.step(now);
    node.post.send(node.links.tick(now));
    // When hundreds of scripts end or runners report at once, one decision serves all of them.
    due |= decisionDeferred;
    decisionDeferred = due && flushPending && dispatcher.mayDeferDecision(event, inbound);
    if (due && !decisionDeferred && hasBegun() && !node.departure.hasEnded()) {
      if (!node.departure.hasLeft()) {
        decide(now);
        flush(now);
      }
      depart(now);
    }
    node.post.release(now);
    if (due || dispatcher.takeHeardOthers() || !Dispatcher.mayConcernOnlyTheStore(event)) {
      leaseWake = null;
    }
    node.memory.flush(now);
    node.connections.step(now);
    if (hasBegun() && !decisionDeferred) {
      handOver(now);
    }
  }

  /**
   * Steps the controller and the runner, and again while one changes the other's input. A release,
   * the next grant and its first RENEW on one node therefore take one event, and not three
   * heartbeats.
   *
   * <p>In the loop, each call gives the next its input: the store commits, groups are declared, the
   * controller sees this node's report and grants, fence agents follow the grants, and the runner
   * acts on the resulting state. The calls after the loop publish the result, so that no report
   * shows an intermediate state, and orders are answered from the final one.
   */
  private void decide(Moment now) {
    long changes;
    boolean hadOwnMessages;
    int iterations = 0;
    node.pair.step(now);
    if (node.gateway != null) {
      node.gateway.step(now);
      node.ports.files().setPeerLostInMaintenance(node.gateway.isPeerLostInMaintenance(now));
    }
    do {
      changes = changeCount();
      hadOwnMessages = node.post.hasMailForSelf();
      flush(now);
      node.declarations.step(now);
      node.declarer.step(now);
      node.configuration.step(now);
      stepController(now);
      node.prepareRequests.step(now);
      node.prepareAgent.step(now);
      node.departure.stopServicesIfPrepared(now);
      node.components.beforeRunner(now);
      stepRunner(now);
    } while ((changeCount() != changes || node.post.hasMailForSelf() != hadOwnMessages)
        && ++iterations < MAX_ITERATIONS);
    boolean ending = node.departure.hasBegun() || node.handover.isUnderWay();
    node.fenceDevices.step(ending || node.pair.expectsFence(now), now);
    recordDelays(ending, now);
    node.connectivity.step(now);
    publish(now);
    node.watchmen.step();
    node.router.noteTime(now);
    node.components.step(now);
    node.router.step(now);
    node.pairLead.followMasters(() -> node.components.any(Component::needsLeadership), now);
    node.prepareAgent.resumeClients(now);
    node.joins.step(now);
    node.reloading.step(now);
  }

  private void stepController(Moment now) {
    Message.Report own = ownReport(now);
    node.controller.reported(node.self.id(), own, now);
    node.heartbeats.suspendPolling(
        node.handover.isUnderWay() || node.components.any(Component::needsCurrentState));
    node.controller.step(own, now);
    node.fences.step(now);
  }

  private void stepRunner(Moment now) {
    if (node.heartbeats.hasCurrentState(now) && !node.post.isMuted()) {
      node.runner.told(node.state.agreed(), node.state.followsQuorum(now), now);
    } else {
      node.runner.leaderLost();
    }
    node.runner.step(
        now, node.state.leader(), node.state.heard(), node.heartbeats.renewsEarly(now));
    ownReport(now); // numbers a changed report, which repeats the loop
  }

  private void recordDelays(boolean ending, Moment now) {
    node.delays.follows(node.state.followsQuorum(now) ? node.state.leader() : null, now);
    if (node.delays.isDue(ending, now)) {
      node.delays.measured(Delay.Kind.FLUSH, node.ports.disk().takeLongestFlush());
      Guards.Watch guards = node.self.isRunner() ? node.watchmen.watch(now) : null;
      if (guards != null) {
        node.delays.measured(Delay.Kind.GUARDS, guards.late());
      }
      node.delays.step(ending, now);
    }
  }

  /** Sends this node's report and events to the electors. */
  private void publish(Moment now) {
    node.health.step(now);
    if (recordsProblems) {
      node.problemEvents.step(now);
    }
    node.reporting.send(electors(now), node.self.heartbeat(), now);
    node.onlooker.step(ownReport(now), node.delays.recentPause(now), now);
    List<Peer> electors = electors(now);
    node.telling.step(electors, now);
    if (node.reporting.isPending(electors)
        || node.telling.isPending(electors)
        || node.departure.hasBegun()) {
      node.heartbeats.stayAwake(now);
    }
    node.history.step(electors, now);
  }

  /**
   * The store takes up what was asked of it, and this node's messages to itself are delivered.
   *
   * @return whether a decision is due
   */
  private boolean flush(Moment now) {
    boolean due = hasBegun() && !node.departure.hasEnded() && node.store.flush(now);
    due |= dispatcher.ownMessages(now);
    return due;
  }

  private void depart(Moment now) {
    node.departure.step(node.router, now);
    if (node.departure.hasEnded() && node.runner.isUnguarded()) {
      node.watchmen.dismiss();
    }
  }

  private void handOver(Moment now) {
    node.handover.advance(now);
    Guards guards = node.ports.guards();
    if (node.handover.hasCommitted() && guards != null) {
      guards.awaitSuccessor();
      node.router.leave();
    }
  }

  @Override
  public Moment nextWake() {
    Moment known = wake;
    if (known == null) {
      Moment now = now();
      known = nextWake(now);
      node.delays.sleeps(known, now);
      wake = known;
    }
    return known;
  }

  private Moment nextWake(Moment now) {
    if (!hasBegun() || node.departure.hasLeft()) {
      return now.plus(Duration.ofSeconds(1)); // it waits only for its disk
    }
    Moment next =
        leaseWake == null ? node.runner.nextWake(node.controller.nextWake(now)) : leaseWake;
    leaseWake = next;
    Moment due = node.store.nextWake();
    next = due == null ? next : next.min(due);
    next = node.links.nextWake(now).min(next);
    next = node.gateway == null ? next : node.gateway.nextWake(next);
    next = node.components.nextWake(now, node.connections.nextWake(next));
    return node.router.nextWake(now, node.reloading.nextWake(node.declarer.nextWake(next)));
  }

  @Override
  public Doze doze() {
    return node.store.doze();
  }

  @Override
  public boolean hasEnded() {
    return node.departure.hasEnded() || hasFailed() || node.handover.hasCommitted();
  }

  /** Whether its state is on disk, so that it has begun to send. */
  public boolean hasBegun() {
    return node.startup.isComplete();
  }

  /** Whether a reload of the configuration is under way. */
  public boolean isReloading() {
    return node.reloading.isBusy();
  }

  /** Whether it ended because it could not begin. */
  public boolean hasFailed() {
    return node.startup.hasFailed();
  }

  /** What shall begin in its place now that it has ended; null: nothing. */
  public @Nullable Restart restart() {
    return node.reloading.restart();
  }

  /** Whether the other node of a pair has answered since this node started (SAFETY P6). */
  public boolean hasPeerAnswer() {
    return node.pair.monitor().isAnswered();
  }

  /** Before it starts: {@link #hasPeerAnswer} of the daemon that it replaces without a gap. */
  public void inheritPeerAnswer(boolean answered) {
    if (answered) {
      node.pair.monitor().inheritAnswer();
    }
  }

  /** Before it starts: the answer for those who asked the daemon that it replaces. */
  public void owes(List<Owed> owed, Response answer) {
    owed.forEach(o -> node.router.owes(o, answer));
  }

  /**
   * The groups that its last decision as a leader wrongly skipped; a full scan, for the simulation.
   */
  public SortedSet<GroupName> missedByLastDecision() {
    return node.controller.missedByLastDecision();
  }

  /** What it believes now. */
  public Inspection inspect() {
    return Inspection.of(node.self, node.state, node.runner, now());
  }

  /** The same object until it changes. */
  public Agreed agreed() {
    return node.state.agreed();
  }

  /** Whether no script of the group may run on this node. */
  public boolean isInMaintenance(GroupName group) {
    return agreed().maintenance(group, node.self.id());
  }

  /** Grows with each change of the agreed state and of this node's report. */
  private long changeCount() {
    return node.state.agreed().revision() + node.reporting.sequence();
  }

  private Message.Report ownReport(Moment now) {
    return node.reporting.current(node.runner, now);
  }

  private List<Peer> electors(Moment now) {
    return node.state.heard().freshElectors(now, node.self.patience());
  }

  private Moment now() {
    return node.ports.clock().now();
  }
}
