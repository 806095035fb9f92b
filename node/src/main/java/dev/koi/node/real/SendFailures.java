package dev.koi.node.real;

import dev.koi.node.links.AddressText;
import dev.koi.wire.frame.Priority;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks addresses that are heard, but to which the kernel keeps refusing datagrams. Silent
 * addresses are left out: the status shows them as paths that are down.
 *
 * <p>Not thread-safe. Times are readings of {@link System#nanoTime}.
 */
final class SendFailures {

  /** Longer than a path stays live, so that an interface that goes down is not reported twice. */
  static final Duration REPORTED_AFTER = Duration.ofSeconds(5);

  /** Without another failure for this long, the trouble is over. */
  static final Duration FORGOTTEN_AFTER = Duration.ofSeconds(3);

  private static final int MAX_TRACKED = 64;

  /** By priority too: small datagrams that leave must not hide large ones that do not. */
  private record Key(InetSocketAddress to, Priority priority) {}

  private record Streak(long first, long last, String cause) {}

  private final Map<Key, Streak> streaks = new LinkedHashMap<>();

  void sent(InetSocketAddress to, Priority priority) {
    if (!streaks.isEmpty()) {
      streaks.remove(new Key(to, priority));
    }
  }

  void failed(InetSocketAddress to, Priority priority, String cause, long now) {
    if (priority == Priority.SILENT || priority == Priority.DISCOVERY) {
      return;
    }
    expire(now);
    Key key = new Key(to, priority);
    Streak before = streaks.get(key);
    if (before != null || streaks.size() < MAX_TRACKED) {
      streaks.put(key, new Streak(before == null ? now : before.first, now, cause));
    }
  }

  /** One sentence for each address and cause that has persisted. */
  List<String> persistent(long now) {
    expire(now);
    return streaks.entrySet().stream()
        .filter(entry -> entry.getValue().last - entry.getValue().first >= REPORTED_AFTER.toNanos())
        .map(entry ->
            "cannot send to " + AddressText.of(entry.getKey().to) + ": " + entry.getValue().cause)
        .distinct()
        .toList();
  }

  private void expire(long now) {
    streaks.values().removeIf(streak -> now - streak.last > FORGOTTEN_AFTER.toNanos());
  }
}
