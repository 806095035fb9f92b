package dev.koi.sim.guard;

import dev.koi.core.time.Moment;
import dev.koi.node.port.GuardWord;
import dev.koi.sim.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One of the two guards as its daemon has it: one that dies, or does not beat for K, is ended and begun
 * again, the first time at once.
 */
final class Sentry {

  private static final Duration CALM = Duration.ofMinutes(1);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final int MOST_DOUBLINGS = 6;

  private final int index;
  private final Board board;
  private final Guard.Surroundings around;
  private final Daemon daemon;
  private final Armoury armoury;
  private @Nullable Guard current;
  private boolean isThere;
  private boolean isSuspected;
  private boolean isOver;
  private Moment begun = Moment.ofNanos(0);
  private int deaths;
  private long heardAt;

  Sentry(int index, Board board, Guard.Surroundings around, Daemon daemon, Armoury armoury) {
    this.index = index;
    this.board = board;
    this.around = around;
    this.daemon = daemon;
    this.armoury = armoury;
  }

  @Nullable Guard guard() {
    return current;
  }

  boolean isThere() {
    return isThere;
  }

  void begin() {
    Guard next = new Guard(index, board, around.machine(), around, this::heard);
    current = next;
    begun = around.machine().now();
    next.begin();
    worker(around.chance().micros(100, 5_000), () -> hello(next));
  }

  private void hello(Guard who) {
    if (who == current && !who.isDead()) {
      isThere = true;
      armoury.heard(this, new GuardWord.Hello(index, List.of()));
    }
  }

  /** To a dead one it is lost; the next one begins with what the cells say. */
  void send(Cell cell, Consumer<Vigil> request) {
    Guard to = current;
    if (to != null) {
      to.hear(() -> request.accept(to.vigil(cell)));
    }
  }

  /** In the order in which it was said. */
  private void heard(GuardWord word) {
    heardAt = Math.max(heardAt, around.timeline().now() + around.chance().micros(5, 300));
    around.timeline().at(heardAt, () -> daemon.work(() -> armoury.heard(this, word)));
  }

  /** Its beat is older than K. When all of the machine stood still, the guards need a moment too. */
  void suspect() {
    Guard who = current;
    if (!isThere || isSuspected || who == null) {
      return;
    }
    isSuspected = true;
    long beat = who.vital().beat;
    worker(
        board.budget.toNanos() / 4,
        () -> {
          isSuspected = false;
          if (who == current && beat == who.vital().beat) {
            died(who, "it was late for K, and was ended");
          }
        });
  }

  /** It was killed by a stranger: the daemon sees it at once. */
  void lookAfter() {
    Guard who = current;
    if (who != null && who.isDead()) {
      worker(around.chance().micros(20, 2_000), () -> died(who, "it was killed"));
    }
  }

  private void died(Guard who, String why) {
    if (who != current || isOver) {
      return;
    }
    who.kill();
    current = null;
    isThere = false;
    Moment now = around.machine().now();
    deaths = now.since(begun).compareTo(CALM) < 0 ? deaths + 1 : 1;
    long pause = deaths == 1 ? 0 : FIRST_PAUSE.toNanos() << Math.min(deaths - 2, MOST_DOUBLINGS);
    worker(
        pause + around.chance().micros(1_000, 30_000),
        () -> {
          if (!isOver) {
            begin();
          }
        });
    armoury.lost(this, why);
  }

  /** None is begun in its place. */
  void retire() {
    isOver = true;
  }

  int index() {
    return index;
  }

  /** Something that a thread of the daemon does after a while. */
  private void worker(long nanos, Runnable what) {
    Timeline timeline = around.timeline();
    timeline.after(nanos, () -> daemon.work(what));
  }
}
