package dev.koi.core.rollout;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What was wrong with a group on one node before a roll-out. The roll-out goes on if the node is no
 * worse afterwards.
 *
 * @param problems how many the node reported
 */
public record PriorFault(GroupName group, NodeId node, Severity severity, int problems) {

  /** So many fit into the stored log beside its revisions. */
  private static final int MAX_STORED = 16;

  /** The least serious first. */
  public enum Severity {
    /** It served in its role, and reported a problem. */
    IMPAIRED,
    /** It was not ready, or followed no master. */
    UNHEALTHY,
    FAILED,
  }

  /**
   * Those of these groups now; null if they cannot be stored, so that each leader has to look
   * itself.
   */
  public static @Nullable List<PriorFault> toStore(Situation at, Predicate<GroupName> groups) {
    List<PriorFault> faults =
        observe(at).stream().filter(fault -> groups.test(fault.group())).toList();
    return at.agreed().level() >= FeatureLevel.PRIOR_FAULTS && faults.size() <= MAX_STORED
        ? faults
        : null;
  }

  static List<PriorFault> observe(Situation at) {
    List<PriorFault> faults = new ArrayList<>();
    for (Peer peer : at.heard().fresh(at.now(), at.settings().patience())) {
      Message.Report latest = peer.report();
      for (GroupReport report : latest == null ? List.<GroupReport>of() : latest.groups()) {
        Severity severity = severity(at, report, peer);
        if (severity != null) {
          faults.add(
              new PriorFault(
                  report.group(), peer.id(), severity, GroupHealth.problems(report).size()));
        }
      }
    }
    return faults;
  }

  private static @Nullable Severity severity(Situation at, GroupReport report, Peer peer) {
    GroupName group = report.group();
    GroupHealth.State state = GroupHealth.of(at, group, peer).state();
    if (!GroupHealth.runs(at, group, peer)) {
      return null;
    }
    boolean serves = GroupHealth.missing(at, report, peer) == null;
    boolean hasProblem = !GroupHealth.problems(report).isEmpty();
    // A script that runs is no fault, unless it repeats one that has failed.
    Duration ago = peer.sinceFailure(group, at.now());
    boolean recovers =
        state == GroupHealth.State.WORKING
            && !serves
            && ago != null
            && ago.compareTo(at.settings().failureMemory()) < 0;
    if (state == GroupHealth.State.FAILED || recovers) {
      return Severity.FAILED;
    }
    boolean lacksMaster = report.replica() != null && at.agreed().group(group).holder() == null;
    if (state == GroupHealth.State.UNHEALTHY || (!serves && hasProblem) || lacksMaster) {
      return Severity.UNHEALTHY;
    }
    return hasProblem ? Severity.IMPAIRED : null;
  }
}
