package dev.koi.core.elector;

import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.recovery.LaterStores;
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
    GroupSpec spec = at.agreed().spec().group(name);
    Peer leader = at.heard().peer(at.settings().self());
    boolean ordered =
        peer.id().equals(group.target())
            || (set != null && set.master().id().equals(peer.id()))
            || (leader != null && leader.card().distant())
            || (spec != null
                && !spec.runners().isEmpty()
                && spec.runners().stream().allMatch(runner -> isDistant(at, runner)));
    return !ordered;
  }

  private static boolean isDistant(Situation at, NodeName name) {
    return at.heard().called(name).stream().anyMatch(peer -> peer.card().distant());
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
