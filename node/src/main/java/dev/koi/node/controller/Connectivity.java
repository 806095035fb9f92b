package dev.koi.node.controller;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.heard.BrokenPaths;
import dev.koi.core.heard.LeaderContact;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.NodeId;
import dev.koi.core.problem.Finding;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.links.Links;
import java.time.Duration;
import java.util.List;

/**
 * Watches this node's paths and its contact with the leader, and has broken paths routed around.
 */
public final class Connectivity {

  private final Self self;
  private final Links links;
  private final ClusterState state;
  private final BrokenPaths paths;
  private final LeaderContact contact = new LeaderContact();
  private Moment due;

  public Connectivity(Self self, Links links, ClusterState state) {
    this.self = self;
    this.links = links;
    this.state = state;
    this.paths = new BrokenPaths(self.id());
    this.due = self.began();
  }

  public void step(Moment now) {
    Peer own = state.heard().peer(self.id());
    if (own == null || !self.configuration().cluster().allowsSuspension()) {
      return;
    }
    Duration soft = self.configuration().time().lease().soft();
    Duration pause = soft.multipliedBy(3).dividedBy(4).plus(own.heartbeat().interval());
    contact.step(state.followsQuorum(now), pause, now);
    if (own.heartbeat().isPoll()) {
      links.setRelays(BrokenPaths.Routes.DIRECT);
    } else if (!now.isBefore(due)) {
      due = now.plus(self.heartbeat());
      Agreed agreed = state.agreed();
      boolean listed =
          self.isElector() || agreed.isHolder(self.id()) || (self.isRunner() && agreed.isVacant());
      links.setRelays(
          paths.step(
              state.heard(),
              peer -> state.hearsDirectly(peer, now),
              node -> links.heardDirectly(node) != null,
              listed,
              self.patience(),
              now));
      links.setPassesOn(self.isElector() && state.highWater().level() >= FeatureLevel.RELAYS);
    }
  }

  /**
   * Whether this follower would pass the holder's renewal on over a relay as well. The leader does
   * not hear such a holder, so it could not release its standbys (SAFETY L2).
   */
  public boolean isDetour(NodeId holder, Moment now) {
    NodeId leader = state.leader();
    return leader != null
        && !leader.equals(self.id())
        && !holder.equals(self.id())
        && (paths.isBroken(holder, now) || paths.isBroken(leader, now));
  }

  public List<Finding> findings(Moment now) {
    return paths.findings(state.heard(), self.patience(), now);
  }

  /** See {@link LeaderContact}. */
  public boolean isUnsteady(Moment now) {
    return state.agreed().level() >= FeatureLevel.UNSTEADY_MASTERS && contact.isUnsteady(now);
  }
}
