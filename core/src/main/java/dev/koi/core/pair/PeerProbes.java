package dev.koi.core.pair;

import dev.koi.core.raft.Envelope;
import dev.koi.core.raft.PairView;
import dev.koi.core.raft.RaftMessage;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Numbers the probes to the peer, and keeps what its replies have shown. */
public final class PeerProbes {
  private static final int PROBES_PER_WAIT = 8;
  private static final Duration LONGEST_INTERVAL = Duration.ofMillis(250);
  private static final Duration URGENT_INTERVAL = Duration.ofMillis(30);

  /** As what the node with the peer's name has replied. */
  public enum Identity {
    MEMBER,
    /** It is in an ancestor of this store, or has rejoined and is not a member yet. */
    RETURNING,
    LOST_ITS_STORE,
    OTHER_STORE,
  }

  /** The latest fresh reply. */
  public record Reply(Identity identity, RaftMessage.PairProbe probe, Moment at) {}

  private long sent;
  private long echoed;
  private @Nullable Moment sentAt;
  private @Nullable Reply reply;
  private Moment silentSince;
  private Moment lastContact;
  private Moment observed;
  private long configuration;
  private long sharedTerm;

  /** Nonces count up from a random number, so that no reply to an earlier process is fresh. */
  PeerProbes(long random, Moment now) {
    sent = random >>> 2;
    echoed = sent;
    silentSince = now;
    lastContact = now;
    observed = now;
  }

  /**
   * Silence counts neither during a pause of this process, nor from before the peer got its vote. A
   * new term that both take part in also ends it: the peer may have returned between two probes.
   */
  void observe(PairFacts facts) {
    PairView view = facts.view();
    boolean paused = facts.now().since(observed).toNanos() > facts.times().silence().toNanos() / 2;
    boolean shared = facts.raft().leader() != null || view.mayDemotePeer();
    long term = shared ? facts.raft().term() : sharedTerm;
    if (term != sharedTerm || (view.since() != configuration && view.peerVotes())) {
      lastContact = facts.now();
      silentSince = facts.now();
    } else if (paused) {
      silentSince = facts.now();
    }
    sharedTerm = term;
    configuration = view.since();
    observed = facts.now();
  }

  boolean isDue(PairFacts facts, boolean urgent) {
    Duration usual =
        Collections.min(
            List.of(facts.times().silence().dividedBy(PROBES_PER_WAIT), LONGEST_INTERVAL));
    return sentAt == null
        || facts.now().since(sentAt).compareTo(urgent ? URGENT_INTERVAL : usual) >= 0;
  }

  long nextNonce(Moment now) {
    sentAt = now;
    return ++sent;
  }

  long lastNonce() {
    return sent;
  }

  /** Records a reply from the peer's name. Returns null if it is not fresh. */
  @Nullable Identity replied(PairFacts facts, Envelope envelope, RaftMessage.PairProbe probe) {
    if (probe.nonce() <= echoed || probe.nonce() > sent) {
      return null;
    }
    echoed = probe.nonce();
    Identity identity = identify(facts, envelope, probe);
    reply = new Reply(identity, probe, facts.now());
    if (identity == Identity.MEMBER) {
      lastContact = facts.now();
      silentSince = facts.now();
    }
    return identity;
  }

  private static Identity identify(
      PairFacts facts, Envelope envelope, RaftMessage.PairProbe probe) {
    if (!envelope.cluster().equals(facts.store())) {
      return facts.view().latest().ancestors().contains(envelope.cluster())
          ? Identity.RETURNING
          : Identity.OTHER_STORE;
    }
    if (envelope.from().equals(facts.view().peer())) {
      return Identity.MEMBER;
    }
    return probe.rejoined() ? Identity.RETURNING : Identity.LOST_ITS_STORE;
  }

  /** Null if none has come within W. */
  public @Nullable Reply recent(PairFacts facts) {
    return reply != null && facts.now().since(reply.at()).compareTo(facts.times().silence()) <= 0
        ? reply
        : null;
  }

  /** Whether the peer has not replied as a member for W. */
  public boolean isSilent(PairFacts facts) {
    return silence(facts.now()).compareTo(facts.times().silence()) > 0;
  }

  /** The silence including the pauses of this process, which is how the peer counts it. */
  Duration sinceContact(Moment now) {
    return now.waitedSince(lastContact);
  }

  public Duration silence(Moment now) {
    return now.waitedSince(silentSince);
  }
}
