package dev.koi.core.rollout;

import dev.koi.core.heard.Peer;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Watches each group of a {@link RolloutOptions.Watch} on its changed master, once. */
final class MasterWatch {
  private record Trial(NodeId node, Epoch epoch, Moment since) {}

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
  boolean passes(GroupName group, NodeId master, Epoch epoch, Moment now) {
    if (!unproven.contains(group)) {
      return true;
    }
    Trial trial = trials.get(group);
    if (trial == null || !trial.epoch().equals(epoch)) {
      trial = new Trial(master, epoch, now);
      trials.put(group, trial);
    }
    if (now.since(trial.since()).compareTo(time) >= 0) {
      unproven.remove(group);
    }
    return !unproven.contains(group);
  }

  /** Whether this node has failed during its watch, even if it has recovered since. */
  boolean hasFailed(GroupName group, Peer peer, GroupHealth health, Moment now) {
    Trial trial = trials.get(group);
    if (trial == null || !unproven.contains(group) || !trial.node().equals(peer.id())) {
      return false;
    }
    Duration ago = peer.sinceFailure(group, now);
    return health.state() == GroupHealth.State.FAILED
        || (ago != null && ago.compareTo(now.since(trial.since())) < 0);
  }
}
