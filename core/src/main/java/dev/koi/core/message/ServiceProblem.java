package dev.koi.core.message;

/**
 * A problem with a node's services, worded by that node. All but a notice make the cluster
 * DEGRADED.
 *
 * @param text what is wrong, with the file or script and the cause
 * @param advice what helps
 */
public record ServiceProblem(Impact impact, String text, String advice) {

  /** What follows from a problem, the least serious first. */
  public enum Impact {
    /** Worth knowing; the service works, and so would a failover. */
    NOTICE,
    /** Something does not run as the administrator expects. */
    DEGRADED,
    /** A demotion would fail on this node, so it is promoted only if no other node can be. */
    CANNOT_DEMOTE,
    /** A demotion is not confirmed, so no other node is promoted. */
    BLOCKS_FAILOVER,
  }
}
