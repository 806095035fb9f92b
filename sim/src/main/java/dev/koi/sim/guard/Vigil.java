package dev.koi.sim.guard;

import dev.koi.core.guard.GuardPhase;
import dev.koi.core.name.Epoch;
import dev.koi.core.time.Moment;
import dev.koi.node.port.GuardWord;
import dev.koi.node.port.Guards;
import dev.koi.node.port.Guards.Handover;
import dev.koi.node.port.Scripts;
import dev.koi.node.port.Scripts.Tree;
import java.time.Duration;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What one guard does about one cell: keeps the deadlines of the epoch that it has armed. */
final class Vigil {

  private static final Duration NEVER = Duration.ofHours(1);
  private static final Duration WHILE_AT_WORK = Duration.ofMillis(2);
  private static final Duration WHILE_SUSPENDED = Duration.ofMillis(10);
  private static final Duration WHILE_UNCONFIRMED = Duration.ofMillis(100);

  private final Guard guard;
  private final Cell cell;
  private final SuspensionWatch suspension;
  private Announcement announcement = new Announcement();
  private @Nullable Handover what;
  private @Nullable Takedown takedown;
  private Moment answered = Moment.ofNanos(0);
  private boolean forced;

  /** The age of the lease when this guard last saw the epoch only armed. */
  private Duration armedUntil = Duration.ZERO;

  /** Boot time until which an unconfirmed cell without running scripts is not looked at. */
  private long restsUntil;

  Vigil(Guard guard, Cell cell) {
    this.guard = guard;
    this.cell = cell;
    this.suspension = new SuspensionWatch(guard, cell);
  }

  // What the daemon asks.

  /**
   * Arms what the cell says.
   *
   * @param again the guard before this one had it armed, and it may have ended meanwhile
   */
  void arm(Epoch epoch, boolean again) {
    String trouble = armed(epoch, again);
    guard.tell(
        trouble == null
            ? new GuardWord.Armed(guard.index, cell.group, epoch)
            : new GuardWord.Refused(guard.index, cell.group, epoch, trouble));
  }

  private @Nullable String armed(Epoch epoch, boolean again) {
    Handover next = cell.what;
    if (takedown != null && takedown.hasBegun()) {
      return "it is being demoted";
    }
    if (next == null || !next.epoch().equals(epoch)) {
      return "the cell says another epoch";
    }
    if (!again && !epoch.isAfter(cell.latch)) {
      return "this epoch or a later one has ended here";
    }
    Moment t0 = has(epoch) ? answered : notInTheFuture(Moment.ofNanos(0));
    forget();
    what = next;
    takedown = new Takedown(this, next);
    answered = t0;
    armedUntil = guard.machine.now().heldSince(t0);
    cell.armed[guard.index] = epoch;
    return null;
  }

  void disarm(Epoch epoch) {
    forget();
    guard.tell(new GuardWord.Disarmed(guard.index, cell.group, epoch));
  }

  void forget() {
    if (takedown != null) {
      takedown.stop();
    }
    what = null;
    takedown = null;
    forced = false;
    announcement = new Announcement();
    lookAgain();
    cell.armed[guard.index] = Epoch.NONE;
  }

  void cut(Epoch epoch) {
    forced |= has(epoch);
  }

  void recover(Epoch epoch) {
    if (takedown != null && has(epoch)) {
      takedown.recover();
    }
  }

  private boolean has(Epoch epoch) {
    return what != null && what.epoch().equals(epoch);
  }

  boolean isArmed() {
    return what != null;
  }

  // What it does by itself.

  /** How long it may sleep. */
  Duration turn(Duration longest) {
    Handover mine = what;
    Takedown work = takedown;
    if (mine == null || work == null) {
      return longest;
    }
    if (cell.phase == null) {
      answered = answered.max(notInTheFuture(answered));
    }
    Duration elapsed = guard.machine.now().heldSince(answered);
    end(mine, elapsed);
    if (cell.phase == null && cell.suspension.isActive()) {
      if (!cell.isSuspended() && owns()) {
        suspension.runFreezer(mine, () -> move(null, GuardPhase.CUTTING));
      }
      return least(longest, cell.isSuspended() ? WHILE_SUSPENDED : WHILE_AT_WORK);
    }
    if (cell.phase == null) {
      boolean live = elapsed.compareTo(mine.timing().soft()) < 0;
      return least(longest, (live ? mine.timing().soft() : mine.timing().hard()).minus(elapsed));
    }
    if (cell.phase == GuardPhase.CONFIRMED) {
      if (!owns()) {
        return longest;
      }
      work.rest();
      return least(longest, announce(mine));
    }
    long boot = guard.machine.now().boot();
    boolean waits = cell.phase == GuardPhase.UNCONFIRMED && !work.isBusy();
    if (waits && boot < restsUntil) {
      Duration rest = least(longest, Duration.ofNanos(restsUntil - boot));
      return owns() ? least(rest, announce(mine)) : rest;
    }
    if (waits) {
      restsUntil = boot + WHILE_UNCONFIRMED.toNanos();
    }
    return least(waits ? longest : least(longest, WHILE_AT_WORK), work(mine, work, elapsed, waits));
  }

  private Moment notInTheFuture(Moment otherwise) {
    return guard.machine.now().isBefore(cell.answered) ? otherwise : cell.answered;
  }

