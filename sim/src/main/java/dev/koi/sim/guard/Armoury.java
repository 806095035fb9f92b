package dev.koi.sim.guard;

import dev.koi.core.guard.GuardPhase;
import dev.koi.core.lease.Suspension;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Event;
import dev.koi.node.port.GuardWord;
import dev.koi.node.port.Guards;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The guards as a daemon has them: what is armed, what they are asked, and what they answer. As in the real
 * one a cell is filled anew only when both have disarmed it.
 */
final class Armoury implements Guards {

  private final Board board;
  private final Guard.Surroundings around;
  private final Daemon daemon;
  private final List<Earlier> earlier;
  private final List<Sentry> sentries;
  private final TreeMap<GroupName, Slot> slots = new TreeMap<>();
  private final Duration budget;
  private long saidAt;

  /** What the daemon knows of a cell. */
  private static final class Slot {

    private final Cell cell;
    private @Nullable Handover held;
    private @Nullable Handover next;
    private final boolean[] arming = new boolean[2];
    private final boolean[] disarming = new boolean[2];
    private boolean isCut;
    private @Nullable GuardPhase told;
    private Suspension toldSuspension = Suspension.NONE;
    private Epoch answeredEpoch = Epoch.NONE;
    private Moment answered = Moment.ofNanos(0);

    private Slot(Cell cell) {
      this.cell = cell;
    }

    private boolean holds(Epoch epoch) {
      return held != null && held.epoch().equals(epoch);
    }

    private boolean isDisarming() {
      return disarming[0] || disarming[1];
    }
  }

  Armoury(Board board, Guard.Surroundings around, Daemon daemon, List<Earlier> earlier) {
    this.board = board;
    this.around = around;
    this.daemon = daemon;
    this.earlier = List.copyOf(earlier);
    this.budget = board.budget;
    this.sentries =
        List.of(
            new Sentry(0, board, around, daemon, this), new Sentry(1, board, around, daemon, this));
  }

  List<Sentry> sentries() {
    return sentries;
  }

  @Override
  public List<Earlier> earlier() {
    return earlier;
  }

  @Override
  public void buried(GroupName group) {
    board.cell(group).left = Epoch.NONE;
  }

  @Override
  public void arm(Handover what) {
    Slot slot = slot(what.group());
    if (slot.isDisarming()) {
      slot.next = what;
    } else if (slot.held != null && !slot.holds(what.epoch())) {
      Epoch other = slot.held.epoch();
      for (Sentry sentry : sentries) {
        String why = "epoch " + other + " is still armed";
        say(new GuardWord.Refused(sentry.index(), what.group(), what.epoch(), why));
      }
    } else {
      handOver(slot, what);
    }
  }

  private void handOver(Slot slot, Handover what) {
    if (slot.held == null) {
      Moment t0 =
          what.epoch().equals(slot.answeredEpoch) ? what.answered().max(slot.answered) : what.answered();
      slot.cell.fill(what, t0);
      slot.told = null;
      slot.toldSuspension = slot.cell.suspension;
    }
    slot.cell.what = what;
    slot.held = what;
    shareBudget();
    for (Sentry sentry : sentries) {
      slot.arming[sentry.index()] = true;
      arm(sentry, slot, what.epoch());
    }
  }

  private static void arm(Sentry sentry, Slot slot, Epoch epoch) {
    sentry.send(slot.cell, vigil -> vigil.arm(epoch, false));
    if (slot.isCut) {
      sentry.send(slot.cell, vigil -> vigil.cut(epoch)); // whoever arms it again has forgotten
    }
  }

  @Override
  public void renewed(GroupName group, Epoch epoch, Moment answered) {
    Slot slot = slot(group);
    boolean more = epoch.equals(slot.answeredEpoch);
    slot.answered = more ? slot.answered.max(answered) : answered;
    slot.answeredEpoch = epoch;
    if (slot.holds(epoch)) {
      slot.cell.answered = slot.cell.answered.max(answered);
    }
  }

  @Override
  public Suspension requestSuspension(
      GroupName group, Epoch epoch, Suspension.@Nullable Scope permit, boolean resume) {
    Slot slot = slots.get(group);
    if (slot == null || slot.held == null || !slot.holds(epoch)) {
      return Suspension.NONE;
    }
    Suspension next = slot.cell.suspension.requested(permit, resume && slot.cell.phase == null);
    slot.cell.suspension = next.forClass(slot.held.timing().kind());
    slot.toldSuspension = slot.cell.suspension;
    return slot.cell.suspension;
  }

  @Override
  public void disarm(GroupName group, Epoch epoch) {
    Slot slot = slot(group);
    if (slot.next != null && slot.next.epoch().equals(epoch)) {
      slot.next = null;
    }
    if (slot.holds(epoch)) {
      for (Sentry sentry : sentries) {
        slot.disarming[sentry.index()] = true;
        sentry.send(slot.cell, vigil -> vigil.disarm(epoch));
      }
    } else {
      sentries.forEach(sentry -> say(new GuardWord.Disarmed(sentry.index(), group, epoch)));
    }
  }

  @Override
  public void cut(GroupName group, Epoch epoch) {
    Slot slot = slot(group);
    if (slot.holds(epoch)) {
      slot.isCut = true;
      sentries.forEach(sentry -> sentry.send(slot.cell, vigil -> vigil.cut(epoch)));
    }
  }

