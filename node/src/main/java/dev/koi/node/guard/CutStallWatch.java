package dev.koi.node.guard;

import dev.koi.core.guard.GuardPhase;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.node.os.BackgroundThreads;
import dev.koi.node.os.DiskSleep;
import dev.koi.node.port.GuardWord;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a cut waits for a disk, so that messages can say so. It does once a thread in
 * the group's cgroups stays in one uninterruptible sleep between two samples, and until no thread
 * is in any.
 */
final class CutStallWatch implements AutoCloseable {
  private static final long PERIOD_MILLIS = 100;

  private final Supplier<@Nullable Path> trees;
  private final Consumer<GuardWord> words;
  private final Map<GroupName, Future<?>> cuts = new HashMap<>();
  private final ScheduledExecutorService sampler =
      new ScheduledThreadPoolExecutor(
          1, new BackgroundThreads("koi-cut-stalls"), new ThreadPoolExecutor.DiscardPolicy());

  /** {@code trees} gives null without cgroup v2, and then nothing is found. */
  CutStallWatch(Supplier<@Nullable Path> trees, Consumer<GuardWord> words) {
    this.trees = trees;
    this.words = words;
  }

  /** Watches a group from the start of its cut until both guards are through with it. */
  synchronized void follow(GuardWord word) {
    if (word instanceof GuardWord.Entered entered && isCut(entered.phase())) {
      cuts.computeIfAbsent(entered.group(), group -> start(new Cut(group, entered.epoch())));
    } else if (word instanceof GuardWord.Disarmed disarmed && cuts.containsKey(disarmed.group())) {
      cuts.remove(disarmed.group()).cancel(false);
    }
  }

  private static boolean isCut(GuardPhase phase) {
    return phase == GuardPhase.CUTTING || phase == GuardPhase.UNCONFIRMED;
  }

  private Future<?> start(Cut cut) {
    return sampler.scheduleWithFixedDelay(
        cut::sample, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  private static void addSleeps(File cgroup, Set<DiskSleep> sleeps) {
    try {
      for (String thread : Files.readAllLines(cgroup.toPath().resolve("cgroup.threads"))) {
        DiskSleep.of(Path.of("/proc", thread)).ifPresent(sleeps::add);
      }
    } catch (IOException _) {
      return; // the guards remove a tree once it is empty
    }
    File[] inner = cgroup.listFiles(File::isDirectory);
    for (File each : inner == null ? new File[0] : inner) {
      addSleeps(each, sleeps);
    }
  }

  @Override
  public void close() {
    sampler.shutdown();
  }

  /** Only the sampler's thread uses it. */
  private final class Cut {
    private final GroupName group;
    private final Epoch epoch;
    private Set<DiskSleep> earlier = Set.of();
    private boolean waits;

    Cut(GroupName group, Epoch epoch) {
      this.group = group;
      this.epoch = epoch;
    }

    void sample() {
      Set<DiskSleep> sleeps = new HashSet<>();
      Path folder = trees.get();
      if (folder != null) {
        addSleeps(folder.resolve(group.text()).toFile(), sleeps);
        addSleeps(new File(folder + "-guard", group.text()), sleeps);
      }
      if (waits ? sleeps.isEmpty() : !Collections.disjoint(sleeps, earlier)) {
        waits = !waits;
        words.accept(new GuardWord.DiskWait(group, epoch, waits));
      }
      earlier = sleeps;
    }
  }
}
