package dev.koi.node.status;

import dev.koi.core.elector.DistantNodes;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.StatusView.Problem;
import java.util.Optional;

/** What status says at either site once a distant node has founded a store (SAFETY C4). */
public final class DistantProblems {

  /** The advice at the main site. */
  public static final String REJOIN =
      "run `koi rejoin` on every voter of the main site; writes that only they have are kept"
          + " (docs/how-to/disaster-recovery.md)";

  private DistantProblems() {}

  /** Whether this node leads the store that a distant node has replaced. */
  static boolean isReplaced(ClusterView cluster, Moment now) {
    Situation at = cluster.situation(now);
    return at != null && DistantNodes.inNewStore(at) != null;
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
    return cluster.self().isDistant() && !peer.card().distant()
        ? Optional.of(
            Problem.of(
                ProblemKind.STORE_FOREIGN,
                "it still has the store from before the distant site took over",
                name,
                "run `koi rejoin` there; writes that only it has are kept"))
        : Optional.empty();
  }
}
