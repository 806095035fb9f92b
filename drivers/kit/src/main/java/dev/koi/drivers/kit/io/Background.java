package dev.koi.drivers.kit.io;

import dev.koi.drivers.kit.contract.Failure;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Work that an action begins and does not wait for, because it may hang. */
public final class Background {
  static final ExecutorService THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());

  private static final Set<String> RUNNING = ConcurrentHashMap.newKeySet();

  private Background() {}

  /** Does nothing while a task of this name runs. */
  public static void start(String name, Runnable task, Consumer<String> onFailure) {
    if (RUNNING.add(name)) {
      THREADS.execute(
          () -> {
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
  }

  public static boolean isIdle() {
    return RUNNING.isEmpty();
  }
}
