package dev.koi.core.rollout;

import dev.koi.core.drill.Drill;
import org.jspecify.annotations.Nullable;

/**
 * What the leader brings the nodes to.
 *
 * @param token names the operation on the nodes; negated while that is taken back, and 0 while
 *     nodes only catch up
 * @param highest the highest revision that the store knows
 * @param operation null: the nodes install the revision
 */
public record Target(
    Mode mode,
    long token,
    long revision,
    long origin,
    String bundle,
    int pieces,
    long highest,
    @Nullable Operation operation,
    RolloutOptions options) {

  /** Why. */
  public enum Mode {
    /** A user's operation, which stops at the first failure. */
    ROLL_OUT,
    /** The former revision is restored. No failure stops it. */
    TAKE_BACK,
    /** Nodes that were absent get the current revision. No failure stops it. */
    CATCH_UP,
  }

  public static Target of(
      Mode mode, long token, Revision revision, long highest, RolloutOptions options) {
    return new Target(
        mode,
        token,
        revision.number(),
        revision.origin(),
        revision.bundle(),
        revision.pieces(),
        highest,
        null,
        options);
  }

  public static Target of(long token, Operation operation, RolloutOptions options) {
    return new Target(Mode.ROLL_OUT, token, 0, 0, "", 0, Long.MAX_VALUE, operation, options);
  }

  /** For an operation that has ended. No step is ordered for it. */
  public Target ended() {
    return new Target(
        Mode.TAKE_BACK, -token, revision, origin, bundle, pieces, highest, operation, options);
  }

  /** Null unless the operation is a drill. */
  public @Nullable Drill drill() {
    return operation == null ? null : operation.drill();
  }

  /** The same with this operation. A conversion has both a revision and an operation. */
  public Target with(Operation other) {
    return new Target(mode, token, revision, origin, bundle, pieces, highest, other, options);
  }

  public Target with(RolloutOptions other) {
    return new Target(mode, token, revision, origin, bundle, pieces, highest, operation, other);
  }

  /**
   * Whether the node has a revision that the store has lost, as by a restore. Only a user may take
   * such a node back, because that can remove services.
   */
  public boolean isBehind(NodePlan plan) {
    return plan.revision() > highest;
  }
}
