package dev.koi.core.message;

/**
 * A problem with a node's services, worded by that node. All but a notice make the cluster
 * DEGRADED.
 *
 * @param text what is wrong, with the file or script and the cause
 * @param advice what helps
 */
public record ServiceProblem(Impact impact, String text, String advice) {

  /**
   * Whether this is the failure of a script whose output quotes a problem that the same service's
   * {@code status} reports. That one has the advice that helps.
   */
  public boolean repeats(ServiceProblem reported) {
    String[] serviceAndCause = reported.text.split(": ", 2);
    return serviceAndCause.length == 2
        && impact == reported.impact
        && text.startsWith(serviceAndCause[0] + "/")
        && text.contains(": " + serviceAndCause[1]);
  }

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
