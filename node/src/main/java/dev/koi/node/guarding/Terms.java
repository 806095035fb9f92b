package dev.koi.node.guarding;

import dev.koi.core.lease.Safeguards;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.base.TimingText;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Guards;
import org.jspecify.annotations.Nullable;

/** What a lease demands of this node, beside what its own file says. */
public final class Terms {

  private final Diary diary;
  private final GroupName group;
  private final Watchmen watchmen;
  private @Nullable Timing here;
  private @Nullable Timing compared;

  Terms(Watchmen watchmen, Diary diary, GroupName group, @Nullable Timing here) {
    this.watchmen = watchmen;
    this.diary = diary;
    this.here = here;
    this.group = group;
  }

  /** What this node's file says now; null: nothing. */
  void configure(@Nullable Timing lease) {
    here = lease;
  }

  /** What holds for the group is the leader's word, and never changes within an epoch (SAFETY, Words). */
  public void compare(Timing granted) {
    if (here != null && !granted.equals(compared) && !granted.equals(here)) {
      diary.warn(
          group + " is held by " + TimingText.of(granted) + ", and koi.conf here says "
              + TimingText.of(here)
              + ": a change applies from the next grant; otherwise write the same on every node");
    }
    compared = granted;
  }

  /** Whether nothing that this lease allows can outlive it here (SAFETY R6, E9). */
  boolean keep(Timing lease, Moment now) {
    Guards.Watch watch = watchmen.watch(now);
    Safeguards all = watch == null ? Safeguards.OFF : watch.safeguards(lease.budget());
    return all.keep(lease);
  }

  /** Whether this node may take an epoch of these parameters: its own file may ask for a stronger class. */
  public boolean accept(Timing lease, Moment now) {
    return (here == null || lease.kind().isAtLeast(here.kind())) && keep(lease, now);
  }
}
