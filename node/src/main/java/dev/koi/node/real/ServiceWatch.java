package dev.koi.node.real;

import dev.koi.node.port.Event;
import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.WatchKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Posts what the services folder holds, now and whenever that changes. Besides being told by the
 * kernel it looks at a slow interval, because nobody tells of changes behind links or on file systems
 * of other machines.
 */
final class ServiceWatch implements AutoCloseable {

  /** An editor or a package manager changes several files at once: it looks when they are quiet. */
  private static final long QUIET_NANOS = Duration.ofMillis(50).toNanos();

  /** Where changes never end, it looks all the same. */
  private static final long MOST_NANOS = Duration.ofSeconds(1).toNanos();

  /** But with many services not all the time: after a look it rests so many times as long as that took. */
  private static final int REST = 4;

  /** More changes than this before a look are no edit: a script writes a file in its folder. */
  private static final int MAX_WAKE_UPS = 200;

  /** What could not be read is soon looked at again: nobody tells when it can be. */
  private static final Duration AGAIN = Duration.ofSeconds(1);

  private final Path folder;
  private final Supplier<Event.Look> scan;
  private final Supplier<Duration> rescan;
  private final Consumer<Event> inbox;

  /** The kernel's watches follow a folder, not its name: one that was replaced is watched anew. */
  private final DirectoryWatcher.Subscription changes;

  /** What was complained of at the last look that succeeded. */
  private List<String> known = List.of();

  private volatile boolean closed;

  private ServiceWatch(
      DirectoryWatcher watcher,
      Path folder,
      Supplier<Event.Look> scan,
      Supplier<Duration> rescan,
      Consumer<Event> inbox) {
    this.changes = watcher.subscribe();
    this.folder = folder;
    this.scan = scan;
    this.rescan = rescan;
    this.inbox = inbox;
  }

  /**
   * Begins to watch a folder and the folders in it; the first event comes at once.
   *
   * @param scan reads it, and may block
   * @param rescan how often it looks unasked
   */
  static ServiceWatch begin(
      DirectoryWatcher watcher,
      Path folder,
      Supplier<Event.Look> scan,
      Supplier<Duration> rescan,
      Consumer<Event> inbox) {
    ServiceWatch watch = new ServiceWatch(watcher, folder, scan, rescan, inbox);
    Thread.ofVirtual().name("koi-services").start(watch::run);
    return watch;
  }

  private void run() {
    Event.@Nullable Look before = null;
    try {
      while (!closed) {
        long begin = System.nanoTime();
        String unwatched = watchAll(); // before the scan, so that no change falls between
        Event.Look now = scan.get();
        if (now instanceof Event.Found f && !unwatched.isEmpty()) {
          now = f.withComplaints(append(f.complaints(), unwatched));
        }
        if (!now.equals(before)) {
          before = now;
          post(now instanceof Event.Found f ? fresh(f) : now);
        }
        long end = System.nanoTime();
        Duration pause = rescan.get();
        boolean again = now instanceof Event.Unread && AGAIN.compareTo(pause) < 0;
        if (changes.await((again ? AGAIN : pause).toNanos())) {
          drain(end + REST * (end - begin));
        }
      }
    } catch (ClosedWatchServiceException | InterruptedException _) {
      return; // closed
    } finally {
      changes.retain(Set.of());
    }
  }

  /** A look that began before it was closed may end when another folder is watched already. */
  synchronized void post(Event.Look look) {
    if (!closed) {
      inbox.accept(look);
    }
  }

  /** What was complained of before need not be said again because something else changed. */
  private Event.Found fresh(Event.Found now) {
    List<String> before = known;
    known = now.complaints();
    List<String> news = known.stream().filter(c -> !before.contains(c)).toList();
    return now.withComplaints(news);
  }

  private static List<String> append(List<String> list, String last) {
    return Stream.concat(list.stream(), Stream.of(last)).toList();
  }

  /** Until all is quiet. */
  private void drain(long earliest) throws InterruptedException {
    long latest = System.nanoTime() + MOST_NANOS;
    boolean changed = true;
    for (int wakeUps = 0; changed && !closed; wakeUps++) {
      if (wakeUps == MAX_WAKE_UPS) {
        changes.retain(Set.of()); // the next look watches again, before it reads
        TimeUnit.NANOSECONDS.sleep(Math.max(latest - System.nanoTime(), earliest - System.nanoTime()));
        return;
      }
      long now = System.nanoTime();
      if (now - latest > 0 && now - earliest > 0) {
        return;
      }
      changed = changes.await(Math.max(QUIET_NANOS, earliest - now));
    }
  }

  /** Says what could not be watched, or nothing. */
  private String watchAll() {
    Set<WatchKey> fresh = new HashSet<>();
    String complaint = "";
    try {
      if (Files.isDirectory(folder)) {
        fresh.add(changes.add(folder));
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder, Files::isDirectory)) {
          for (Path entry : entries) {
            watch(entry, fresh);
          }
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      complaint = "changes below " + folder + " are seen only every " + rescan.get() + ": " + e;
    }
    changes.retain(fresh);
    return complaint;
  }

  /** One that goes away meanwhile is no reason to leave the others unwatched: the folder tells of it. */
  private void watch(Path entry, Set<WatchKey> fresh) throws IOException {
    try {
      fresh.add(changes.add(entry));
    } catch (NoSuchFileException | NotDirectoryException _) {
      return; // it is gone, or another one
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    changes.signal();
  }
}
