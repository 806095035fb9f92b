package dev.koi.node.guarding;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.RunnerState;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Event;
import dev.koi.node.port.Scripts;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Kills who is left in the process trees of a group, and looks again until nobody is (SAFETY R5). */
final class Sweep {

  /**
   * A process that has a hundred gigabytes to give back dies for seconds. One that is still there after this
   * waits for a disk that hangs, and nobody knows for how long.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final Scripts scripts;
  private final GroupName group;
  private long looks;

  /** The first look of the row at hand, and when that was; null: nobody was left. */
  private long first;

  private @Nullable Moment begun;

  /** The epoch that is being given up, whether its tree was peeked into since, and whether found empty. */
  private Epoch ending = Epoch.NONE;

  private boolean peeked;
  private boolean vacant;

  Sweep(Scripts scripts, GroupName group) {
    this.scripts = scripts;
    this.group = group;
  }

  /**
   * Whether somebody may live in the tree of this epoch.
   *
   * @param epoch that is being given up, so that no promote begins any more; {@link Epoch#NONE}: none is
   */
  boolean mayFind(Epoch epoch, RunnerState services) {
    if (!epoch.equals(ending)) {
      ending = epoch;
      peeked = services.isConfirming(); // too late for it then: it cannot vouch for a status before it
      vacant = false;
      first = epoch.equals(Epoch.NONE) ? first : looks + 1;
    }
    return !ending.equals(Epoch.NONE) && !vacant;
  }

  /**
   * A {@code status} is about to confirm a demotion. Before the first it is looked, and nobody killed: others
   * may not have demoted yet. Mostly nobody is there, and then no service needs to be asked twice.
   */
  void peek() {
    if (!ending.equals(Epoch.NONE) && !peeked) {
      peeked = true;
      scripts.left(group, ending, false, ++looks);
    }
  }

  /**
   * Looks, and kills whom it finds.
   *
   * @param epoch of whose promote, {@link Epoch#NONE}: of all epochs, and of everything else that runs
   * @param afresh the first look of a row
   */
  void look(Epoch epoch, boolean afresh, Moment now) {
    looks++;
    if (afresh) {
      first = looks;
      begun = now;
    }
    scripts.left(group, epoch, true, looks);
  }

  /**
   * Whether nobody is left. Any look of the row will do, for nothing begins there meanwhile: a busy launcher
   * may take longer to answer than until it is asked again, each time.
   */
  boolean isOver(Event.Left answer) {
    boolean over = answer.ticket() >= first && !answer.anyone();
    vacant |= over;
    begun = over ? null : begun;
    return over;
  }

  /** Whether someone does not die. */
  boolean isStuck(Moment now) {
    return begun != null && now.since(begun).compareTo(PATIENCE) > 0;
  }
}
