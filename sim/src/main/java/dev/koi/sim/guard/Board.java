package dev.koi.sim.guard;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Guards;
import dev.koi.node.port.Scripts;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cells of one run of the daemon. They outlive it, and die with the machine: the next run has cells of
 * its own, while the launcher and the guards of this one go on with these.
 */
final class Board {

  final TreeMap<GroupName, Cell> cells = new TreeMap<>();
  final Guard.Vital[] guards = {new Guard.Vital(), new Guard.Vital()};
  List<Guards.Datagram> daemonGone = List.of();
  Duration electorWait = Duration.ZERO;

  /** Who tells that the daemon is gone. */
  @Nullable Integer teller;

  /** Smallest K of its groups. */
  Duration budget;

  /** The guards are to end, whatever they do. */
  boolean isOver;

  boolean isDaemonGone;

  /** At the daemon's death the guards act at Lsoft (SAFETY G7). */
  boolean awaitsSuccessor;

  Board(Duration budget) {
    this.budget = budget;
  }

  Cell cell(GroupName group) {
    return cells.computeIfAbsent(group, g -> new Cell(g, Epoch.NONE));
  }

  boolean isSettled() {
    return cells.values().stream().noneMatch(Cell::isUnderWay);
  }

  Duration longestCut() {
    Duration longest = Duration.ZERO;
    for (Cell cell : cells.values()) {
      Guards.Handover what = cell.what;
      if (what != null && cell.isUnderWay()) {
        Duration cut = what.timing().hard().plus(what.timing().budget());
        longest = cut.compareTo(longest) > 0 ? cut : longest;
      }
    }
    return longest;
  }

  /** SAFETY's G6: one of them was late by more than K/2, not long ago. */
  boolean wasLate() {
    return Stream.of(guards).anyMatch(guard -> 2 * guard.worst > budget.toNanos());
  }

  /** How long a guard has not beaten. */
  Duration silence(int guard, Moment now) {
    Duration since = Duration.ofNanos(now.boot() - guards[guard].beat);
    return since.isNegative() ? Duration.ZERO : since;
  }

  /** Why the launcher does not begin something here and now; null: it does. */
  @Nullable String refusal(Scripts.Place place, Moment now) {
    Cell cell = cell(place.group());
    Epoch number = place.number();
    if (place.tree() != Scripts.Tree.EMERGENCY && !number.isAfter(cell.latch)) {
      return "the guards have ended epoch " + cell.latch;
    }
    Guards.Handover what = cell.what;
    if (place.tree() != Scripts.Tree.PROMOTED) {
      return null;
    }
    if (what == null || !what.epoch().equals(number)) {
      return "epoch " + number + " is not the one that is guarded";
    }
    if (cell.phase != null) {
      return "the guards are ending epoch " + number;
    }
    if (now.heldSince(cell.answered).compareTo(what.timing().soft()) >= 0) {
      return "its lease has lapsed";
    }
    if (cell.suspension.isActive()) {
      return "it is suspended";
    }
    for (int guard = 0; guard < guards.length; guard++) {
      if (!cell.armed[guard].equals(number) || silence(guard, now).compareTo(budget) > 0) {
        return "guard " + guard + " does not guard it";
      }
    }
    return null;
  }
}