  /** Something has changed, so the next turn does not rest. */
  void lookAgain() {
    restsUntil = 0;
  }

  /** What time and the daemon's death demand. */
  private void end(Handover mine, Duration elapsed) {
    boolean waits = guard.awaitsSuccessor() && elapsed.compareTo(mine.timing().soft()) < 0;
    boolean gone = guard.isDaemonGone() && !waits;
    boolean due = forced || elapsed.compareTo(mine.timing().hard()) >= 0 || (gone && mine.crashOnly());
    if (cell.phase == null) {
      armedUntil = elapsed;
      if (suspension.follow(mine.timing(), elapsed, gone)) {
        if (suspension.isCutDue(mine.timing(), elapsed, forced || gone)) {
          move(null, GuardPhase.CUTTING);
        }
        return;
      }
    }
    if (due && (cell.phase == null || cell.phase == GuardPhase.DEMOTING)) {
      move(cell.phase, GuardPhase.CUTTING);
    } else if (gone && cell.phase == null) {
      move(null, GuardPhase.DEMOTING);
    }
  }

  /** Both latch and kill; who owns it runs the scripts. Returns how long it may sleep. */
  private Duration work(Handover mine, Takedown work, Duration elapsed, boolean waits) {
    if (cell.isCut()) {
      latch();
      cell.killFreezer();
      boolean kills = !work.isEmptied() && (waits || cell.phase == GuardPhase.CUTTING);
      if (kills && !empty(tree -> tree != Tree.EMERGENCY)) {
        work.emptied();
      }
    }
    if (!owns()) {
      return NEVER;
    }
    if (elapsed.compareTo(cutDeadline(mine)) >= 0) {
      move(GuardPhase.CUTTING, GuardPhase.UNCONFIRMED);
    }
    Duration next = announce(mine);
    work.advance(elapsed);
    if (waits) {
      Duration pause = work.pause(WHILE_UNCONFIRMED);
      restsUntil = guard.machine.now().boot() + pause.toNanos();
      next = least(next, pause);
    }
    return cell.phase == GuardPhase.CONFIRMED ? least(next, announce(mine)) : next;
  }

  private Duration announce(Handover mine) {
    Duration wait = mine.timing().electorWait();
    if (cell.phase == GuardPhase.CONFIRMED) {
      return announcement.say(guard.machine, "released", mine.duties().released(), wait);
    }
    return cell.phase == GuardPhase.UNCONFIRMED
        ? announcement.say(guard.machine, "unconfirmed", mine.duties().unconfirmed(), wait)
        : NEVER;
  }

  /** Who is first runs the scripts, and the other steals it from one that is dead or late. */
  private boolean owns() {
    Integer owner = cell.owner;
    if (owner != null && owner == guard.index) {
      return true;
    }
    if (owner == null || guard.isPeerLost()) {
      cell.owner = guard.index;
      if (owner != null) {
        empty(tree -> tree == Tree.EMERGENCY);
      }
      if (takedown != null) {
        takedown.restart();
      }
      return true;
    }
    if (takedown != null && takedown.hasBegun()) {
      takedown.stop(); // it was stolen from this one
    }
    return false;
  }

  // What taking down needs.

  @Nullable GuardPhase phase() {
    return cell.phase;
  }

  boolean isCut() {
    return cell.isCut();
  }

  /** The age of the lease at which a cut counts as unconfirmed (SAFETY G5, S5). */
  Duration cutDeadline(Handover mine) {
    return cell.isSuspended()
        ? armedUntil.plus(SuspensionWatch.LIMIT)
        : mine.timing().hard().plus(mine.timing().budget());
  }

  void latch() {
    if (what != null) {
      cell.latch = cell.latch.max(what.epoch());
    }
  }

  void move(@Nullable GuardPhase from, GuardPhase to) {
    if (cell.phase == from && what != null) {
      cell.phase = to;
      Epoch epoch = what.epoch();
      guard.machine.say(() -> "guard " + guard.index + ": epoch " + epoch + " " + to);
      guard.tell(new GuardWord.Entered(cell.group, epoch, to));
    }
  }

  void confirmCut() {
    move(cell.phase, GuardPhase.CONFIRMED);
  }

  /** Kills who is left in some of the group's trees, and says whether anyone was. */
  boolean empty(Predicate<Tree> trees) {
    Epoch epoch = what == null ? Epoch.NONE : what.epoch();
    Predicate<Scripts.Place> named =
        place -> trees.test(place.tree()) && (!isPromotedAlone(trees) || place.number().equals(epoch));
    return guard.machine.empty(cell.group, named.and(place -> !suspension.spares(place.tree())));
  }

  /** An orderly demotion is about this epoch; a cut is about all that is there. */
  private static boolean isPromotedAlone(Predicate<Tree> trees) {
    return !trees.test(Tree.BASE) && trees.test(Tree.PROMOTED);
  }

  boolean isPromoting() {
    return guard.machine.isPromoting(cell.group);
  }

  Runnable run(Guards.Program program, @Nullable Tree tree, IntConsumer ended) {
    Epoch epoch = what == null ? Epoch.NONE : what.epoch();
    Scripts.Place place = tree == null ? null : new Scripts.Place(cell.group, tree, epoch);
    return guard.machine.run(program, place, code -> guard.reap(() -> ended.accept(code)));
  }

  static Duration least(Duration a, Duration b) {
    return a.compareTo(b) <= 0 ? a : b;
  }
}
