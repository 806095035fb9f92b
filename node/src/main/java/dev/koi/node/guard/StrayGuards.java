package dev.koi.node.guard;

import dev.koi.config.Configuration;
import dev.koi.core.lease.Watchdog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Guards of a run before whose cells nobody can read: another version wrote them, or they were removed.
 * They work on all the same, and would one day end what this run has promoted. How far they are they cannot
 * tell, so they get all the time that the rules give them (SAFETY R7), and what that run left is killed: what
 * it had promoted, its state knows, and the services are demoted next.
 */
final class StrayGuards {

  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** For a device that is no longer configured: as long as any driver takes, since nothing counts on it. */
  private static final Watchdog UNKNOWN = new Watchdog(Duration.ofSeconds(60));

  private final Path runDir;
  private final Consumer<String> log;
  private final List<ProcessHandle> guards;

  StrayGuards(Path runDir, Consumer<String> log) {
    this.runDir = runDir;
    this.log = log;
    this.guards = CommandLine.find(CommandLine.GUARD, runDir);
  }

  boolean areThere() {
    return !guards.isEmpty();
  }

  /**
   * Returns once none of them lives any more.
   *
   * @param cut Lcut
   * @return what they were left to
   */
  LastMeans end(Duration cut) throws InterruptedException {
    Exits.await(guards, cut);
    LastMeans last = last();
    // Not the holder of the watchdog device: the last close would feed it (SAFETY G5).
    List<ProcessHandle> scripts =
        guards.stream().flatMap(ProcessHandle::descendants).filter(p -> !CommandLine.isHolder(p)).toList();
    guards.stream().filter(this::lives).forEach(ProcessHandle::destroyForcibly);
    scripts.forEach(ProcessHandle::destroyForcibly);
    if (!Exits.await(guards, PATIENCE) || !killAll()) {
      log.accept("something of the run before outlives SIGKILL, as what waits for a hung disk does");
    }
    return last;
  }

  /**
   * All that it began descends from its launcher, which lives as long as any of them does. What is killed may
   * have begun others in that instant.
   */
  private boolean killAll() throws InterruptedException {
    long begin = System.nanoTime();
    List<ProcessHandle> left = descendants();
    while (!left.isEmpty() && System.nanoTime() - begin < PATIENCE.toNanos()) {
      left.forEach(ProcessHandle::destroyForcibly);
      Exits.await(left, PATIENCE);
      left = descendants();
    }
    return left.isEmpty();
  }

  private List<ProcessHandle> descendants() {
    return CommandLine.find(CommandLine.LAUNCHER, runDir).stream()
        .flatMap(ProcessHandle::descendants)
        .toList();
  }

  private boolean lives(ProcessHandle guard) {
    return !CommandLine.of(guard, runDir).isEmpty();
  }

  /** The watchdog device that one of them has open: it is to be fed on. */
  private LastMeans last() {
    for (ProcessHandle guard : guards) {
      List<String> words = CommandLine.of(guard, runDir);
      int at = words.indexOf("device");
      if (at > 3 && at + 1 < words.size() && hasOpen(guard, Path.of(words.get(at + 1)))) {
        return new LastMeans(new Configuration.Device(words.get(at + 1), UNKNOWN), false);
      }
    }
    return LastMeans.NONE;
  }

  private static boolean hasOpen(ProcessHandle guard, Path device) {
    try (Stream<Path> open = Files.list(CommandLine.proc(guard).resolve("fd"))) {
      return open.anyMatch(descriptor -> leadsTo(descriptor, device));
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean leadsTo(Path descriptor, Path device) {
    try {
      return Files.isSameFile(descriptor, device);
    } catch (IOException _) {
      return false;
    }
  }
}
