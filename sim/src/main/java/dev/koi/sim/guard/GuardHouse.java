package dev.koi.sim.guard;

import dev.koi.core.name.Epoch;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Guards;
import dev.koi.node.port.Guards.Earlier;
import dev.koi.node.port.Scripts;
import dev.koi.sim.Chance;
import dev.koi.sim.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The guards of one boot of a machine: those of each run of its daemon, one run after the other. */
public final class GuardHouse {

  /** Between two looks at the guards of the run before. */
  private static final long LOOK_NANOS = 5_000_000;

  /** How long they may take to end when they are told. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final Guard.Surroundings around;
  private final Duration budget;
  private Board board;
  private @Nullable Armoury armoury;

  /**
   * No guards yet.
   *
   * @param budget K until a group says otherwise
   */
  public GuardHouse(Machine machine, Timeline timeline, Chance chance, Duration budget) {
    this.around = new Guard.Surroundings(machine, timeline, chance);
    this.budget = budget;
    this.board = new Board(budget);
  }

  /**
   * What a daemon begins with.
   *
   * @param refusal why the launcher of this daemon does not begin something here and now, null: it does
   */
  public record Watch(Guards guards, Function<Scripts.Place, @Nullable String> refusal) {}

  /** Waits until the guards of the run before are through, ends them, and begins two others. */
  public void begin(Daemon daemon, Consumer<Watch> then) {
    Moment began = now();
    List<Earlier> before = earlier(board);
    Duration cut = board.longestCut();
    daemon.work(() -> awaitSettled(new Succession(daemon, then, before, cut, began)));
  }

  /**
   * Replaces the guards of a predecessor with two that go on with the same cells (SAFETY G7).
   *
   * @return null if they have begun to end an epoch: then the daemon must {@link #begin} as after a crash
   */
  public @Nullable Watch takeOver(Daemon daemon) {
    Board kept = board;
    if (kept.cells.values().stream().anyMatch(cell -> cell.isArmed() && cell.phase != null)) {
      return null;
    }
    guards().forEach(Guard::kill);
    kept.isDaemonGone = false;
    kept.awaitsSuccessor = false;
    Armoury mine = new Armoury(kept, around, daemon, earlier(kept));
    armoury = mine;
    mine.inherit();
    mine.sentries().forEach(Sentry::begin);
    return new Watch(mine, place -> kept.refusal(place, now()));
  }

  private record Succession(
      Daemon daemon, Consumer<Watch> then, List<Earlier> before, Duration cut, Moment began) {}

  private void awaitSettled(Succession next) {
    boolean late = now().since(next.began).compareTo(next.cut) >= 0;
    if (late || board.isSettled() || isDeserted()) {
      board.isOver = true;
      Moment told = now();
      awaitGone(next, told);
    } else {
      later(next, () -> awaitSettled(next));
    }
  }

  private void awaitGone(Succession next, Moment told) {
    if (!isDeserted()) {
      if (now().since(told).compareTo(PATIENCE) < 0) {
        later(next, () -> awaitGone(next, told));
        return;
      }
      guards().forEach(Guard::kill);
    }
    succeed(next);
  }

  private void later(Succession next, Runnable what) {
    around.timeline().after(LOOK_NANOS, () -> next.daemon.work(what));
  }

  private void succeed(Succession next) {
    List<Earlier> after = new ArrayList<>();
    Board fresh = new Board(budget);
    for (Earlier group : earlier(board)) {
      boolean armed =
          next.before.stream()
              .anyMatch(b -> b.group().equals(group.group()) && b.epoch().equals(group.epoch()) && b.armed());
      Earlier left = new Earlier(group.group(), group.epoch(), group.latch(), armed, group.phase());
      after.add(left);
      Cell cell = fresh.cell(group.group());
      cell.latch = group.latch();
      cell.left = left.isEnded() ? Epoch.NONE : group.epoch();
      cell.leftArmed = armed;
    }
    board = fresh;
    Armoury mine = new Armoury(fresh, around, next.daemon, after);
    armoury = mine;
    mine.sentries().forEach(Sentry::begin);
    next.then.accept(new Watch(mine, place -> fresh.refusal(place, now())));
  }

  private static List<Earlier> earlier(Board board) {
    return board.cells.values().stream().map(GuardHouse::earlier).toList();
  }

  private static Earlier earlier(Cell cell) {
    return cell.what == null
        ? new Earlier(cell.group, cell.left, cell.latch, cell.leftArmed, null)
        : new Earlier(cell.group, cell.epoch(), cell.latch, cell.isArmed(), cell.phase);
  }

  /** The daemon is dead: its guards see it at once. */
  public void daemonGone() {
    board.isDaemonGone = true;
    guards().forEach(guard -> guard.hear(() -> {}));
  }

  /** Kills one, if it is there. */
  public void kill(int which) {
    for (Sentry sentry : sentries()) {
      Guard guard = sentry.guard();
      if (sentry.index() == which && guard != null) {
        guard.kill();
        sentry.lookAfter();
      }
    }
  }

  /** One stands still. */
  public void pause(int which) {
    guards().stream().filter(guard -> guard.index == which).forEach(Guard::pause);
  }

  /** All go on. */
  public void resume() {
    guards().forEach(Guard::resume);
  }

  /** The machine loses power. */
  public void powerOff() {
    guards().forEach(Guard::kill);
  }

  /** Whether any of them can do something now. */
  public boolean isWatching() {
    return guards().stream().anyMatch(Guard::isWatching);
  }

  /** Whether this node gives way to any whose guards were punctual. */
  public boolean wereLate() {
    return board.wasLate();
  }

  private boolean isDeserted() {
    return guards().stream().allMatch(Guard::isDead);
  }

  private List<Sentry> sentries() {
    return armoury == null ? List.of() : armoury.sentries();
  }

  private List<Guard> guards() {
    List<Guard> guards = new ArrayList<>();
    for (Sentry sentry : sentries()) {
      Guard guard = sentry.guard();
      if (guard != null) {
        guards.add(guard);
      }
    }
    return guards;
  }

  private Moment now() {
    return around.machine().now();
  }
}
