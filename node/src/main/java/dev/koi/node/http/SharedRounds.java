package dev.koi.node.http;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Lets callers with equal keys share one computation, and pauses between two. It is no cache: a
 * caller gets the result of a round that began after it came.
 */
final class SharedRounds<K, V> {

  private static final long MIN_PAUSE_MILLIS = 10;
  private static final long MAX_PAUSE_MILLIS = 1_000;

  /** The pause after a result grows with its size, as its cost does. */
  private static final int BYTES_PER_PAUSE_MILLI = 500;

  private final ScheduledExecutorService thread;
  private final ToIntFunction<V> size;

  /**
   * By key that is under way or pausing: the result of its next round, which has waiters or not.
   */
  private final Map<K, CompletableFuture<V>> nextRounds = new HashMap<>();

  SharedRounds(ScheduledExecutorService thread, ToIntFunction<V> size) {
    this.thread = thread;
    this.size = size;
  }

  CompletableFuture<V> get(K key, Supplier<CompletableFuture<V>> round) {
    CompletableFuture<V> next = nextRounds.get(key);
    if (next != null) {
      return next.copy();
    }
    CompletableFuture<V> first = new CompletableFuture<>();
    start(key, round, first);
    return first;
  }

  private void start(K key, Supplier<CompletableFuture<V>> round, CompletableFuture<V> result) {
    CompletableFuture<V> next = new CompletableFuture<>();
    nextRounds.put(key, next);
    Runnable again =
        () -> {
          if (next.getNumberOfDependents() > 0) {
            start(key, round, next);
          } else {
            nextRounds.remove(key);
          }
        };
    var _ =
        round
            .get()
            .whenComplete((value, failure) -> {
              int bytes = failure == null ? size.applyAsInt(value) : 0;
              long pause =
                  Math.min(MIN_PAUSE_MILLIS + bytes / BYTES_PER_PAUSE_MILLI, MAX_PAUSE_MILLIS);
              var _ = thread.schedule(again, pause, TimeUnit.MILLISECONDS);
              boolean _ =
                  failure == null ? result.complete(value) : result.completeExceptionally(failure);
            });
  }
}
