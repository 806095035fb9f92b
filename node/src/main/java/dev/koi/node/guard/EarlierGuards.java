package dev.koi.node.guard;

import dev.koi.config.Configuration;
import dev.koi.core.lease.Watchdog;
import dev.koi.node.guard.Cells.Head;
import dev.koi.node.guard.EarlierCells.OfGroup;
import dev.koi.node.guard.EarlierCells.Sound;
import dev.koi.node.guard.EarlierCells.Unsound;
import dev.koi.node.port.Guards.Earlier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The guards of the run before (SAFETY R7). They are waited for, since what they are at work on is neither
 * promoted nor demoted; then they are ended, so that nobody but this daemon's own guards touches a service.
 */
final class EarlierGuards {

  /** Between two looks at the cells: nobody tells of a change of memory. */
  private static final Duration LOOK = Duration.ofMillis(5);

  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** They end, whatever they do. */
  private static final long END = 2;

  private final Path runDir;
  private final Cells cells;
  private final List<Guard> guards = new ArrayList<>();

  /** One of them, while it goes by this number. */
  private record Guard(ProcessHandle process, String which) {}

  private EarlierGuards(Path runDir, Cells cells) {
    this.runDir = runDir;
    this.cells = cells;
  }

  /**
   * Returns once none of them lives any more.
   *
   * @param cut Lcut: how long they may need where nobody can read what they do
   * @param log for people: what could not be read
   */
  static Legacy settle(Path runDir, Duration cut, Consumer<String> log) throws InterruptedException {
    try {
      Cells cells = Cells.open(runDir);
      return switch (EarlierCells.parse(cells.copy())) {
        case Unsound(String why) -> unreadable(runDir, why, cut, log);
        case Sound before -> new EarlierGuards(runDir, cells).settle(before, log);
      };
    } catch (NoSuchFileException _) {
      return unreadable(runDir, "it is gone", cut, log);
    } catch (IOException e) {
      return unreadable(runDir, String.valueOf(e.getMessage()), cut, log);
    }
  }

  /** Those that a predecessor left at work (SAFETY G7). */
  static EarlierGuards of(Path runDir, Cells cells, Sound before) {
    EarlierGuards found = new EarlierGuards(runDir, cells);
    found.find(before);
    return found;
  }

  private void find(Sound before) {
    for (int guard = 0; guard < before.pids().size(); guard++) {
      String which = String.valueOf(guard);
      ProcessHandle.of(before.pids().get(guard)).map(p -> new Guard(p, which)).ifPresent(guards::add);
    }
  }

  /** Kills them, now that others hold their cells. Returns whether they are gone. */
  boolean kill() throws InterruptedException {
    List<ProcessHandle> living = guards.stream().filter(this::lives).map(Guard::process).toList();
    living.forEach(ProcessHandle::destroyForcibly);
    return Exits.await(living, PATIENCE);
  }

  private static Legacy unreadable(Path runDir, String why, Duration cut, Consumer<String> log)
      throws InterruptedException {
    StrayGuards strays = new StrayGuards(runDir, log);
    if (strays.areThere()) {
      log.accept(
          "the guards of the run before are ended, and all that it left is killed: their file "
              + runDir.resolve(Cells.FILE) + " says nothing to this version, " + why);
      return new Legacy(null, List.of(), strays.end(cut));
    }
    if (Files.exists(runDir.resolve(Cells.FILE))) {
      log.accept(runDir.resolve(Cells.FILE) + " of the run before is not used: " + why);
    }
    return Legacy.NONE;
  }

  private Legacy settle(Sound before, Consumer<String> log) throws InterruptedException {
    before.complaints().forEach(c -> log.accept(runDir.resolve(Cells.FILE) + " of the run before: " + c));
    find(before);
    LastMeans last = last();
    if (guards.stream().anyMatch(this::lives)) {
      awaitSettled(before.longestCut());
      cells.set(Head.END, END);
      if (!awaitGone(PATIENCE)) {
        guards.stream().filter(this::lives).map(Guard::process).forEach(ProcessHandle::destroyForcibly);
        awaitGone(PATIENCE);
      }
    }
    return switch (EarlierCells.parse(cells.copy())) {
      case Unsound(String why) -> unreadable(runDir, why, Duration.ZERO, log);
      case Sound after -> new Legacy(after.trees(), earlier(before, after), last);
    };
  }

  /** What was armed is seen before they end, for they disarm it then; what became of it, after. */
  static List<Earlier> earlier(Sound before, Sound after) {
    Map<String, OfGroup> found =
        before.groups().stream().collect(Collectors.toMap(g -> g.group().text(), Function.identity()));
    return after.groups().stream()
        .map(
            g -> {
              OfGroup then = found.get(g.group().text());
              boolean armed = then != null && then.armed() && then.epoch().equals(g.epoch());
              return new Earlier(g.group(), g.epoch(), g.latch(), armed, g.phase());
            })
        .toList();
  }

  private void awaitSettled(Duration atMost) throws InterruptedException {
    long begin = System.nanoTime();
    boolean gone = false;
    while (!gone && System.nanoTime() - begin < atMost.toNanos() && !isSettled()) {
      gone = awaitGone(LOOK);
    }
  }

  private boolean isSettled() {
    return switch (EarlierCells.parse(cells.copy())) {
      case Unsound _ -> true;
      case Sound now -> now.isSettled();
    };
  }

  private boolean awaitGone(Duration atMost) throws InterruptedException {
    return Exits.await(guards.stream().filter(this::lives).map(Guard::process).toList(), atMost);
  }

  /** Its number may be a stranger's by now: only one that was begun as this guard is ended. */
  private boolean lives(Guard guard) {
    return !words(guard).isEmpty();
  }

  /** Its command line; empty if it is gone, or names no folder of ours. */
  private List<String> words(Guard guard) {
    List<String> words = CommandLine.of(guard.process(), runDir);
    boolean same = words.indexOf(CommandLine.GUARD) == 1 && words.get(3).equals(guard.which());
    return same ? words : List.of();
  }

  /** The watchdog device that one of them has fed lately; its path stands on the command line alone. */
  LastMeans last() {
    for (Guard guard : cells.get(Head.FED) == 0 ? List.<Guard>of() : guards) {
      List<String> words = words(guard);
      int at = words.indexOf("device");
      if (at > 3 && at + 1 < words.size()) {
        Duration timeout = Duration.ofSeconds(Math.max(1, cells.get(Head.TIMEOUT)));
        Configuration.Device fed =
            new Configuration.Device(words.get(at + 1), new Watchdog(timeout));
        return new LastMeans(fed, false);
      }
    }
    return LastMeans.NONE;
  }
}
