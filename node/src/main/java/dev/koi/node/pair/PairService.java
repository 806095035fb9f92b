package dev.koi.node.pair;

import dev.koi.config.Configuration;
import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Proof;
import dev.koi.core.collect.Bytes;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Message;
import dev.koi.core.message.Seat;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.pair.PairAction;
import dev.koi.core.pair.PairFacts;
import dev.koi.core.pair.PairGroups;
import dev.koi.core.pair.PairMonitor;
import dev.koi.core.pair.ServingAbility;
import dev.koi.core.problem.Finding;
import dev.koi.core.raft.Envelope;
import dev.koi.core.raft.Members;
import dev.koi.core.raft.PairView;
import dev.koi.core.raft.RaftMessage;
import dev.koi.core.raft.Stored;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.recovery.Recovery;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.consensus.RecoveredState;
import dev.koi.node.controller.ClusterState;
import dev.koi.node.controller.FenceAgents;
import dev.koi.node.controller.FenceOutput;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Event;
import dev.koi.node.port.Ledger;
import dev.koi.node.port.Ports;
import dev.koi.node.quorum.Backend;
import dev.koi.node.quorum.raft.Member;
import dev.koi.node.quorum.raft.StoreSide;
import dev.koi.node.runner.GroupSupervisor;
import dev.koi.wire.raft.EnvelopeCodec;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Gives {@link PairMonitor} its facts, and carries out its actions. It does nothing outside a pair.
 */
public final class PairService {
  /** It runs out by itself, because a handover may be given up. */
  private static final Duration DECLINES_LEAD = Duration.ofSeconds(5);

  private final Self self;
  private final Ports ports;
  private final Post post;
  private final Diary diary;
  private final ClusterState state;
  private final FenceAgents fences;
  private final GroupSupervisor runner;
  private final @Nullable StoreSide store;
  private final PairMonitor monitor;

  /** Kept after a full disk has stopped it, so that it can still ask to leave. */
  private @Nullable Member member;

  private @Nullable UUID founding;
  private List<Incarnation> fenceTargets = List.of();
  private boolean stopping;
  private ServingAbility ability = ServingAbility.FULL;

  public PairService(
      Self self,
      Ports ports,
      Post post,
      Diary diary,
      ClusterState state,
      FenceAgents fences,
      GroupSupervisor runner,
      Backend backend) {
    this.self = self;
    this.ports = ports;
    this.post = post;
    this.diary = diary;
    this.state = state;
    this.fences = fences;
    this.runner = runner;
    this.store = backend instanceof StoreSide embedded ? embedded : null;
    this.monitor = new PairMonitor(self.process(), ports.entropy()::draw, self.began());
    if (store != null) {
      store.onProbe(this::received);
    }
  }

  public PairMonitor monitor() {
    return monitor;
  }

  /** The other node, if this one is of a pair with {@code tiebreak fence}. */
  public @Nullable NodeName fenceTarget() {
    PairView view = fencedPair();
    MemberId peer = view == null ? null : view.peer();
    return peer == null ? null : peer.name();
  }

  /** Whether the peer has been silent for half the time after which it may be fenced. */
  public boolean expectsFence(Moment now) {
    PairView view = fencedPair();
    return view != null
        && view.mayFence()
        && monitor.probes().silence(now).compareTo(self.electorWait().dividedBy(2)) > 0;
  }

  private @Nullable PairView fencedPair() {
    PairView view = member == null ? null : PairView.of(member.id(), member.raft());
    return view != null && view.committed().tiebreak() == Tiebreak.FENCE ? view : null;
  }

  private ServingAbility currentAbility(Moment now) {
    NodeName peer = expectsFence(now) ? fenceTarget() : null;
    if (peer == null) {
      return ServingAbility.FULL;
    }
    if (post.isMuted()) {
      return ServingAbility.NONE; // in a drill, this is the node to be fenced
    }
    boolean linked =
        state.heard().named(peer.text()).map(node -> post.hasLinkTo(node.id(), now)).orElse(true);
    return ServingAbility.of(
        runner.report(now),
        state.agreed(),
        self.id(),
        linked,
        group -> runner.address(group, _ -> true) != null);
  }

  public void step(Moment now) {
    ability = currentAbility(now);
    PairFacts facts = facts(now);
    if (facts != null) {
      if (facts.store().equals(founding)) {
        founding = null;
        monitor.founded();
      }
      perform(monitor.step(facts), facts);
    }
  }

  /**
   * Gives up the vote, while it is called. The peer may pass the lead back before it learns of
   * that. A candidacy would then depose the only voter, and leases would lapse during the election.
   */
  void leave(Moment now) {
    monitor.leave(now);
    if (store != null) {
      store.declineLead(now.plus(DECLINES_LEAD));
    }
  }

  /** A daemon that stops would serve nothing, and so fences nobody. */
  public void stop() {
    stopping = true;
  }

  /** A script has ended, which may be the peer's fence agent. */
  public void ended(Event.Ended end, Moment now) {
    long run = end.launch() - FenceAgents.FIRST_PEER_ID;
    PairFacts facts = monitor.awaits(run) ? facts(now) : null;
    if (facts == null) {
      return;
    }
    String failure = FenceOutput.failure(end.report());
    if (failure == null) {
      fences.fenced(fenceTargets);
    } else {
      diary.error("The fence agent failed, and is called again: " + failure);
    }
    perform(monitor.agentEnded(facts, run, failure), facts);
  }

  /** Applies {@code koi confirm-dead} of the peer. Returns whether a new store is founded. */
  public boolean confirmDead(PairFacts facts, Proof.ConfirmedDead proof) {
    List<PairAction> actions = monitor.confirmDead(facts);
    for (PairAction action : actions) {
      if (action instanceof PairAction.FoundStore found) {
        noteReleases(found.peer().name(), facts, proof);
      }
    }
    perform(actions, facts);
    return founding != null;
  }

