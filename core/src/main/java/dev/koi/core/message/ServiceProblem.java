package dev.koi.core.message;

import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.problem.Severity;
import org.jspecify.annotations.Nullable;

/**
 * A problem with a node's services, worded by that node. All but a notice make the cluster
 * DEGRADED.
 *
 * @param source the file that it is about, or the script's own words; only its node knows this
 * @param repeated whether status leaves it out, because another problem says the same
 */
public record ServiceProblem(
    Impact impact, Finding finding, @Nullable String source, boolean repeated) {

  /** The impact decides whether the finding is a notice, since older nodes know only the impact. */
  public ServiceProblem {
    if ((impact == Impact.NOTICE) == finding.endangersFailover()) {
      finding = finding.with(impact == Impact.NOTICE ? Severity.NOTICE : Severity.WARNING);
    }
  }

  public ServiceProblem(Impact impact, Finding finding) {
    this(impact, finding, null, false);
  }

  public static ServiceProblem of(Finding finding) {
    return new ServiceProblem(
        finding.endangersFailover() ? Impact.DEGRADED : Impact.NOTICE, finding);
  }

  public ServiceProblem from(String fileOrOutput) {
    return new ServiceProblem(impact, finding, fileOrOutput, repeated);
  }

  /** A service that has no clients here causes no outage, and asks that they go elsewhere. */
  public ServiceProblem withoutClients() {
    Finding warning =
        finding.askingForMove(finding.severity() == Severity.CRITICAL).with(Severity.WARNING);
    return new ServiceProblem(impact, warning, source, repeated);
  }

  public boolean is(ProblemKind kind) {
    return finding.is(kind);
  }

  public String text() {
    return finding.text();
  }

  public String advice() {
    return finding.next();
  }

  /**
   * Whether this is the failure of a script whose output quotes a problem that the same service's
   * {@code status} reports. That one has the advice that helps.
   */
  public boolean repeats(ServiceProblem reported) {
    return isScriptFailure()
        && !reported.isScriptFailure()
        && impact == reported.impact
        && finding.subjects().equals(reported.finding.subjects())
        && source != null
        && reported.source != null
        && source.contains(reported.source);
  }

  private boolean isScriptFailure() {
    return is(ProblemKind.REPLICA_SCRIPT_FAILED) || is(ProblemKind.BACKUP_FAILED);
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
