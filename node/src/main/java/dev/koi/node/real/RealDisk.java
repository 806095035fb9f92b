package dev.koi.node.real;

import dev.koi.node.os.BackgroundThreads;
import dev.koi.node.port.Disk;
import dev.koi.node.port.Event;
import dev.koi.node.port.HistoryFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The state folder, and the one thread that writes in it. */
public final class RealDisk implements Disk, AutoCloseable {

  private static final long CLOSE_SECONDS = 10;

  /** If the last write of a history takes longer, its file stays as it was. */
  private static final long HISTORY_CLOSE_SECONDS = 2;

  private final Path folder;
  private final FolderLock lock;
  private final Consumer<Event> inbox;
  private final RealHistoryFile history;
  private final RealHistoryFile delays;
  private final ExecutorService historyWriter =
      Executors.newSingleThreadExecutor(new BackgroundThreads("koi-history"));
  private final AtomicLong longestFlushNanos = new AtomicLong();

  /** What was written to. Of the writer alone, until it has ended. */
  private final Map<Path, VersionFile> files = new HashMap<>();

  /** One thread: saves are durable in the order of the calls. Not a virtual one: fsync holds its carrier. */
  private final ExecutorService writer =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().name("koi-disk").daemon().factory());

  /**
   * Takes the folder, which is made when missing (mode 0700).
   *
   * @throws IOException if it cannot be made, or another daemon owns it
   */
  public RealDisk(Path folder, Consumer<Event> inbox) throws IOException {
    this.folder = folder;
    this.inbox = inbox;
    this.lock = FolderLock.take(folder);
    this.history = new RealHistoryFile(folder.resolve("failovers"), historyWriter);
    this.delays = new RealHistoryFile(folder.resolve("delays"), historyWriter);
  }

  @Override
  public HistoryFile history() {
    return history;
  }

  @Override
  public HistoryFile delays() {
    return delays;
  }

  /** A flush in this folder has ended. Any thread may call it. */
  public void flushed(Duration took) {
    longestFlushNanos.accumulateAndGet(took.toNanos(), Math::max);
  }

  @Override
  public Duration takeLongestFlush() {
    return Duration.ofNanos(longestFlushNanos.getAndSet(0));
  }

  /** Reads a file of a state folder without taking the folder; null if it is missing. */
  public static byte @Nullable [] peek(Path file) throws IOException {
    return VersionFile.latest(file);
  }

  @Override
  public byte @Nullable [] read(String name) throws IOException {
    return VersionFile.latest(file(name));
  }

  /** Reads a file of a state folder that a running daemon has locked. */
  public static byte @Nullable [] readIn(Path folder, String name) throws IOException {
    return VersionFile.latest(folder.resolve(name));
  }

  @Override
  public void save(String name, byte[] content, long ticket) {
    Path target = file(name);
    writer.execute(
        () -> {
          long began = System.nanoTime();
          VersionFile file = files.computeIfAbsent(target, VersionFile::new);
          try {
            file.save(content);
            flushed(Duration.ofNanos(System.nanoTime() - began));
          } catch (IOException e) {
            inbox.accept(new Event.SaveFailed(ticket, "cannot save " + target + ": " + e));
            return;
          }
          inbox.accept(new Event.Saved(ticket));
          file.keepReserve();
        });
  }

  private Path file(String name) {
    boolean plain = !name.isEmpty() && name.indexOf('/') < 0 && !name.startsWith(".");
    if (!plain || name.equals(FolderLock.FILE) || name.endsWith(".new")) {
      throw new IllegalArgumentException("not a name for a state file: " + name);
    }
    return folder.resolve(name);
  }

  /** Finishes what was asked for, then gives the folder up. */
  @Override
  public void close() throws IOException {
    writer.shutdown();
    try {
      historyWriter.shutdown();
      var _ = historyWriter.awaitTermination(HISTORY_CLOSE_SECONDS, TimeUnit.SECONDS);
      if (!writer.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException("the disk of " + folder + " did not finish within " + CLOSE_SECONDS + " s");
      }
      for (VersionFile file : files.values()) {
        file.close();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while the disk finished", e);
    } finally {
      lock.close();
    }
  }
}