  @Override
  public void recover(GroupName group, Epoch epoch) {
    Slot slot = slot(group);
    if (slot.holds(epoch)) {
      sentries.forEach(sentry -> sentry.send(slot.cell, vigil -> vigil.recover(epoch)));
    }
  }

  @Override
  public void words(List<Datagram> daemonGone, Duration electorWait) {
    board.daemonGone = List.copyOf(daemonGone);
    board.electorWait = electorWait;
  }

  @Override
  public Watch watch(Moment now) {
    Duration silent = Duration.ofDays(1);
    long late = 0;
    boolean complete = true;
    for (Sentry sentry : sentries) {
      Duration since = board.silence(sentry.index(), now);
      boolean isLate = since.compareTo(board.budget) > 0;
      if (isLate) {
        sentry.suspect();
      }
      complete &= sentry.isThere() && !isLate;
      silent = Vigil.least(silent, since);
      late = Math.max(late, board.guards[sentry.index()].worst);
    }
    tellPhases();
    return new Watch(silent, Duration.ofNanos(late), complete, true, null);
  }

  @Override
  public void awaitSuccessor() {
    board.awaitsSuccessor = true;
  }

  /** Takes the cells that a predecessor armed. */
  void inherit() {
    for (Cell cell : board.cells.values()) {
      if (cell.isArmed()) {
        slot(cell.group).held = cell.what;
        slot(cell.group).toldSuspension = cell.suspension;
      }
    }
  }

  /** An end with something armed is none: then the guards go on, and act when this daemon is gone. */
  @Override
  public void end() {
    if (slots.values().stream().allMatch(slot -> slot.held == null && slot.next == null)) {
      sentries.forEach(Sentry::retire);
      board.isOver = true;
    }
  }

  /** By the smallest K both guards and launcher judge who is late. */
  private void shareBudget() {
    Duration smallest = budget;
    for (Slot slot : slots.values()) {
      if (slot.held != null) {
        smallest = Vigil.least(smallest, slot.held.timing().budget());
      }
    }
    board.budget = smallest;
  }

  private Slot slot(GroupName group) {
    return slots.computeIfAbsent(group, g -> new Slot(board.cell(g)));
  }

  // What they say.

  void heard(Sentry sentry, GuardWord word) {
    switch (word) {
      case GuardWord.Hello _ -> {
        say(word);
        catchUp(sentry);
      }
      case GuardWord.Armed armed -> {
        Slot slot = slot(armed.group());
        if (slot.holds(armed.epoch()) && !slot.disarming[sentry.index()]) {
          slot.arming[sentry.index()] = false;
          say(word);
        }
      }
      case GuardWord.Refused refused -> refused(sentry, refused);
      case GuardWord.Disarmed disarmed -> {
        Slot slot = slot(disarmed.group());
        if (slot.holds(disarmed.epoch()) && slot.disarming[sentry.index()]) {
          disarmed(sentry, slot, disarmed);
        }
      }
      case GuardWord.Entered _, GuardWord.SuspensionChanged _ -> tellPhases();
      case GuardWord.Said _, GuardWord.Lost _, GuardWord.DiskWait _ -> say(word);
    }
  }

  private void refused(Sentry sentry, GuardWord.Refused word) {
    Slot slot = slot(word.group());
    boolean asked = slot.arming[sentry.index()];
    boolean armedAllAlong = slot.cell.armed[sentry.index()].equals(word.epoch());
    if (slot.holds(word.epoch()) && (asked || !armedAllAlong)) {
      slot.arming[sentry.index()] = false;
      say(word);
    }
  }

  private void disarmed(Sentry sentry, Slot slot, GuardWord.Disarmed word) {
    slot.disarming[sentry.index()] = false;
    say(word);
    if (slot.isDisarming()) {
      return;
    }
    slot.held = null;
    slot.isCut = false;
    shareBudget();
    Handover next = slot.next;
    slot.next = null;
    if (next != null) {
      handOver(slot, next);
    }
  }

  void lost(Sentry sentry, String why) {
    say(new GuardWord.Lost(sentry.index(), why, false));
    for (Slot slot : slots.values()) { // who comes in its place must say that it is disarmed, too
      slot.disarming[sentry.index()] = slot.isDisarming();
    }
  }

  /** What its predecessor never read it is asked for again; also what seems armed. */
  private void catchUp(Sentry sentry) {
    for (Slot slot : slots.values()) {
      Handover held = slot.held;
      if (held == null) {
        continue;
      }
      if (slot.disarming[sentry.index()]) {
        sentry.send(slot.cell, vigil -> vigil.disarm(held.epoch()));
      } else if (slot.arming[sentry.index()] || slot.cell.phase == null) {
        arm(sentry, slot, held.epoch());
      }
    }
    tellPhases();
  }

  private void tellPhases() {
    for (Slot slot : slots.values()) {
      if (slot.held != null && !slot.cell.suspension.equals(slot.toldSuspension)) {
        slot.toldSuspension = slot.cell.suspension;
        say(new GuardWord.SuspensionChanged(slot.cell.group));
      }
      GuardPhase phase = slot.cell.phase;
      if (slot.held != null && phase != null && phase != slot.told) {
        slot.told = phase;
        say(new GuardWord.Entered(slot.cell.group, slot.held.epoch(), phase));
      }
    }
  }

  /** In the order in which it was said. */
  private void say(GuardWord word) {
    long now = around.timeline().now();
    saidAt = Math.max(saidAt, now + around.chance().micros(5, 500));
    around.timeline().at(saidAt, () -> daemon.deliver(new Event.Guarded(word)));
  }
}
