package dev.koi.node.real;

import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Shares one inotify instance and one thread among all watched folders. Linux allows a user 128
 * instances by default, fewer than a node may have groups.
 */
final class DirectoryWatcher implements AutoCloseable {

  private final WatchService service;

  /** Several subscribers may watch one directory, for which the kernel has a single key. */
  private final Map<WatchKey, Set<Subscription>> subscribers = new HashMap<>();

  private DirectoryWatcher(WatchService service) {
    this.service = service;
  }

  /**
   * Starts the thread that waits for changes.
   *
   * @throws IOException if the kernel has no inotify instance left
   */
  static DirectoryWatcher open() throws IOException {
    DirectoryWatcher watcher = new DirectoryWatcher(FileSystems.getDefault().newWatchService());
    Thread.ofVirtual().name("koi-folders").start(watcher::dispatch);
    return watcher;
  }

  Subscription subscribe() {
    return new Subscription();
  }

  private void dispatch() {
    try {
      while (true) {
        WatchKey key = service.take();
        key.pollEvents();
        key.reset();
        synchronized (this) {
          subscribers
              .getOrDefault(key, Set.of())
              .forEach(subscription -> subscription.changes.release());
        }
      }
    } catch (ClosedWatchServiceException | InterruptedException _) {
      return; // closed
    }
  }

  @Override
  public synchronized void close() throws IOException {
    subscribers.clear(); // the keys end with the service, and cannot be cancelled any more
    service.close();
  }

  /** A set of directories, and the signal that one of them changed. For one thread. */
  final class Subscription {

    private final Semaphore changes = new Semaphore(0);
    private final Set<WatchKey> keys = new HashSet<>();

    /** Adds a directory, and returns its key for {@link #retain}. */
    WatchKey add(Path directory) throws IOException {
      while (true) {
        // Outside the lock: it can block on a file server, which must not delay other folders.
        WatchKey key =
            directory.register(
                service,
                StandardWatchEventKinds.ENTRY_CREATE,
                StandardWatchEventKinds.ENTRY_DELETE,
                StandardWatchEventKinds.ENTRY_MODIFY);
        synchronized (DirectoryWatcher.this) {
          if (key.isValid()) { // else its last subscriber has just cancelled it
            subscribers.computeIfAbsent(key, _ -> new HashSet<>()).add(this);
            keys.add(key);
            return key;
          }
        }
      }
    }

    /** Stops watching all other directories. */
    void retain(Set<WatchKey> kept) {
      synchronized (DirectoryWatcher.this) {
        for (WatchKey key : keys) {
          Set<Subscription> others = subscribers.get(key);
          if (!kept.contains(key) && others != null && others.remove(this) && others.isEmpty()) {
            subscribers.remove(key);
            key.cancel();
          }
        }
        keys.retainAll(kept);
      }
    }

    /** Waits for a change, and returns whether there was one. */
    boolean await(long nanos) throws InterruptedException {
      boolean changed = changes.tryAcquire(nanos, TimeUnit.NANOSECONDS);
      return changes.drainPermits() > 0 || changed;
    }

    /** Ends the wait as if something had changed. From any thread. */
    void signal() {
      changes.release();
    }
  }
}
