package dev.koi.core.elector;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.PendingChanges;
import dev.koi.core.agreed.Recall;
import org.jspecify.annotations.Nullable;

/**
 * Lets the grant to the target of a move share one write of the log with the release before it.
 *
 * <p>The grant is what {@link Elector} decides on the state after the release, under all its rules.
 * It follows the release in the log, so it is not committed without it; and a grant of a group that
 * is still held changes nothing (SAFETY E8).
 */
public final class PlannedMove {

  private PlannedMove() {}

  /**
   * The decision to grant the group to its target; null if it is decided after the commit as usual.
   *
   * @param release proposed just now, and not yet part of the situation
   */
  public static @Nullable Decision grantAfter(
      Change.Released release, Situation at, PendingChanges pending) {
    GroupState group = at.agreed().group(release.group());
    // The positions of replicas count only if they are read after the end is committed (SAFETY D1).
    if (group.recall() != Recall.MOVE
        || group.target() == null
        || GroupReplicas.of(release.group(), at) != null
        || !group.isHeldBy(release.epoch(), release.incarnation())) {
      return null;
    }
    Situation released =
        new Situation(
            at.settings(),
            at.agreed().replay(release),
            at.heard(),
            at.leadership().replay(release, at.now()),
            at.everyone(),
            at.now(),
            at.wallMillis());
    Elector elector = new Elector(released, pending);
    elector.evaluate(release.group());
    Decision decision = elector.decision();
    boolean toTarget =
        decision.changes().size() == 1
            && decision.changes().getFirst() instanceof Change.Granted grant
            && grant.holder().node().equals(group.target());
    return toTarget ? decision : null;
  }
}
