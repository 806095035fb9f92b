package dev.koi.services.template;

import dev.koi.services.TemplateStamp;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A moment in which no script of a service is loading its helper files, and none starts. Files that
 * are replaced in it are never mixed with those of the previous release.
 *
 * <p>It is a lock on the service's stamp, for which the launcher waits after it has entered the
 * folder (guard/common/scripts.c). The holder must not open the stamp: closing it ends the lock.
 */
final class ScriptPause implements AutoCloseable {

  /** Scripts load their helper files first. One that has run for this long has done so. */
  private static final Duration LOADING_TIME = Duration.ofSeconds(3);

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RETRY = Duration.ofMillis(70);

  private final FileChannel stamp;

  private ScriptPause(FileChannel stamp) {
    this.stamp = stamp;
  }

  /** Waits for such a moment. Scripts are not held back while it waits. */
  static ScriptPause begin(Path service) throws IOException {
    Path folder = service.toRealPath();
    Map<Long, Long> firstSeen = new HashMap<>();
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (System.nanoTime() - end < 0) {
      if (haveLoaded(scriptsIn(folder), firstSeen)) {
        FileChannel stamp =
            FileChannel.open(folder.resolve(TemplateStamp.FILE_NAME), StandardOpenOption.WRITE);
        boolean paused = false;
        try {
          paused = stamp.tryLock() != null && haveLoaded(scriptsIn(folder), firstSeen);
          if (paused) {
            return new ScriptPause(stamp);
          }
        } finally {
          if (!paused) {
            stamp.close();
          }
        }
      }
      sleep();
    }
    throw new IOException(
        "scripts kept starting in %s for %d s, so its files were not replaced"
            .formatted(service, TIMEOUT.toSeconds()));
  }

  private static boolean haveLoaded(Set<Long> scripts, Map<Long, Long> firstSeen) {
    long now = System.nanoTime();
    firstSeen.keySet().retainAll(scripts);
    scripts.forEach(pid -> firstSeen.putIfAbsent(pid, now));
    return firstSeen.values().stream().allMatch(since -> now - since >= LOADING_TIME.toNanos());
  }

  /** The processes that work in the folder, without their children. */
  private static Set<Long> scriptsIn(Path folder) throws IOException {
    Set<Long> inside = new HashSet<>();
    try (DirectoryStream<Path> processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
      for (Path process : processes) {
        if (worksIn(process, folder)) {
          inside.add(Long.valueOf(process.getFileName().toString()));
        }
      }
    }
    return inside.stream()
        .filter(pid -> !inside.contains(parentOf(pid)))
        .collect(Collectors.toSet());
  }

  private static boolean worksIn(Path process, Path folder) {
    try {
      return Files.readSymbolicLink(process.resolve("cwd")).equals(folder);
    } catch (IOException _) {
      return false; // it has ended, or belongs to another user
    }
  }

  private static long parentOf(long pid) {
    return ProcessHandle.of(pid).flatMap(ProcessHandle::parent).map(ProcessHandle::pid).orElse(0L);
  }

  private static void sleep() throws InterruptedIOException {
    try {
      Thread.sleep(RETRY);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for a script");
    }
  }

  @Override
  public void close() throws IOException {
    stamp.close();
  }
}
