package dev.koi.core.message;

import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import java.util.List;

/**
 * What only a node itself can know about its disk, files, network and guards. It may lead to a
 * move, but no safety rule depends on it.
 *
 * @param limitations optional privileges that the node runs without
 * @param unsteady whether it keeps losing its leader
 * @param evidence its part of the proofs behind the verdict
 */
public record NodeHealth(
    List<Finding> findings, List<String> limitations, boolean unsteady, List<Evidence> evidence) {

  /** Of a healthy node, and of a version that does not report its health. */
  public static final NodeHealth NONE = new NodeHealth(List.of(), List.of());

  public NodeHealth {
    findings = List.copyOf(findings);
    limitations = List.copyOf(limitations);
    evidence = List.copyOf(evidence);
  }

  public NodeHealth(List<Finding> findings, List<String> limitations, boolean unsteady) {
    this(findings, limitations, unsteady, List.of());
  }

  public NodeHealth(List<Finding> findings, List<String> limitations) {
    this(findings, limitations, false);
  }

  /** The names of the nodes that it reaches only through others. */
  public List<String> brokenPaths() {
    for (Finding finding : findings) {
      if (finding.is(ProblemKind.PATH_BROKEN)) {
        return finding.subjects().peers();
      }
    }
    return List.of();
  }

  /** Whether all that an elector decides by is the same. */
  public boolean decidesLike(NodeHealth other) {
    return unsteady == other.unsteady && brokenPaths().equals(other.brokenPaths());
  }

  public boolean endangersFailover() {
    return findings.stream().anyMatch(Finding::endangersFailover);
  }
}
