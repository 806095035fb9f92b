package dev.koi.node.status;

import dev.koi.core.agreed.HighWater;
import dev.koi.core.elector.DistantNodes;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.Epoch;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.recovery.LaterStores;
import dev.koi.core.recovery.StoreTakeover;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.StatusView.Problem;
import java.util.Optional;

/** What status says at either site once a distant node has founded a store (SAFETY C4). */
public final class DistantProblems {

  /** The advice at the main site. */
  private static final String REJOIN =
      "run `koi rejoin` on every voter of the main site; writes that only they have are kept"
          + " (docs/how-to/disaster-recovery.md)";

  private DistantProblems() {}

  /** The advice at the main site, with a way on if the distant node is no longer heard. */
  public static String advice(Situation at) {
    StoreTakeover takeover = DistantNodes.takeover(at);
    return takeover == null || DistantNodes.inNewStore(at) != null
        ? REJOIN
        : "repair the link, then %s. If %s is lost and stays off, run `koi member remove %s`"
            .formatted(REJOIN, takeover.name(), takeover.name());
  }

  /** Whether this node leads the store that a distant node has replaced. */
  private static boolean isReplaced(ClusterView cluster, Moment now) {
    Situation at = cluster.situation(now);
    return at != null && DistantNodes.takeover(at) != null;
  }

  /** Empty unless that peer, which has another store, is at the other site of a takeover. */
  static Optional<Problem> ofAnotherStore(ClusterView cluster, Peer peer, Moment now) {
    String name = peer.card().name().text();
    if (peer.card().distant() && isReplaced(cluster, now)) {
      return Optional.of(
          Problem.of(
              ProblemKind.STORE_FOREIGN,
              "this distant node has taken over with a new store, so the main site serves nothing",
              name,
              REJOIN));
    }
    Epoch own = HighWater.of(cluster.agreed()).epoch();
    boolean earlier =
        own.equals(Epoch.NONE) // this store was just founded
            || LaterStores.isOfLaterGeneration(own, peer.card().highWater().epoch());
    return cluster.self().isDistant() && !peer.card().distant() && earlier
        ? Optional.of(
            Problem.of(
                ProblemKind.STORE_FOREIGN,
                "it still has the store from before the distant site took over",
                name,
                "run `koi rejoin` there; writes that only it has are kept"))
        : Optional.empty();
  }
}
