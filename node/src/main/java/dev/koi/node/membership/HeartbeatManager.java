package dev.koi.node.membership;

import dev.koi.config.Configuration;
import dev.koi.core.agreed.Agreed;
import dev.koi.core.handover.HandoverState;
import dev.koi.core.heard.HeartbeatPause;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Message.Pulse;
import dev.koi.core.message.Message.Unheard;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.time.Moment;
import dev.koi.core.time.SweepTimer;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this node's heartbeat is due, sends it, and expands the short heartbeats of others.
 */
public final class HeartbeatManager {

  /**
   * Each run counts in its own range, so that an echo of another leader is never taken for ours.
   */
  private static final long PULSE_RANGE = 0x3fff_ffff_0000_0000L;

  /** The latest heartbeats may be unanswered: one may be under way, and one have come early. */
  private static final int UNANSWERED = 2;

  private final Self self;
  private final Post post;
  private final PeerTracker peers;
  private final Pulses pulses;
  private final SweepTimer sweeps = new SweepTimer();

  private long pulse;
  private Moment sentAt;
  private @Nullable Claim sentClaim;
  private long sentRevision = -1;
  private boolean dueNow;
  private boolean sentToLeaderOnly;

  /** When the holder whose RENEW brought a heartbeat forward will renew again. */
  private @Nullable Moment renewalDue;

  /** What the latest heartbeat has announced; see {@link HeartbeatPause}. */
  private Duration pause = Duration.ZERO;

  private Duration nextPause = Duration.ZERO;

  public HeartbeatManager(Self self, Post post, PeerTracker peers) {
    this.self = self;
    this.post = post;
    this.peers = peers;
    this.pulses = new Pulses(self.heartbeat(), self.began());
    this.sentAt = self.began().minus(self.heartbeat());
    HandoverState.Counters counted = self.counted();
    this.pulse = counted == null ? self.incarnation().start() & PULSE_RANGE : counted.pulse();
  }

  /** Keeps a whole heartbeat, to which later pulses refer. */
  public void keep(NodeId from, Heartbeat heartbeat) {
    pulses.heard(from, heartbeat);
  }

  /**
   * The heartbeat that a pulse stands for; null if its base is missing, which is then requested.
   *
   * @param request false for a node that polls: it gets whole heartbeats by repeating its poll
   */
  public @Nullable Heartbeat expand(NodeId from, Pulse received, boolean request, Moment now) {
    Heartbeat whole = pulses.whole(from, received);
    if (whole == null && request && pulses.lacks(from, received)) {
      post.to(from, new Unheard(received.base()), now);
    }
    return whole;
  }

  /** A node lacks our last whole heartbeat; returns whether the next one is due at once. */
  public boolean unheard(Unheard request, Moment now) {
    boolean again = pulses.unheard(request, now);
    dueNow |= again;
    return again;
  }

  /**
   * Without a store, followers name their leader by node id, so the leader's clone would count them
   * as its own. Their echoes tell them apart, once those of the run before a restart are gone.
   */
  public boolean followsAnotherRun(NodeId from, Heartbeat heartbeat, Moment now) {
    long echo = heartbeat.echo();
    return echo != 0
        && (echo < (self.incarnation().start() & PULSE_RANGE) || echo > pulse)
        && heartbeat.seat() == null
        && self.id().equals(heartbeat.claim().leader(from))
        && now.since(self.began()).compareTo(self.patience().multipliedBy(2)) > 0;
  }

  /**
   * The leader's heartbeat arrived: ours answers it, unless one left less than half an interval
   * ago. A pause is always answered, and this node pauses too.
   */
  public void leaderHeard(Duration announced, Moment now) {
    Duration age = now.since(sentAt);
    nextPause = announced;
    dueNow |= announced.isPositive() || age.plus(age).compareTo(self.heartbeat()) >= 0;
  }

