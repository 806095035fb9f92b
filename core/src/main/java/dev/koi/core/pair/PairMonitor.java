package dev.koi.core.pair;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.raft.Envelope;
import dev.koi.core.raft.PairState;
import dev.koi.core.raft.PairView;
import dev.koi.core.raft.RaftInput;
import dev.koi.core.raft.RaftMessage;
import dev.koi.core.raft.RaftState;
import dev.koi.core.reason.RaftReason.PeerLoss;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when one of two nodes leaves, fences, continues alone or changes its store (SAFETY P3 to
 * P8). Raft checks each change of the configuration again. There is one for each process; it is
 * updated in place, time comes with the facts, and effects leave as {@link PairAction}s.
 */
public final class PairMonitor {
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);

  /** A handover may be given up, so the wish to leave lasts only while it is repeated. */
  private static final Duration LEAVING_LASTS = Duration.ofSeconds(1);

  /** More than one, because a late request may name an older token. */
  private static final int REMEMBERED_TOKENS = 8;

  private final List<Long> discardedByPeer = new ArrayList<>();
  private final LongSupplier random;
  private final PeerProbes probes;
  private final FenceTurns turns = new FenceTurns();
  private boolean answered;
  private long token;
  private long discarded;
  private long nonceAtDiscard;
  private @Nullable Moment leavingUntil;
  private long agentRun;
  private @Nullable Moment agentStarted;
  private Moment nextFence;
  private @Nullable String fenceFailure;

  /** For a process with this random number; tokens are drawn from {@code random}. */
  public PairMonitor(long process, LongSupplier random, Moment now) {
    this.random = random;
    this.probes = new PeerProbes(process, now);
    this.nextFence = now;
  }

  /** P6: the daemon that this one replaces without a gap had its peer's answer. */
  public void inheritAnswer() {
    answered = true;
  }

  public boolean isAnswered() {
    return answered;
  }

  public PeerProbes probes() {
    return probes;
  }

  public boolean isFencing() {
    return agentStarted != null;
  }

  /** How the last agent failed; null if it did not, or the peer has replied since. */
  public @Nullable String fenceFailure() {
    return fenceFailure;
  }

  /** To be called at least with every heartbeat. */
  public List<PairAction> step(PairFacts facts) {
    List<PairAction> out = new ArrayList<>();
    PairView view = facts.view();
    MemberId peer = view.peer();
    probes.observe(facts);
    boolean hasTurn = turns.advance(facts, probes);
    if (agentStarted != null
        && facts.now().since(agentStarted).compareTo(facts.times().agentTimeout()) > 0) {
      out.add(new PairAction.KillAgent(agentRun));
      fenceFailed("it took longer than fence.timeout", facts.now());
    }
    if (peer != null && isFencing() && probes.isDue(facts, false)) {
      out.add(send(facts, peer.name(), false, probes.nextNonce(facts.now())));
    }
    if (peer == null || isFencing() || !(view.isActive() || facts.wanted().usesStore())) {
      updateRaft(facts, out);
      return out;
    }
    updateToken(facts);
    if (hasTurn && mayFence(facts)) {
      agentStarted = facts.now();
      updateRaft(facts, out);
      out.add(new PairAction.StartAgent(++agentRun, peer.name()));
      return out;
    }
    updateRaft(facts, out);
    if (probes.isDue(facts, !answered || (discarded != 0 && !hasLeft(facts)))) {
      out.add(send(facts, peer.name(), false, probes.nextNonce(facts.now())));
    }
    if (view.mayDemotePeer() && view.silenceSuffices() && probes.isSilent(facts)) {
      out.add(continueAlone(PeerLoss.SILENT, 0));
    }
    // A late reply may have offered a token after the peer discarded it, and the peer may be gone.
    for (long gone : discardedByPeer) {
      if (view.mayDemotePeer() && view.latest().holds(peer, gone)) {
        out.add(continueAlone(PeerLoss.LEFT, gone));
      }
    }
    return out;
  }

  /**
   * A member that cannot write leaves too, so that it neither blocks commits nor is fenced. So does
   * one in maintenance, whose silence would block them because it must not be fenced.
   */
  private void updateToken(PairFacts facts) {
    boolean leaving = leavingUntil != null && facts.now().isBefore(leavingUntil);
    // A missing vote is DEGRADED, which maintenance was not at the earlier levels.
    boolean unfenceable =
        facts.inMaintenance()
            && facts.level() >= FeatureLevel.DERIVED_VERDICT
            && facts.view().latest().tiebreak() == Tiebreak.FENCE;
    boolean retiring = leaving || facts.diskStalled() || unfenceable;
    if (token != 0 && (facts.hasEnded() || (retiring && canLeave(facts)))) {
      discarded = token;
      token = 0;
      nonceAtDiscard = probes.lastNonce();
    } else if (token == 0
        && answered
        && !facts.hasEnded()
        && !(retiring && isRecognized(facts, discarded))) {
      token = random.getAsLong() | 1;
      discarded = 0;
    }
  }

  /** P2, P3: the leader has its first commit, and would recognize this token. */
  private boolean canLeave(PairFacts facts) {
    RaftState raft = facts.raft();
    return raft.leader() != null
        && raft.log().term(raft.commit()) == raft.term()
        && isRecognized(facts, token);
  }

  private static boolean isRecognized(PairFacts facts, long own) {
    return own != 0 && (!facts.view().votes() || facts.view().latest().holds(facts.self(), own));
  }

  private boolean mayFence(PairFacts facts) {
    PairView view = facts.view();
    return facts.fencePermitted()
        && view.mayFence()
        && (view.actsAlone() || token != 0)
        && !facts.now().isBefore(nextFence);
  }

  /** A probe has arrived, from any store. */
  public List<PairAction> received(
      PairFacts facts, Envelope envelope, RaftMessage.PairProbe probe) {
    MemberId peer = facts.view().peer();
    NodeName from = envelope.from().name();
    // A new member's log is empty, or still names its former self.
    boolean joining = !facts.raft().members().has(facts.self());
    if (probe.reply() && isFencing() && envelope.from().equals(peer)) {
      return cancelFenceIfFresh(facts, envelope, probe);
    }
    if (isFencing()
        || facts.hasEnded()
        || !(joining || (peer != null && peer.name().equals(from)))) {
      return List.of();
    }
    if (probe.ancestors().contains(facts.store())) {
      token = 0;
      return List.of(new PairAction.Rejoin(envelope.cluster()));
    }
    if (probe.reply()) {
      return replied(facts, envelope, probe);
    }
    List<PairAction> out = new ArrayList<>();
    if (probe.discarded() != 0 && envelope.cluster().equals(facts.store())) {
      rememberDiscarded(probe.discarded());
      out.add(continueAlone(PeerLoss.LEFT, probe.discarded()));
    }
    out.add(send(facts, from, true, probe.nonce()));
    return List.copyOf(out);
  }

  /** A peer that is ignored over a working network would fence this node in turn. */
  private List<PairAction> cancelFenceIfFresh(
      PairFacts facts, Envelope envelope, RaftMessage.PairProbe probe) {
    List<PairAction> out = new ArrayList<>();
    if (probes.replied(facts, envelope, probe) == PeerProbes.Identity.MEMBER) {
      out.add(new PairAction.KillAgent(agentRun));
      agentStarted = null;
      updateRaft(facts, out);
    }
    return out;
  }

  private void rememberDiscarded(long peersToken) {
    if (!discardedByPeer.contains(peersToken)) {
      discardedByPeer.add(peersToken);
    }
    if (discardedByPeer.size() > REMEMBERED_TOKENS) {
      discardedByPeer.removeFirst();
    }
  }

  private List<PairAction> replied(
      PairFacts facts, Envelope envelope, RaftMessage.PairProbe probe) {
    PeerProbes.Identity identity = probes.replied(facts, envelope, probe);
    answered |= identity == PeerProbes.Identity.MEMBER || identity == PeerProbes.Identity.RETURNING;
    if (identity != PeerProbes.Identity.MEMBER) {
      return List.of();
    }
    fenceFailure = null;
    nextFence = facts.now();
    boolean changes =
        probe.wanted() == facts.wanted()
            && facts.wanted() != facts.view().latest().tiebreak()
            && facts.level() >= FeatureLevel.PAIRS;
    return changes
        ? List.of(new PairAction.Apply(new RaftInput.SetTiebreak(facts.wanted())))
        : List.of();
  }

  /** Whether the result of this run of the agent is still awaited. */
  public boolean awaits(long run) {
    return isFencing() && run == agentRun;
  }

  /** An agent has ended; {@code failure} says how, and is null if it succeeded. */
  public List<PairAction> agentEnded(PairFacts facts, long run, @Nullable String failure) {
    List<PairAction> out = new ArrayList<>();
    if (awaits(run) && failure == null) {
      agentStarted = null;
      fenceFailure = null;
      out.add(continueAlone(PeerLoss.FENCED, 0));
    } else if (awaits(run) && failure != null) {
      fenceFailed(failure, facts.now());
    }
    updateRaft(facts, out);
    return out;
  }

  private void fenceFailed(String how, Moment now) {
    agentStarted = null;
    fenceFailure = how;
    nextFence = now.plus(RETRY_PAUSE);
  }

  /** Whether this node commits nothing without its peer, or a proof that the peer is down. */
  public boolean dependsOnPeer(PairFacts facts) {
    PairView view = facts.view();
    return view.isActive()
        && view.peer() != null
        && !facts.hasEnded()
        && (view.peerVotes() || !answered);
  }

  /**
   * An operator has confirmed that the peer is down. The caller has checked that it is not heard.
   */
  public List<PairAction> confirmDead(PairFacts facts) {
    List<PairAction> out = new ArrayList<>();
    PairView view = facts.view();
    MemberId peer = view.peer();
    if (peer == null || !dependsOnPeer(facts)) {
      return out;
    }
    if (isFencing()) {
      out.add(new PairAction.KillAgent(agentRun));
      agentStarted = null;
    }
    fenceFailure = null;
    if (view.mayDemotePeer() || view.mayTakeOver()) {
      out.add(continueAlone(PeerLoss.CONFIRMED_DEAD, 0));
      updateRaft(facts, out);
    } else {
      token = 0;
      out.add(new PairAction.FoundStore(peer, view.latest().descendantOf(facts.store())));
    }
    return out;
  }

  /** The store of {@link PairAction.FoundStore} is on disk, and leads at once (P7). */
  public void founded() {
    answered = true;
  }

  /** This daemon is about to end, and gives up its vote as soon as it follows. */
  public void leave(Moment now) {
    leavingUntil = now.plus(LEAVING_LASTS);
  }

  /** Whether the peer has confirmed that it no longer needs this node. */
  public boolean hasLeft(PairFacts facts) {
    PeerProbes.Reply reply = probes.recent(facts);
    return discarded != 0
        && reply != null
        && reply.probe().nonce() > nonceAtDiscard
        && !reply.probe().peerVotes();
  }

  private void updateRaft(PairFacts facts, List<PairAction> out) {
    PairState state = new PairState(token, answered, isFencing());
    if (!state.equals(facts.raft().pair())) {
      out.add(new PairAction.Apply(new RaftInput.UpdatePair(state)));
    }
  }

  private static PairAction continueAlone(PeerLoss cause, long peersToken) {
    return new PairAction.Apply(new RaftInput.ContinueAlone(cause, peersToken));
  }

  private PairAction send(PairFacts facts, NodeName to, boolean reply, long nonce) {
    PairView view = facts.view();
    List<UUID> ancestors = answered && !view.peerVotes() ? view.latest().ancestors() : List.of();
    return new PairAction.Send(
        to,
        new RaftMessage.PairProbe(
            reply,
            nonce,
            facts.wanted(),
            discarded,
            view.peerVotes(),
            facts.rejoined(),
            ancestors));
  }
}
