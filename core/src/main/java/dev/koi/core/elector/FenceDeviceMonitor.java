package dev.koi.core.elector;

import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Decides when the fence device of each node is tested, and when it counts as failed. */
public final class FenceDeviceMonitor {
  /** A single failure may be a lost packet, or another elector's session on the device. */
  private static final int FAILURES_IN_A_ROW = 3;

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(3);
  private static final long JITTER_MILLIS = 2_000;

  /** What a test has shown. */
  public sealed interface Result {
    /** The device has answered. */
    record Passed() implements Result {}

    /** The agent has failed, with these words. */
    record Failed(String words) implements Result {}

    /** The agent offers no test. */
    record Untestable() implements Result {}
  }

  private record Device(Moment due, int failures, @Nullable Result result) {}

  private final SortedMap<NodeName, Device> devices = new TreeMap<>();
  private final LongSupplier random;

  /** The random numbers keep several electors from asking one device in step. */
  public FenceDeviceMonitor(LongSupplier random) {
    this.random = random;
  }

  /** Forgets the devices of all other nodes. A new one is due at once. */
  public void watch(Collection<NodeName> nodes, Moment now) {
    devices.keySet().retainAll(nodes);
    nodes.forEach(node -> devices.putIfAbsent(node, new Device(now, 0, null)));
  }

  /** The settings have changed. A device that has failed stays so until it passes. */
  public void retestAll(Moment now) {
    devices.replaceAll((_, device) -> new Device(now, device.failures(), device.result()));
  }

  /** The node whose test is overdue the longest; null if none is due. */
  public @Nullable NodeName due(Moment now) {
    NodeName next = null;
    Moment earliest = now;
    for (Map.Entry<NodeName, Device> entry : devices.entrySet()) {
      if (!earliest.isBefore(entry.getValue().due())) {
        next = entry.getKey();
        earliest = entry.getValue().due();
      }
    }
    return next;
  }

  /** Records a test, and schedules the next. */
  public void tested(NodeName node, Result result, Duration interval, Moment now) {
    Device before = devices.get(node);
    if (before == null) {
      return;
    }
    int failures = result instanceof Result.Failed ? before.failures() + 1 : 0;
    boolean inDoubt = failures > 0 && failures < FAILURES_IN_A_ROW;
    Duration pause =
        (inDoubt ? RETRY_PAUSE : interval)
            .plusMillis(Math.floorMod(random.getAsLong(), JITTER_MILLIS));
    devices.put(node, new Device(now.plus(pause), failures, inDoubt ? before.result() : result));
  }

  /** What is known of the node's device; null until its tests have shown something. */
  public @Nullable Result result(NodeName node) {
    Device device = devices.get(node);
    return device == null ? null : device.result();
  }
}