  /**
   * A RENEW arrived at the leader. Once per renewal interval the next heartbeat leaves at once,
   * with the quorum round, so that the heartbeats fall into step with the holder's renewals.
   *
   * @return whether it does now
   */
  public boolean renewalArrived(NodeId holder, Agreed agreed, Moment now) {
    Configuration.Time time = self.configuration().time();
    Duration renew = time.lease().renew();
    boolean early = renewalDue != null && now.plus(slack()).plus(slack()).isBefore(renewalDue);
    boolean justSent = now.since(sentAt).compareTo(slack()) < 0;
    if (early || renew.compareTo(self.heartbeat().multipliedBy(2)) < 0) {
      return false;
    }
    renewalDue = now.plus(renew);
    // The two nodes of a pair time their probes and fences by their heartbeats.
    if (self.configuration().cluster().tiebreak() == Tiebreak.NONE
        && HeartbeatPause.fitsLeases(agreed, holder, renew)
        && HeartbeatPause.isAccepted(peers.heard(), self.id(), pulse - UNANSWERED)) {
      nextPause = HeartbeatPause.length(self.heartbeat(), renew, time.election().shortest());
      dueNow = true;
      return true;
    }
    // A heartbeat that has just left is already in step.
    dueNow |= !justSent;
    return !justSent;
  }

  private Duration slack() {
    return Duration.ofNanos(self.heartbeat().toNanos() / 8);
  }

  public void sendAtOnce() {
    dueNow = true;
  }

  public boolean isDueAtOnce() {
    return dueNow;
  }

  /**
   * Whether a heartbeat is due: by time, on request, or because the claim or the revision changed.
   */
  public boolean isDue(Claim claim, long revision, @Nullable NodeId leader, Moment now) {
    return dueNow
        || !claim.equals(sentClaim)
        || revision != sentRevision
        || !now.isBefore(sentAt.plus(interval(leader, now)));
  }

  /**
   * A follower answers its leader's heartbeat and waits a little longer by itself. So it wakes once
   * per interval to receive and send, which saves a third of its idle CPU time.
   */
  public Duration interval(@Nullable NodeId leader, Moment now) {
    long nanos = self.heartbeat().toNanos();
    boolean follows = !self.id().equals(leader) && peers.leading(leader, now) != null;
    if (follows) {
      return pause.plusNanos(nanos * 5 / 4);
    }
    if (pause.isPositive()
        && self.id().equals(leader)
        && HeartbeatPause.isAccepted(peers.heard(), self.id(), pulse)) {
      nanos += pause.toNanos();
    }
    if (renewalDue != null) {
      // A heartbeat that is due with a RENEW gives that a moment to arrive.
      long apart = renewalDue.monotonic() - sentAt.monotonic() - nanos;
      long slack = slack().toNanos();
      nanos += Math.abs(apart) <= slack ? apart + slack : 0;
    }
    return Duration.ofNanos(nanos);
  }

  /** What the latest heartbeat has announced. */
  public Duration pause() {
    return pause;
  }

  public Moment sentAt() {
    return sentAt;
  }

  /** The number of the latest heartbeat. */
  public long pulse() {
    return pulse;
  }

  /** Takes the number and the pause of the next heartbeat. */
  public long nextPulse() {
    pause = nextPause;
    nextPause = Duration.ZERO;
    return ++pulse;
  }

  /** A heartbeat is about to leave as a poll, in place of {@link #send}. */
  public void polling(Heartbeat heartbeat, Moment now) {
    sending(heartbeat, now);
  }

  private void sending(Heartbeat heartbeat, Moment now) {
    peers.sending(heartbeat, now);
    if (sweeps.tryStart(peers.heard().peers().size(), now)) {
      peers.forgetSilent(now);
      pulses.forgetAllBut(peers.heard().peers().keySet());
    }
  }

  /**
   * Sends a heartbeat. While nothing changes and all hear the leader, a follower sends every second
   * one to the leader only: what other followers need of it outlasts two intervals.
   *
   * @param revision of the agreed state that this node has
   */
  public void send(Heartbeat heartbeat, long revision, @Nullable NodeId leader, Moment now) {
    sending(heartbeat, now);
    Message message = pulses.words(heartbeat, now);
    sentToLeaderOnly =
        message instanceof Pulse
            && !sentToLeaderOnly
            && pause.isZero()
            && leader != null
            && !leader.equals(self.id())
            && peers.heard().allHear(leader, now, self.patience());
    if (sentToLeaderOnly && leader != null) {
      post.to(leader, message, now);
    } else {
      post.toOthers(message, now);
    }
    sentAt = now;
    dueNow = false;
    sentClaim = heartbeat.claim();
    sentRevision = revision;
  }
}
