package dev.koi.node.status;

import dev.koi.core.message.GroupReport;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.GroupName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.problem.Severity;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.StatusView.Problem;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A failing probe is an outage only if every standby sees it, since one may have a fault of its
 * own.
 */
final class ProbeOutages {

  private ProbeOutages() {}

  static List<Problem> judged(List<Problem> all, Function<GroupName, List<String>> standbys) {
    List<Problem> failing =
        all.stream().filter(each -> each.is(ProblemKind.MASTER_UNUSABLE)).toList();
    return all.stream()
        .map(each -> each.is(ProblemKind.MASTER_UNUSABLE) ? advised(each, all) : each)
        .map(each ->
            each.is(ProblemKind.MASTER_UNUSABLE) && !isShared(each, failing, standbys)
                ? each.with(Severity.WARNING)
                : each)
        .toList();
  }

  /** A cause that the service itself reports, such as too many clients, has the better advice. */
  private static Problem advised(Problem probe, List<Problem> all) {
    return cause(probe, all)
        .filter(cause -> cause.next() != null)
        .map(cause -> probe.reworded(probe.text(), cause.next(), cause.commands()))
        .orElse(probe);
  }

  private static Optional<Problem> cause(Problem probe, List<Problem> all) {
    return all.stream()
        .filter(each -> !each.is(ProblemKind.MASTER_UNUSABLE))
        .filter(each -> each.severity().equals(Severity.CRITICAL.word()) || waits(each))
        .filter(each -> each.node() != null && probe.peers().contains(each.node()))
        .filter(each -> each.service() != null && each.groups().equals(probe.groups()))
        .findFirst();
  }

  private static boolean waits(Problem problem) {
    return problem.is(ProblemKind.SERVICE_WAITING)
        || problem.is(ProblemKind.SERVICE_AWAITS_RESTORE);
  }

  /** The standbys that run their scripts, and so their probes. */
  static List<String> standbys(ClusterView cluster, GroupName group, Moment now) {
    return cluster.heard().freshReporting(group, now, cluster.self().patience()).stream()
        .filter(peer -> isStandby(peer.group(group)))
        .filter(peer -> !cluster.agreed().group(group).isHeldBy(peer.id()))
        .filter(peer -> !cluster.agreed().maintenance(group, peer.id()))
        .map(peer -> peer.card().name().text())
        .toList();
  }

  private static boolean isStandby(@Nullable GroupReport report) {
    return report != null && report.state() == NodeState.SLAVE && !report.services().isEmpty();
  }

  private static boolean isShared(
      Problem one, List<Problem> failing, Function<GroupName, List<String>> standbys) {
    return one.groups().stream()
        .filter(GroupName::isLegal)
        .flatMap(group -> standbys.apply(new GroupName(group)).stream())
        .allMatch(node ->
            failing.stream()
                .anyMatch(each -> node.equals(each.node()) && each.groups().equals(one.groups())));
  }
}
