package dev.koi.node.guarding;

import dev.koi.core.lease.Safeguards;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Gear;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Guards;
import dev.koi.node.status.ClassProblems;
import org.jspecify.annotations.Nullable;

/** What a lease demands of this node, beside what its own file says. */
public final class Terms {

  private final Self self;
  private final Diary diary;
  private final GroupName group;
  private final @Nullable Guards guards;
  private @Nullable Timing compared;

  Terms(Self self, Gear gear, GroupName group) {
    this.self = self;
    this.diary = gear.diary();
    this.guards = gear.ports().guards();
    this.group = group;
  }

  /** What holds for the group is the leader's word, and never changes within an epoch (SAFETY, Words). */
  public void compare(Timing granted) {
    Timing here = self.configuration().time().lease();
    if (!granted.equals(compared) && !granted.equals(here)) {
      diary.warn(
          group + " is held by " + ClassProblems.text(granted) + ", and koi.conf here says "
              + ClassProblems.text(here) + ": write the same on every node");
    }
    compared = granted;
  }

  /** Whether nothing that this lease allows can outlive it here (SAFETY R6, E9). */
  boolean keep(Timing lease, Moment now) {
    Safeguards all =
        guards == null ? Safeguards.OFF : guards.watch(now).safeguards(lease.budget());
    return all.keep(lease);
  }

  /** Whether this node may take an epoch of these parameters: its own file may ask for a stronger class. */
  public boolean accept(Timing lease, Moment now) {
    return lease.kind().isAtLeast(self.configuration().time().lease().kind()) && keep(lease, now);
  }
}
