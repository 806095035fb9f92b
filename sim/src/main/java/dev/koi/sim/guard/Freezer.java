package dev.koi.sim.guard;

import dev.koi.core.lease.Suspension;
import dev.koi.core.lease.Suspension.State;
import dev.koi.node.port.GuardWord;
import dev.koi.node.port.Guards;
import dev.koi.node.port.Scripts.Place;
import dev.koi.node.port.Scripts.Tree;
import java.time.Duration;
import java.util.List;

/** The child of a guard that freezes or thaws a group: guard/watch/freezer.c. */
final class Freezer {

  private final Guard guard;
  private final Cell cell;
  private final Guards.Handover what;
  private final Suspension word;
  private final Runnable failed;
  private Runnable killRemoval = () -> {};
  private boolean ended;

  Freezer(Guard guard, Cell cell, Guards.Handover what, Runnable failed) {
    this.guard = guard;
    this.cell = cell;
    this.what = what;
    this.word = cell.suspension;
    this.failed = failed;
  }

  /** Whether it is this guard's child, and still at work for the cell's present state. */
  boolean isCurrentOf(Guard parent) {
    return parent == guard && !ended && cell.isStill(word);
  }

  void kill() {
    ended = true;
    killRemoval.run();
  }

  private boolean isDead() {
    return ended || guard.isDead();
  }

  void act() {
    if (isDead()) {
      return;
    }
    boolean thaws = word.state() == State.RESUMING;
    Duration age = guard.machine.now().heldSince(cell.answered);
    boolean lapsed = age.compareTo(what.timing().soft()) >= 0;
    if (cell.phase != null || !cell.isStill(word) || (thaws && lapsed)) {
      exit(true);
      return;
    }
    guard.machine.setFrozen(new Place(cell.group, Tree.PROMOTED, what.epoch()), !thaws);
    if (word.freezesBaseTree()) {
      guard.machine.setFrozen(new Place(cell.group, Tree.BASE, what.epoch()), !thaws);
    }
    if (thaws) {
      confirm(State.RUNNING);
    } else {
      remove(
          what.duties().programs().stream().filter(p -> p.use() == Guards.Use.LEFTOVER).toList());
    }
  }

  private void remove(List<Guards.Program> removals) {
    if (removals.isEmpty()) {
      confirm(State.SUSPENDED);
    } else {
      killRemoval = guard.machine.run(removals.getFirst(), null, code -> removed(removals, code));
    }
  }

  private void removed(List<Guards.Program> removals, int code) {
    if (isDead()) {
      return;
    }
    if (code == 0) {
      remove(removals.subList(1, removals.size()));
    } else {
      exit(false);
    }
  }

  private void confirm(State next) {
    if (cell.isStill(word)) {
      cell.suspension = cell.suspension.in(next);
      guard.machine.say(() -> "guard " + guard.index + ": epoch " + what.epoch() + " " + next);
    }
    exit(true);
  }

  private void exit(boolean succeeded) {
    guard.reap(() -> {
      ended = true;
      if (!succeeded && cell.isStill(word)) {
        failed.run();
      }
      guard.tell(new GuardWord.SuspensionChanged(cell.group));
    });
  }
}
