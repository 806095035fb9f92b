package dev.koi.sim.guard;

import dev.koi.core.guard.GuardPhase;
import dev.koi.core.lease.Suspension;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Guards;
import org.jspecify.annotations.Nullable;

/** What daemon, launcher and guards share about a group: a cell, and the file beside it. */
final class Cell {

  final GroupName group;

  /** Null before the first epoch. Its t0 counts only until {@link #answered} does. */
  Guards.@Nullable Handover what;

  Moment answered = Moment.ofNanos(0);
  Epoch latch;

  /** Null while it is only armed. */
  @Nullable GuardPhase phase;

  Suspension suspension = Suspension.NONE;

  /** The child in the tree {@code freezer}; null if that is empty. */
  @Nullable Freezer freezer;

  /** Who runs the scripts; null: nobody yet. */
  @Nullable Integer owner;

  /** What a run before this one left promoted, and whether its guards had it armed. */
  Epoch left = Epoch.NONE;

  boolean leftArmed;

  /** Of each guard. */
  final Epoch[] armed = {Epoch.NONE, Epoch.NONE};

  Cell(GroupName group, Epoch latch) {
    this.group = group;
    this.latch = latch;
  }

  /** What it was filled with last. */
  Epoch epoch() {
    return what == null ? Epoch.NONE : what.epoch();
  }

  boolean isArmed() {
    return what != null && (armed[0].equals(epoch()) || armed[1].equals(epoch()));
  }

  /** Whether it is armed, and its end neither proved nor given up. */
  boolean isUnderWay() {
    return isArmed() && phase != GuardPhase.CONFIRMED && phase != GuardPhase.UNCONFIRMED;
  }

  /** Whether its trees are killed, or about to be. */
  boolean isCut() {
    return phase == GuardPhase.CUTTING || phase == GuardPhase.UNCONFIRMED;
  }

  boolean isSuspended() {
    return suspension.state() == Suspension.State.SUSPENDED;
  }

  /** Whether the state has not changed since this word was read. The permit may have. */
  boolean isStill(Suspension seen) {
    return suspension.requested(null, false).equals(seen.requested(null, false));
  }

  void killFreezer() {
    if (freezer != null) {
      freezer.kill();
      freezer = null;
    }
  }

  /** Nobody has it armed. */
  void fill(Guards.Handover next, Moment t0) {
    what = next;
    answered = t0;
    phase = null;
    owner = null;
    suspension = suspension.cleared();
  }
}