  /** A new store begins with vacant groups, so no leader reports the end of the peer's epochs. */
  private void noteReleases(NodeName peer, PairFacts facts, Proof proof) {
    Agreed old =
        RecoveredState.replay(facts.raft().snapshot(), facts.raft().log()).image().agreed();
    PairGroups.heldBy(old, peer)
        .forEach((group, holder) ->
            diary.noteAbout(
                peer,
                new ElectorReason.Released(group, old.group(group).epoch(), holder.node(), proof)));
  }

  public List<Finding> findings(Moment now) {
    PairFacts facts = facts(now);
    return facts == null
        ? List.of()
        : PairFindings.of(
            facts, monitor, self.configuration().fence(), state.agreed(), state.heard());
  }

  /** Null unless this node is a member of the embedded store. */
  public @Nullable PairFacts facts(Moment now) {
    Ledger ledger = ports.ledger();
    if (store != null && store.replica() != null) {
      member = store.replica();
    }
    if (store == null || member == null || ledger == null) {
      return null;
    }
    Configuration.Fence fence = self.configuration().fence();
    MemberId peer = fence == null ? null : PairView.of(member.id(), member.raft()).peer();
    boolean mayFence =
        fence != null
            && peer != null
            && !stopping
            && fence.switchesOff(peer.name())
            && !PairGroups.maintenanceForbidsFence(state.agreed(), peer.name())
            && !PairGroups.maintenanceForbidsFence(member.state().agreed(), peer.name());
    PairFacts.Times times =
        new PairFacts.Times(
            self.electorWait(),
            Collections.max(
                List.of(self.electorWait(), fence == null ? Duration.ZERO : fence.delay())),
            fence == null ? Duration.ZERO : fence.timeout());
    return new PairFacts(
        member.cluster(),
        member.id(),
        member.raft(),
        self.configuration().cluster().tiebreak(),
        member.state().agreed().level(),
        ledger.origin().left() != null,
        store.isDiskStalled(now),
        isInMaintenance(member),
        mayFence,
        ability,
        times,
        now);
  }

  /** Either the log or the leader's copy of the agreed state may have the news first. */
  private boolean isInMaintenance(Member own) {
    return state.agreed().spec().nodeMaintenance().containsKey(self.id())
        || own.state().agreed().spec().nodeMaintenance().containsKey(self.id());
  }

  private void received(Envelope envelope, Moment now) {
    PairFacts facts = facts(now);
    if (facts != null
        && envelope.to().equals(facts.self())
        && envelope.message() instanceof RaftMessage.PairProbe probe) {
      perform(monitor.received(facts, envelope, probe), facts);
    }
  }

  private void perform(List<PairAction> actions, PairFacts facts) {
    for (PairAction action : actions) {
      switch (action) {
        case PairAction.Apply apply ->
            Objects.requireNonNull(member).apply(apply.input(), facts.now());
        case PairAction.Send send -> send(send, facts);
        case PairAction.StartAgent start -> {
          fenceTargets =
              PairGroups.heldBy(state.agreed(), start.peer()).values().stream()
                  .map(Holder::incarnation)
                  .toList();
          fences.launchForPeer(FenceAgents.FIRST_PEER_ID + start.run(), start.peer(), facts.now());
        }
        case PairAction.KillAgent kill -> {
          diary.warn(
              "The fence agent is killed: it is over its time, or no longer needed. The other node"
                  + " may still be switched off");
          fences.kill(FenceAgents.FIRST_PEER_ID + kill.run(), facts.now());
        }
        case PairAction.FoundStore found -> found(found, facts);
        case PairAction.Rejoin rejoin -> {
          diary.warn(
              "The other node has continued in a new store: joining it. The earlier one stays in"
                  + " node.state_dir");
          replace(
              new Ledger.Found(rejoin.store(), newMember(), Stored.joiner()),
              new Ledger.Origin(HighWater.NONE, facts.store()));
        }
      }
    }
  }

  private void send(PairAction.Send send, PairFacts facts) {
    for (Peer peer : state.heard().called(send.to())) {
      Seat seat = peer.heartbeat().seat();
      if (seat != null && peer.card().supports(FeatureLevel.PAIRS)) {
        Envelope envelope =
            new Envelope(
                facts.store(),
                facts.self(),
                new MemberId(send.to(), seat.member()),
                1,
                send.probe());
        post.to(
            peer.id(), new Message.Letter(Bytes.wrap(EnvelopeCodec.encode(envelope))), facts.now());
      }
    }
  }

  private void found(PairAction.FoundStore found, PairFacts facts) {
    RecoveredState old = RecoveredState.replay(facts.raft().snapshot(), facts.raft().log());
    MemberId id = newMember();
    UUID uuid = newUuid();
    founding = uuid;
    diary.warn(
        "Founding a new store from this node's log up to entry %d, because %s may have continued alone"
            .formatted(old.last(), found.peer().name()));
    replace(
        new Ledger.Found(uuid, id, old.journalFor(Members.alone(id, found.peer(), found.pair()))),
        new Ledger.Origin(Recovery.origin(old.image().agreed()), null));
  }

  private void replace(Ledger.Found next, Ledger.Origin origin) {
    member = null;
    Objects.requireNonNull(store).replace(next, origin);
  }

  private MemberId newMember() {
    return new MemberId(self.settings().name(), newUuid());
  }

  private UUID newUuid() {
    return new UUID(ports.entropy().draw(), ports.entropy().draw());
  }
}
