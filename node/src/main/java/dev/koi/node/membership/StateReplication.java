package dev.koi.node.membership;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.ChangeHistory;
import dev.koi.core.agreed.Excerpt;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.RunnerScope;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Card;
import dev.koi.core.message.StateSync;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.base.Settings;
import dev.koi.wire.datagram.MalformedMessage;
import org.jspecify.annotations.Nullable;

/**
 * Connects {@link StatePublisher} and {@link StateReplica} to the network and to the heartbeats.
 */
public final class StateReplication {

  private final Self self;
  private final Post post;
  private final StatePublisher publisher = new StatePublisher();
  private final StateReplica replica;

  // The last excerpt, and what it was made of: it is asked for with every event.
  private Agreed excerpt = Agreed.EMPTY;
  private Agreed excerpted = Agreed.EMPTY;
  private boolean excerptedAsLeader;

  private @Nullable Settings scopeSource;

  public StateReplication(Self self, Post post) {
    this.self = self;
    this.post = post;
    this.replica = new StateReplica(post::to, self.heartbeat().dividedBy(2));
  }

  /** What this node's heartbeat says of the state; null unless it is an elector. */
  @SuppressWarnings("ReferenceEquality") // comparing two states costs more than a new excerpt
  public @Nullable Agreed forHeartbeat(Agreed state, boolean leads) {
    if (!self.isElector() || !self.configuration().cluster().hasStore()) {
      return self.isElector() ? state : null;
    }
    if (state != excerpted || leads != excerptedAsLeader) {
      excerpt = Excerpt.of(state, leads);
      excerpted = state;
      excerptedAsLeader = leads;
    }
    return excerpt;
  }

  /** See {@link StatePublisher#announce}. */
  public void announce(Agreed state, @Nullable ChangeHistory history, Moment now) {
    publisher.announce(state, history).forEach(changes -> post.toOthers(changes, now));
  }

  /**
   * To a runner that polls, ahead of a heartbeat. It requests what does not fit, or is no longer
   * kept.
   */
  void sendChanges(Peer runner, long from, Agreed state, ChangeHistory history, Moment now) {
    StateSync.Changes changes = publisher.changes(from, scopeOf(runner.card()), state, history);
    if (changes != null) {
      post.to(runner.id(), changes, now);
    }
  }

  /** See {@link StateReplica#omitted}. */
  public HighWater omitted() {
    return replica.omitted();
  }

  /** With a disk fence, a node must know every master that may use the disk (SAFETY R9). */
  private static @Nullable RunnerScope scopeOf(Card card) {
    return card.elector() || card.diskFence() || !card.supports(FeatureLevel.PARTIAL_STATE)
        ? null
        : new RunnerScope(card.id(), card.name());
  }

  /** See {@link StateReplica#follow}. */
  public @Nullable Agreed follow(Peer leader, @Nullable Agreed log, Moment now) {
    if (supportsDeltas()) {
      updateScope(now);
      return replica.follow(leader, log, now);
    }
    Agreed told = leader.heartbeat().agreed();
    return told == null ? null : Excerpt.atLevelOne(told);
  }

  @SuppressWarnings("ReferenceEquality") // settings are replaced as a whole
  private void updateScope(Moment now) {
    if (self.settings() != scopeSource) {
      scopeSource = self.settings();
      replica.needs(scopeOf(self.card(HighWater.NONE, now)));
    }
  }

  /** See {@link StateReplica#isCurrent}. */
  public boolean isCurrent(Peer leader) {
    return !supportsDeltas() || replica.isCurrent(leader);
  }

  /** See {@link StateReplica#echo}. */
  public long echo(Peer leader) {
    return supportsDeltas() ? replica.echo(leader) : leader.heartbeat().pulse();
  }

  /**
   * Handles a message of another node.
   *
   * @param history null unless this node leads a store
   * @return whether {@link #follow} is due
   */
  public boolean receive(
      Peer from, StateSync message, Agreed state, @Nullable ChangeHistory history, Moment now)
      throws MalformedMessage {
    return switch (message) {
      case StateSync.Changes changes -> replica.receive(from, changes, now);
      case StateSync.Page page -> replica.receive(from, page, now);
      case StateSync.Request request -> {
        RunnerScope scope = from.heartbeat().isPoll() ? scopeOf(from.card()) : null;
        StateSync answer =
            history == null ? null : publisher.answer(request, scope, state, history);
        if (answer != null) {
          post.to(from.id(), answer, now);
        }
        yield false;
      }
    };
  }

  private boolean supportsDeltas() {
    return self.settings().supportedLevel() >= FeatureLevel.GROUPS;
  }
}
