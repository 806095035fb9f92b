package dev.koi.core.status;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds maintenance that was probably forgotten. Every node notes when it first saw each one, so a
 * new leader knows their ages without a stored format.
 */
public final class MaintenanceAges {

  private static final Duration LIMIT = Duration.ofHours(1);

  /** The leader ends a timed maintenance by its monotonic clock, and needs a moment for that. */
  private static final long GRACE_MILLIS = Duration.ofMinutes(1).toMillis();

  private final Map<GroupName, Moment> groups = new TreeMap<>();
  private final Map<NodeId, Moment> nodes = new TreeMap<>();
  private @Nullable Moment cluster;
  private ClusterSpec spec = ClusterSpec.INITIAL;

  public void observe(Agreed agreed, Moment now) {
    cluster = !agreed.maintenance() ? null : cluster == null ? now : cluster;
    spec = agreed.spec();
    note(groups, spec.groupMaintenance(), now);
    note(nodes, spec.nodeMaintenance(), now);
  }

  public boolean isClusterOverdue(Moment now, long wallMillis) {
    return cluster != null && isOverdue(cluster, spec.maintenanceEnd(), now, wallMillis);
  }

  public List<GroupName> overdueGroups(Moment now, long wallMillis) {
    return overdue(groups, spec.groupMaintenance(), now, wallMillis);
  }

  public List<NodeId> overdueNodes(Moment now, long wallMillis) {
    return overdue(nodes, spec.nodeMaintenance(), now, wallMillis);
  }

  private static <K> void note(Map<K, Moment> since, SortedMap<K, Long> ends, Moment now) {
    if (!since.isEmpty() || !ends.isEmpty()) {
      since.keySet().removeIf(key -> !ends.containsKey(key));
      ends.keySet().forEach(key -> since.putIfAbsent(key, now));
    }
  }

  private static <K> List<K> overdue(
      Map<K, Moment> since, SortedMap<K, Long> ends, Moment now, long wallMillis) {
    return since.entrySet().stream()
        .filter(each ->
            isOverdue(
                each.getValue(),
                ends.getOrDefault(each.getKey(), ClusterSpec.NO_END),
                now,
                wallMillis))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** A timed one outlasts its end while a pair lacks its peer (SAFETY P9). */
  private static boolean isOverdue(Moment since, long untilMillis, Moment now, long wallMillis) {
    return now.since(since).compareTo(LIMIT) > 0
        && (untilMillis == ClusterSpec.NO_END || wallMillis > untilMillis + GRACE_MILLIS);
  }
}
