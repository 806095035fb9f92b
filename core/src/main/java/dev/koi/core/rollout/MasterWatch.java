package dev.koi.core.rollout;

import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.Subjects;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Watches each group of a {@link RolloutOptions.Watch} on its changed master, once. */
final class MasterWatch {

  /** A unit's check gives this notice for some time after a restart by systemd. */
  private static final String RESTARTED = "SYSTEMD_UNIT_RESTARTED";

  /** It notes the services that had the notice already. */
  private record Trial(NodeId node, Epoch epoch, Moment since, List<Subjects> restarted) {}

  private final Set<GroupName> unproven = new TreeSet<>();
  private final Map<GroupName, Trial> trials = new TreeMap<>();
  private final Duration time;

  MasterWatch(RolloutOptions.@Nullable Watch watch) {
    time = Duration.ofMillis(watch == null ? 0 : watch.millis());
    if (watch != null) {
      unproven.addAll(watch.groups());
    }
  }

  /** Call it while a changed master is healthy. Returns whether the watch is over. */
  boolean passes(GroupName group, Peer master, Epoch epoch, Moment now) {
    if (!unproven.contains(group)) {
      return true;
    }
    Trial trial = trials.get(group);
    if (trial == null || !trial.epoch().equals(epoch)) {
      List<Subjects> restarted = restarts(group, master).map(Finding::subjects).toList();
      trial = new Trial(master.id(), epoch, now, restarted);
      trials.put(group, trial);
    }
    if (now.since(trial.since()).compareTo(time) >= 0) {
      unproven.remove(group);
    }
    return !unproven.contains(group);
  }

  /** How this node has failed during its watch, even if it has recovered since; null if not. */
  @Nullable String failure(GroupName group, Peer peer, GroupHealth health, Moment now) {
    Trial trial = trials.get(group);
    if (trial == null || !unproven.contains(group) || !trial.node().equals(peer.id())) {
      return null;
    }
    if (health.state() == GroupHealth.State.FAILED) {
      return health.why();
    }
    Duration ago = peer.sinceFailure(group, now);
    if (ago != null && ago.compareTo(now.since(trial.since())) < 0) {
      return "`koi failures` has the cause";
    }
    return restarts(group, peer)
        .filter(each -> !trial.restarted().contains(each.subjects()))
        .map(each -> each.text() + "; if it is meant to end, give a shorter --settle")
        .findFirst()
        .orElse(null);
  }

  private static Stream<Finding> restarts(GroupName group, Peer peer) {
    GroupReport report = peer.group(group);
    List<ServiceProblem> problems = report == null ? List.of() : report.problems();
    return problems.stream()
        .map(ServiceProblem::finding)
        .filter(finding -> finding.code().equals(RESTARTED));
  }
}
