package dev.koi.core.elector;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.reason.Reason;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Ends timed maintenance. The end is replicated as a time of day, because it must outlive leaders.
 * A leader converts it to its monotonic clock once, so that setting the date neither shortens nor
 * extends it. One instance serves one term.
 */
public final class MaintenanceTimers {

  /** A maintenance whose time is over: the change that ends it, and why. */
  public record Expiry(Change change, Reason reason) {}

  /** Beyond this, nanoseconds would overflow; no leader lasts that long. */
  private static final long MAX_MILLIS = Duration.ofDays(36_500).toMillis();

  private record Timer(long untilMillis, Moment end) {}

  private final Map<GroupName, Timer> groups = new TreeMap<>();
  private final Map<NodeId, Timer> nodes = new TreeMap<>();
  private @Nullable Timer cluster;

  /** What is over now. It is returned again until its change is committed. */
  public List<Expiry> expired(Situation at) {
    if (at.lacksPeer()) {
      return List.of(); // SAFETY P9
    }
    List<Expiry> expired = new ArrayList<>();
    long end = at.agreed().spec().maintenanceEnd();
    if (end == ClusterSpec.NO_END) {
      cluster = null;
    } else if (cluster == null || cluster.untilMillis() != end) {
      cluster = timer(end, at);
    }
    if (cluster != null && !at.now().isBefore(cluster.end())) {
      expired.add(
          new Expiry(new Change.Maintained(false), new NodeReason.ClusterMaintenanceExpired()));
    }
    for (GroupName group : over(groups, at.agreed().spec().groupMaintenance(), at)) {
      Change off = new Change.GroupMaintained(group, false, ClusterSpec.NO_END);
      expired.add(new Expiry(off, new ElectorReason.MaintenanceExpired(group)));
    }
    for (NodeId node : over(nodes, at.agreed().spec().nodeMaintenance(), at)) {
      Change off = new Change.NodeMaintained(node, false, ClusterSpec.NO_END);
      expired.add(new Expiry(off, new NodeReason.MaintenanceExpired(node)));
    }
    return List.copyOf(expired);
  }

  private static <K> List<K> over(Map<K, Timer> timers, SortedMap<K, Long> ends, Situation at) {
    if (timers.isEmpty() && ends.isEmpty()) {
      return List.of();
    }
    timers
        .entrySet()
        .removeIf(
            e -> e.getValue().untilMillis() != ends.getOrDefault(e.getKey(), ClusterSpec.NO_END));
    List<K> over = new ArrayList<>();
    for (Map.Entry<K, Long> entry : ends.entrySet()) {
      long until = entry.getValue();
      if (until != ClusterSpec.NO_END) {
        Timer timer = timers.computeIfAbsent(entry.getKey(), _ -> timer(until, at));
        if (!at.now().isBefore(timer.end())) {
          over.add(entry.getKey());
        }
      }
    }
    return List.copyOf(over);
  }

  private static Timer timer(long until, Situation at) {
    Duration left = Duration.ofMillis(Math.clamp(until - at.wallMillis(), 0, MAX_MILLIS));
    return new Timer(until, at.now().plus(left));
  }
}
