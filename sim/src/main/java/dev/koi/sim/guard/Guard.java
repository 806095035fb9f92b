package dev.koi.sim.guard;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.port.GuardWord;
import dev.koi.sim.Chance;
import dev.koi.sim.Timeline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.TreeMap;
import java.util.function.Consumer;

/** One guard: a process that beats, looks at all cells, and sleeps until something is due. */
final class Guard {

  private static final Duration MINUTE = Duration.ofMinutes(1);

  final int index;
  final Machine machine;
  private final Board board;
  private final Scheduler scheduler;
  private final Consumer<GuardWord> daemon;
  private final TreeMap<GroupName, Vigil> vigils = new TreeMap<>();
  private final Announcement gone = new Announcement();
  private final Deque<Runnable> heard = new ArrayDeque<>();
  private final Deque<Runnable> ended = new ArrayDeque<>();
  private boolean isPaused;
  private boolean isDead;
  private boolean isPeerLost;
  private long planned = Long.MAX_VALUE;
  private long turns;

  /** Boot time at which it started, or went on after standing still. */
  private long woke;

  /** Of one guard, what all may read. */
  static final class Vital {

    /** Boot time; who never was there has not beaten for long. */
    long beat = -2 * MINUTE.toNanos();

    long worst;
    long worstThisMinute;
    long minuteBegan;
    boolean lives;

    /** Tells it that the other one has died. */
    Runnable wake = () -> {};
  }

  /**
   * A guard that begins now, and arms what the one before it had armed.
   *
   * @param daemon hears it while it lives
   */
  Guard(int index, Board board, Machine machine, Scheduler scheduler, Consumer<GuardWord> daemon) {
    this.index = index;
    this.board = board;
    this.machine = machine;
    this.scheduler = scheduler;
    this.daemon = daemon;
  }

  /** Runs a guard's turns. Times are in nanoseconds. */
  interface Scheduler {

    long now();

    void at(long when, Runnable what);

    /** How late the next turn begins. */
    long wakeDelay();
  }

  /** Where it runs. */
  record Surroundings(Machine machine, Timeline timeline, Chance chance) implements Scheduler {

    @Override
    public long now() {
      return timeline.now();
    }

    @Override
    public void at(long when, Runnable what) {
      timeline.at(when, what);
    }

    @Override
    public long wakeDelay() {
      return chance.micros(20, 300);
    }
  }

  void begin() {
    vital().lives = true;
    vital().wake = () -> hear(() -> {});
    vital().beat = machine.now().boot();
    woke = vital().beat;
    for (Cell cell : board.cells.values()) {
      if (cell.owner != null && cell.owner == index) {
        cell.owner = null;
      }
      boolean wasArmed = cell.isArmed();
      cell.armed[index] = Epoch.NONE; // that was the guard before this one
      if (wasArmed) {
        vigil(cell).arm(cell.epoch(), true);
      }
    }
    sleep(Duration.ZERO);
  }

  Vital vital() {
    return board.guards[index];
  }

  Vigil vigil(Cell cell) {
    return vigils.computeIfAbsent(cell.group, _ -> new Vigil(this, cell));
  }

  boolean isDead() {
    return isDead;
  }

  boolean isWatching() {
    return !isDead && !isPaused;
  }

  boolean isDaemonGone() {
    return board.isDaemonGone;
  }

  boolean awaitsSuccessor() {
    return board.awaitsSuccessor;
  }

  /** The other one is dead, or late. */
  boolean isPeerLost() {
    return isPeerLost;
  }

  /** How long it has run without standing still (SAFETY S3). */
  Duration awake() {
    return Duration.ofNanos(machine.now().boot() - woke);
  }

  /** Starts a child, which also runs while this guard stands still. */
  void fork(Runnable child) {
    scheduler.at(scheduler.now() + scheduler.wakeDelay(), child);
  }

  void tell(GuardWord word) {
    daemon.accept(word);
  }

  /** Something wakes it: a request, the daemon's death. */
  void hear(Runnable what) {
    heard.add(what);
    wakeAt(scheduler.now() + scheduler.wakeDelay());
  }

  /** A program has ended. A turn serves the requests first. */
  void reap(Runnable what) {
    ended.add(what);
    wakeAt(scheduler.now() + scheduler.wakeDelay());
  }

  void kill() {
    if (!isDead) {
      isDead = true;
      vital().lives = false;
      machine.say(() -> "guard " + index + " is dead");
      board.guards[1 - index].wake.run();
    }
  }

  void pause() {
    if (isWatching()) {
      isPaused = true;
      machine.say(() -> "guard " + index + " stands still");
    }
  }

  void resume() {
    if (isPaused) {
      isPaused = false;
      machine.say(() -> "guard " + index + " goes on");
      turn();
    }
  }

  private void turn() {
    if (!isWatching()) {
      return;
    }
    Moment now = machine.now();
    beat(now);
    int peer = 1 - index;
    boolean isLate = board.silence(peer, now).compareTo(board.budget.dividedBy(2)) > 0;
    isPeerLost = !board.guards[peer].lives || isLate;
    while (!heard.isEmpty()) {
      heard.remove().run();
    }
    while (!ended.isEmpty()) {
      ended.remove().run();
    }
    if (board.isOver) {
      vigils.values().forEach(Vigil::forget);
      kill();
      return;
    }
    Duration wake = tellOfDeath(board.budget.dividedBy(8));
    for (Vigil vigil : vigils.values()) {
      wake = vigil.turn(wake);
    }
    sleep(wake);
  }

  private void beat(Moment now) {
    Vital vital = vital();
    long late = Math.max(0, scheduler.now() - planned);
    if (now.boot() - vital.minuteBegan > MINUTE.toNanos()) {
      vital.minuteBegan = now.boot();
      vital.worst = vital.worstThisMinute;
      vital.worstThisMinute = 0;
    }
    vital.worstThisMinute = Math.max(vital.worstThisMinute, late);
    vital.worst = Math.max(vital.worst, late);
    long budget = board.budget.toNanos();
    if (now.boot() - vital.beat > budget / 2 && now.boot() - woke > 2 * budget) {
      woke = now.boot(); // stalls in a row count as one
    }
    vital.beat = now.boot();
  }

  private Duration tellOfDeath(Duration wake) {
    if (!board.isDaemonGone || board.awaitsSuccessor) {
      return wake;
    }
    if (board.teller == null || isPeerLost) {
      board.teller = index;
    }
    return board.teller == index
        ? Vigil.least(wake, gone.say(machine, "gone", board.daemonGone, board.electorWait))
        : wake;
  }

  private void sleep(Duration wake) {
    planned = Long.MAX_VALUE;
    wakeAt(scheduler.now() + Math.max(0, wake.toNanos()) + scheduler.wakeDelay());
  }

  private void wakeAt(long when) {
    if (when < planned) {
      planned = when;
      long mine = ++turns;
      scheduler.at(
          when,
          () -> {
            if (mine == turns) {
              turn();
            }
          });
    }
  }
}
