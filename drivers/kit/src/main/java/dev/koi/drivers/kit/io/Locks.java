package dev.koi.drivers.kit.io;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Keeps other threads and processes from the same work. A lock ends with its process. */
public final class Locks {
  /** Closing any descriptor of a file ends the process's lock, so only one thread may open it. */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private Locks() {}

  /** Returns false, and does nothing, if another one holds the lock. */
  public static boolean tryWith(Path file, Runnable work) {
    if (!HELD.add(file)) {
      return false;
    }
    // With CREATE, even opening a file that exists waits for a frozen file system.
    try (FileChannel channel =
        Files.exists(file)
            ? FileChannel.open(file, StandardOpenOption.WRITE)
            : FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      if (channel.tryLock() == null) {
        return false;
      }
      work.run();
      return true;
    } catch (IOException e) {
      throw Disk.failure("lock", file, e);
    } finally {
      HELD.remove(file);
    }
  }

  /** Waits for the lock. */
  public static <T> T with(Path file, Supplier<T> work) {
    List<T> result = new ArrayList<>();
    while (!tryWith(file, () -> result.add(work.get()))) {
      Time.sleep(50);
    }
    return result.getFirst();
  }
}
