package dev.koi.drivers.kit.io;

import dev.koi.drivers.kit.contract.Failure;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;

/** Work that an action begins and does not wait for, because it may hang. */
public final class Background {
  static final ExecutorService THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());

  private static final Set<String> RUNNING = ConcurrentHashMap.newKeySet();

  private Background() {}

  /** Does nothing, and returns false, while a task of this name runs. */
  public static boolean start(String name, Runnable task, Consumer<String> onFailure) {
    boolean starts = RUNNING.add(name);
    if (starts) {
      THREADS.execute(() -> {
        try {
          task.run();
        } catch (RuntimeException e) {
          onFailure.accept(
              name + " failed: " + (e instanceof Failure known ? known.text() : e.toString()));
        } finally {
          RUNNING.remove(name);
        }
      });
    }
    return starts;
  }

  /** Works on all items at once, and waits for the results. */
  public static <A, B> List<B> map(List<A> items, Function<A, B> work) {
    List<CompletableFuture<B>> results =
        items.stream()
            .map(item -> CompletableFuture.supplyAsync(() -> work.apply(item), THREADS))
            .toList();
    try {
      return results.stream().map(CompletableFuture::join).toList();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  public static boolean isIdle() {
    return RUNNING.isEmpty();
  }
}
