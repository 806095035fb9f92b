package dev.koi.node.membership;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.ChangeHistory;
import dev.koi.core.agreed.Excerpt;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.StateSync;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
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
  void sendChanges(NodeId runner, long from, long to, ChangeHistory history, Moment now) {
    StateSync.Changes changes = publisher.changes(from, to, history);
    if (changes != null) {
      post.to(runner, changes, now);
    }
  }

  /** See {@link StateReplica#follow}. */
  public @Nullable Agreed follow(Peer leader, @Nullable Agreed log, Moment now) {
    if (supportsDeltas()) {
      return replica.follow(leader, log, now);
    }
    Agreed told = leader.heartbeat().agreed();
    return told == null ? null : Excerpt.atLevelOne(told);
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
        StateSync answer = history == null ? null : publisher.answer(request, state, history);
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
