package dev.koi.sim.guard;

import dev.koi.core.lease.Suspension.State;
import dev.koi.core.lease.Timing;
import dev.koi.node.port.GuardWord;
import dev.koi.node.port.Guards.Handover;
import dev.koi.node.port.Scripts.Tree;
import java.time.Duration;

/** When one guard suspends a group, and when it kills a suspended one: guard/watch/suspension.c. */
final class SuspensionWatch {

  /** How long a suspension may last after W, and how long its cut may take (SAFETY S5). */
  static final Duration LIMIT = Duration.ofSeconds(30);

  private final Guard guard;
  private final Cell cell;

  SuspensionWatch(Guard guard, Cell cell) {
    this.guard = guard;
    this.cell = cell;
  }

  /** Begins a suspension if one is due. Returns whether the group may be frozen now. */
  boolean follow(Timing lease, Duration elapsed, boolean daemonGone) {
    State state = cell.suspension.state();
    boolean permitted = state == State.RUNNING && cell.suspension.isPermitted() && !daemonGone;
    if (elapsed.compareTo(lease.soft()) >= 0 && (permitted || state == State.RESUMING)) {
      cell.suspension = cell.suspension.in(State.SUSPENDING);
      guard.tell(new GuardWord.SuspensionChanged(cell.group));
    }
    return cell.suspension.isActive();
  }

  /**
   * Whether a group that may be frozen must be killed now.
   *
   * @param ends whether the daemon has asked for a cut, or is gone
   */
  boolean isCutDue(Timing lease, Duration elapsed, boolean ends) {
    return switch (cell.suspension.state()) {
      case SUSPENDING ->
          elapsed.compareTo(lease.soft()) >= 0 ? isUnconfirmed(lease, elapsed) : ends;
      case SUSPENDED ->
          ends
              || elapsed.compareTo(lease.electorWait().plus(LIMIT)) >= 0
              || lacksAnswer(lease, elapsed);
      case RUNNING, RESUMING -> ends;
    };
  }

  /** A guard that stood still cannot tell whether the daemon could have answered (SAFETY S9). */
  private boolean lacksAnswer(Timing lease, Duration elapsed) {
    return cell.suspension.needsAnswer()
        && elapsed.compareTo(lease.hard()) >= 0
        && elapsed.minus(guard.awake()).compareTo(lease.soft()) < 0;
  }

  /** A guard that woke after Lsoft may wait beyond Lhard (SAFETY S3). */
  private boolean isUnconfirmed(Timing lease, Duration elapsed) {
    Duration woke = elapsed.minus(guard.awake());
    Duration untilCut = lease.hard().plus(lease.budget()).minus(woke);
    Duration extended = woke.plus(untilCut.isPositive() ? untilCut.dividedBy(2) : lease.budget());
    return elapsed.compareTo(lease.hard()) >= 0
        && (woke.compareTo(lease.soft()) < 0 || elapsed.compareTo(extended) >= 0);
  }

  /** Starts a child for the present state, unless this guard has one (SAFETY S2). */
  void runFreezer(Handover what, Runnable failed) {
    if (cell.freezer == null || !cell.freezer.isCurrentOf(guard)) {
      cell.killFreezer();
      Freezer child = new Freezer(guard, cell, what, failed);
      cell.freezer = child;
      guard.fork(child::act);
    }
  }

  /** The cut of a suspended group kills only what is frozen (SAFETY S5). */
  boolean spares(Tree tree) {
    return cell.isSuspended()
        && (tree == Tree.SHARED || (tree == Tree.BASE && !cell.suspension.freezesBaseTree()));
  }
}
