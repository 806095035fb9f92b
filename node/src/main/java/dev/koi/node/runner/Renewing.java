package dev.koi.node.runner;

import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.RunnerLease;
import dev.koi.core.message.Message.Released;
import dev.koi.core.message.Message.Renew;
import dev.koi.core.message.Message.Unconfirmed;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.tenure.Tenure;
import dev.koi.core.time.Moment;
import dev.koi.core.time.RoundTrip;
import dev.koi.node.base.Gear;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.port.Entropy;
import dev.koi.node.state.Memory;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a holder says to the electors: RENEW while it keeps its epoch, RELEASED or UNCONFIRMED after it. These
 * two also to those that it does not hear: that may be why its lease has lapsed, and they may hear it well.
 */
final class Renewing {

  private static final Duration WORD_PAUSE = Duration.ofMillis(20);

  private final Self self;
  private final Post post;
  private final Memory memory;
  private final Entropy entropy;
  private final GroupName group;
  private @Nullable Moment worded;
  private @Nullable Moment doubted;
  private RoundTrip roundTrip = RoundTrip.UNKNOWN;

  /** What was renewed last. */
  private @Nullable Epoch epoch;

  /** The store that granted it; null: electors did, who have none and promise. */
  private @Nullable UUID store;

  Renewing(Self self, Gear gear, Memory memory, GroupName group) {
    this.self = self;
    this.post = gear.post();
    this.memory = memory;
    this.entropy = gear.ports().entropy();
    this.group = group;
  }

  /**
   * Whom a RENEW can reach, and whether it is a good moment.
   *
   * @param early a heartbeat leaves just now: a RENEW that is due before the next one goes with it
   * @param backed whether the guards hold what it would say
   */
  record Occasion(
      @Nullable NodeId leader, List<Peer> electors, boolean early, Predicate<RunnerLease> backed) {

    /** Null as well while others hear the leader, and this node does not. */
    private @Nullable Peer heardLeader() {
      return electors.stream().filter(peer -> peer.id().equals(leader)).findFirst().orElse(null);
    }
  }

  /** An answer took this long; null: it was no answer to a question of ours. */
  void took(@Nullable Duration time) {
    roundTrip = time == null ? roundTrip : roundTrip.measured(time);
  }

  void renew(Occasion to, Moment now) {
    Tenure tenure = memory.tenure(group);
    RunnerLease lease = tenure.lease();
    if (lease == null || lease.ended() || !to.backed().test(lease)) {
      return;
    }
    boolean again = lease.lastSent() != null && lease.asked().containsValue(lease.lastSent());
    Moment by = to.early() && !again ? now.plus(self.heartbeat().dividedBy(2)) : now;
    if (by.isBefore(lease.renewAt(roundTrip.retry()))) {
      return;
    }
    long nonce = entropy.draw();
    memory.put(tenure.withLease(lease.sent(nonce, now)));
    Renew renew = new Renew(group, lease.epoch(), self.incarnation(), nonce, lease.arming());
    Peer leader = to.heardLeader();
    if (leader != null && !lease.epoch().equals(epoch)) {
      epoch = lease.epoch();
      store = leader.home();
    }
    if (to.leader() != null && (leader == null || grants(leader))) {
      post.to(to.leader(), renew, now);
    }
    // Unanswered: perhaps the way to the leader is cut, and another elector can pass it on.
    for (Peer peer : again ? to.electors() : List.<Peer>of()) {
      boolean another = !peer.id().equals(to.leader()) && !peer.id().equals(self.id());
      if (another && grants(peer)) {
        post.to(peer.id(), renew, now);
      }
    }
  }

  /**
   * Whether it is one of those who granted the epoch (SAFETY E11). Who agrees in another way knows nothing
   * of it, and either answer would be wrong: that it goes on, or that it is over.
   */
  private boolean grants(Peer peer) {
    return Objects.equals(store, peer.home());
  }

  /**
   * That an epoch has not ended, though its time is over.
   *
   * @param doubtful whether something may still be promoted of the one that is held
   * @param left one of an earlier run that nobody has ended, null if none
   */
  void tellUnconfirmed(Heard heard, boolean doubtful, @Nullable Released left, Moment now) {
    RunnerLease lease = memory.tenure(group).lease();
    if (left != null) {
      tellDoubt(heard.electors(), new Unconfirmed(group, left.epoch(), left.holder()), now);
    } else if (doubtful && lease != null && lease.isNearlyFree(now)) {
      tellDoubt(heard.electors(), new Unconfirmed(group, lease.epoch(), self.incarnation()), now);
    }
  }

  /** That an epoch has ended, and whether this daemon is about to. */
  void tellReleased(Heard heard, boolean stopping, Moment now) {
    Tenure.Word word = memory.tenure(group).word();
    boolean due = worded == null || !now.isBefore(worded.plus(WORD_PAUSE));
    if (word == null || !due) {
      worded = word == null ? null : worded;
      return;
    }
    worded = now;
    Released released = stopping ? word.released().by(Released.By.STOPPING_DAEMON) : word.released();
    heard.electors().forEach(peer -> post.to(peer.id(), released, now));
  }

  /**
   * SAFETY E4: what may still be promoted is freed by no time, if the electors know. The guards say it too,
   * but only at Lcut, a moment before W; and there may be none.
   */
  private void tellDoubt(List<Peer> electors, Unconfirmed doubt, Moment now) {
    boolean due = doubted == null || !now.isBefore(doubted.plus(self.heartbeat()));
    if (due && !electors.isEmpty()) {
      doubted = now;
      electors.forEach(peer -> post.to(peer.id(), doubt, now));
    }
  }

  /**
   * When there is something to say again.
   *
   * @param backed as {@link Occasion} has it: while the guards do not hold it, their answer is what wakes
   */
  Moment nextWake(Moment atLatest, Predicate<RunnerLease> backed) {
    Tenure tenure = memory.tenure(group);
    RunnerLease lease = tenure.lease();
    Moment next =
        lease == null || lease.ended() || !backed.test(lease)
            ? atLatest
            : atLatest.min(lease.renewAt(roundTrip.retry()));
    return tenure.word() == null || worded == null ? next : next.min(worded.plus(WORD_PAUSE));
  }
}
