package dev.koi.node.runner;

import dev.koi.core.time.Moment;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * At most one deadline for each item, earliest first; equal ones in the order in which they were
 * set.
 */
final class DeadlineQueue<T> {

  private record Entry<T>(Moment at, long order, T item) {}

  private final TreeSet<Entry<T>> queue = new TreeSet<>(DeadlineQueue::compare);
  private final Map<T, Entry<T>> entries = new HashMap<>();
  private long order;

  private static int compare(Entry<?> a, Entry<?> b) {
    int byTime = Long.compare(a.at.monotonic(), b.at.monotonic());
    return byTime != 0 ? byTime : Long.compare(a.order, b.order);
  }

  /** Replaces the item's deadline; null removes it. */
  void set(T item, @Nullable Moment at) {
    Entry<T> entry = at == null ? null : new Entry<>(at, order++, item);
    Entry<T> before = entry == null ? entries.remove(item) : entries.put(item, entry);
    if (before != null) {
      queue.remove(before);
    }
    if (entry != null) {
      queue.add(entry);
    }
  }

  /** The earliest deadline, or {@code atLatest} if that is earlier. */
  Moment next(Moment atLatest) {
    return queue.isEmpty() ? atLatest : atLatest.min(queue.first().at);
  }

  /** Removes the deadlines that have come, and passes their items on. */
  void expire(Moment now, Consumer<T> due) {
    while (!queue.isEmpty() && !now.isBefore(queue.first().at)) {
      T item = queue.removeFirst().item;
      entries.remove(item);
      due.accept(item);
    }
  }
}
