package dev.koi.drivers.kit.io;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/**
 * Writes small files that protect no data, without waiting for a stalled disk. Until a text is
 * written, it is read from memory.
 */
public final class DeferredWrites {
  public static final DeferredWrites FILES = new DeferredWrites(Disk::tryWrite);

  /** A working disk has the text by then, so that other processes see it and errors are known. */
  private static final long WAIT_MILLIS = 500;

  private record Pending(String text, long since) {}

  private final BiPredicate<Path, String> disk;
  private final Map<Path, Pending> pending = new HashMap<>();

  DeferredWrites(BiPredicate<Path, String> disk) {
    this.disk = disk;
  }

  public String read(Path file) {
    synchronized (this) {
      Pending write = pending.get(file);
      if (write != null) {
        return write.text();
      }
    }
    return Disk.read(file);
  }

  /** Returns false if the write is known to have failed. */
  public boolean write(Path file, String text) {
    synchronized (this) {
      Pending earlier = pending.get(file);
      pending.put(file, new Pending(text, earlier == null ? Time.millis() : earlier.since()));
      if (earlier != null) {
        return true;
      }
    }
    long wait = Math.max(1, WAIT_MILLIS - longestWait().toMillis());
    CompletableFuture<Boolean> written = new CompletableFuture<>();
    Background.THREADS.execute(() -> written.complete(writeLatest(file)));
    return written.completeOnTimeout(true, wait, TimeUnit.MILLISECONDS).join();
  }

  private boolean writeLatest(Path file) {
    while (true) {
      String text = read(file);
      boolean written = disk.test(file, text);
      synchronized (this) {
        String latest = read(file);
        if (latest.equals(text)) {
          pending.remove(file);
          return written;
        }
        pending.put(file, new Pending(latest, Time.millis()));
      }
    }
  }

  synchronized Duration longestWait() {
    long now = Time.millis();
    return Duration.ofMillis(
        pending.values().stream().mapToLong(write -> now - write.since()).max().orElse(0));
  }
}
