package dev.koi.core.elector;

import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.recovery.LaterStores;
import dev.koi.core.recovery.StoreTakeover;
import dev.koi.core.replication.Condition;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The leader's rules for nodes that are copies for disasters. */
public final class DistantNodes {

  private DistantNodes() {}

  /** Whether the node is distant, and no order makes it a candidate for the group (SAFETY C2). */
  public static boolean needsOrder(Situation at, Peer peer, GroupName name) {
    if (!peer.card().distant()) {
      return false;
    }
    GroupState group = at.agreed().group(name);
    ReplicaSet set = group.replicas();
    Peer leader = at.heard().peer(at.settings().self());
    boolean ordered =
        peer.id().equals(group.target())
            || (group.acceptsLoss() && group.target() == null)
            || (set != null && set.master().id().equals(peer.id()))
            || (leader != null && leader.card().distant())
            || runsOnlyAtDistance(at, name);
    return !ordered;
  }

  private static boolean runsOnlyAtDistance(Situation at, GroupName name) {
    GroupSpec spec = at.agreed().spec().group(name);
    return spec != null
        && !spec.runners().isEmpty()
        && spec.runners().stream().allMatch(runner -> isDistant(at, runner));
  }

  private static boolean isDistant(Situation at, NodeName name) {
    return at.heard().called(name).stream().anyMatch(peer -> peer.card().distant());
  }

  /**
   * Whether the leader is a distant node with data that no ordinary node could take over yet. Votes
   * for the main site would then only make the service depend on the link (SAFETY C1).
   */
  public static boolean leaderHasOnlyCopy(Situation at) {
    Peer leader = at.heard().peer(at.settings().self());
    if (leader == null || !leader.card().distant()) {
      return false;
    }
    for (GroupName name : at.agreed().groups().keySet()) {
      ReplicaSet set = at.agreed().group(name).replicas();
      if (set != null
          && set.master().id().equals(leader.id())
          && at.agreed().spec().isDeclared(name)
          && !runsOnlyAtDistance(at, name)) {
        GroupReplicas replicas = GroupReplicas.of(name, at);
        if (replicas != null && !replicas.isTurnedOff() && !hasOrdinaryCopy(at, replicas, set)) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean hasOrdinaryCopy(Situation at, GroupReplicas replicas, ReplicaSet set) {
    for (Replica node : replicas.heard().reports().keySet()) {
      ReplicaReport report = replicas.heard().report(node);
      if (report != null
          && !isDistant(at, node.name())
          && replicas.heard().standby(node, set.epoch()) instanceof Condition.Usable
          && (set.required() > 0 || report.policy().maxLag() != null)) {
        return true;
      }
    }
    return false;
  }

  /**
   * The takeover that has replaced this store, whether it is heard or recorded; null if none has.
   */
  public static @Nullable StoreTakeover takeover(Situation at) {
    Peer peer = inNewStore(at);
    if (peer != null) {
      return new StoreTakeover(peer.card().name(), peer.id());
    }
    return at.settings().backing() instanceof Backing.Store store ? store.takeover() : null;
  }

  /** A distant node that has left this store for a new one (SAFETY C4); null if none is heard. */
  public static @Nullable Peer inNewStore(Situation at) {
    if (!(at.settings().backing() instanceof Backing.Store store)) {
      return null;
    }
    for (Peer peer : at.heard().electors()) {
      UUID home = peer.card().distant() ? peer.home() : null;
      if (home != null
          && !store.cluster().equals(home)
          && peer.isFresh(at.now(), at.settings().patience())
          && !isNewerThan(at, peer)) {
        return peer;
      }
    }
    return null;
  }

  /** A store without an epoch was just founded, and grants nothing while it hears another (E11). */
  private static boolean isNewerThan(Situation at, Peer peer) {
    Epoch own = HighWater.of(at.agreed()).epoch();
    return own.equals(Epoch.NONE)
        || LaterStores.isOfLaterGeneration(own, peer.card().highWater().epoch());
  }
}
