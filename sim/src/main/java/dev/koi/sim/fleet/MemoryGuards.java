package dev.koi.sim.fleet;

import dev.koi.core.guard.GuardPhase;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Event;
import dev.koi.node.port.GuardWord;
import dev.koi.node.port.Guards;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Guards that obey at once. They keep no deadline and send no ticket: a light runner is only ever
 * lost as a whole, and its daemon must end a lapsed lease by itself.
 */
final class MemoryGuards implements Guards {

  private static final int COUNT = 2;
  private static final Watch HEALTHY = new Watch(Duration.ZERO, Duration.ZERO, true, true, null);

  private final Consumer<Event> inbox;
  private final MemoryScripts scripts;
  private final Set<GroupName> armed = new HashSet<>();

  MemoryGuards(Consumer<Event> inbox, MemoryScripts scripts) {
    this.inbox = inbox;
    this.scripts = scripts;
    for (int guard = 0; guard < COUNT; guard++) {
      say(new GuardWord.Hello(guard, List.of()));
    }
  }

  /** Whether the runner holds a group, or is about to. */
  boolean isArmed() {
    return !armed.isEmpty();
  }

  @Override
  public List<Earlier> earlier() {
    return List.of();
  }

  @Override
  public void buried(GroupName group) {}

  @Override
  public void arm(Handover what) {
    armed.add(what.group());
    for (int guard = 0; guard < COUNT; guard++) {
      say(new GuardWord.Armed(guard, what.group(), what.epoch()));
    }
  }

  @Override
  public void renewed(GroupName group, Epoch epoch, Moment answered) {}

  @Override
  public void disarm(GroupName group, Epoch epoch) {
    armed.remove(group);
    for (int guard = 0; guard < COUNT; guard++) {
      say(new GuardWord.Disarmed(guard, group, epoch));
    }
  }

  @Override
  public void cut(GroupName group, Epoch epoch) {
    armed.remove(group);
    say(new GuardWord.Entered(group, epoch, GuardPhase.CUTTING));
    scripts.record("demote", epoch.toString());
    say(new GuardWord.Entered(group, epoch, GuardPhase.CONFIRMED));
  }

  @Override
  public void recover(GroupName group, Epoch epoch) {
    cut(group, epoch);
  }

  @Override
  public void words(List<Datagram> daemonGone, Duration electorWait) {}

  @Override
  public Watch watch(Moment now) {
    return HEALTHY;
  }

  @Override
  public void awaitSuccessor() {}

  @Override
  public void end() {}

  private void say(GuardWord word) {
    inbox.accept(new Event.Guarded(word));
  }
}
