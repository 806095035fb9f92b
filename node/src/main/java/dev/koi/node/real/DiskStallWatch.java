package dev.koi.node.real;

import dev.koi.node.os.BackgroundThreads;
import dev.koi.node.os.DiskSleep;
import dev.koi.node.port.Event;
import dev.koi.node.port.Scripts.Launch;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Reports the checks of templates that are late while a disk stalls. A disk stalls if a thread that
 * descends from the launcher stays in one uninterruptible sleep for a second. The threads of all
 * services count, because a server leaves the session of the script that started it.
 *
 * <p>A user's own check is left out, since its time-out may be meant to find a dead disk.
 */
final class DiskStallWatch implements AutoCloseable {
  private final Map<Long, String> folders = new HashMap<>();
  private final Consumer<Event> inbox;
  private final ExecutorService sampler =
      Executors.newSingleThreadExecutor(new BackgroundThreads("koi-stalls"));
  private Future<?> sampling = CompletableFuture.completedFuture(true);
  private Set<Long> earlierChecks = Set.of();

  /** Only the sampler's thread uses it. */
  private Set<DiskSleep> earlierSleeps = Set.of();

  DiskStallWatch(Consumer<Event> inbox) {
    this.inbox = inbox;
  }

  void add(Launch check) {
    folders.put(check.id(), check.folder());
  }

  /** To be called once a second. It reads no file, so the caller may hold a lock. */
  void tick(LongPredicate isRunning, OptionalLong launcher) {
    folders.keySet().removeIf(id -> !isRunning.test(id));
    Map<Long, String> late = new HashMap<>(folders);
    late.keySet().retainAll(earlierChecks);
    earlierChecks = Set.copyOf(folders.keySet());
    if (!late.isEmpty() && sampling.isDone() && !sampler.isShutdown()) {
      sampling = sampler.submit(() -> sample(late, launcher));
    }
  }

  private void sample(Map<Long, String> late, OptionalLong launcher) {
    late.values().removeIf(folder -> !Files.exists(Path.of(folder, ".template")));
    Set<DiskSleep> sleeps = late.isEmpty() ? Set.of() : readSleeps(launcher);
    if (!Collections.disjoint(sleeps, earlierSleeps)) {
      late.keySet().forEach(id -> inbox.accept(new Event.DiskStalled(id)));
    }
    earlierSleeps = sleeps;
  }

  private static Set<DiskSleep> readSleeps(OptionalLong launcher) {
    Set<DiskSleep> sleeps = new HashSet<>();
    try {
      launcher.stream()
          .mapToObj(ProcessHandle::of)
          .flatMap(Optional::stream)
          .flatMap(ProcessHandle::descendants)
          .forEach(process -> addSleeps(process.pid(), sleeps));
    } catch (RuntimeException _) {
      // Without a free descriptor /proc cannot be listed, and the checks keep their time-outs.
    }
    return sleeps;
  }

  private static void addSleeps(long pid, Set<DiskSleep> sleeps) {
    File[] tasks = new File("/proc/" + pid + "/task").listFiles();
    for (File task : tasks == null ? new File[0] : tasks) {
      DiskSleep.of(task.toPath()).ifPresent(sleeps::add);
    }
  }

  @Override
  public void close() {
    sampler.shutdown();
  }
}
