package dev.koi.core.lease;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the guards of a node can do for a lease, and what its services need of one (SAFETY R6, E9, G6).
 *
 * @param cgroups what they kill is dead whatever it did to hide: a group of class crash-only needs no more
 * @param device the watchdog device that they feed, null if none
 * @param late above K/2 in the last minute or two: a cut by them may come too late
 * @param asked the class that the node's own file names: under a weaker one nothing may be promoted there,
 *     whatever the leader's file says
 * @param off there are none, for {@code node.guard} is off
 */
public record Safeguards(
    boolean cgroups, @Nullable Watchdog device, boolean late, GroupClass asked, boolean off) {

  /** Of a node whose guards have none of that, or one that says nothing of them. */
  public static final Safeguards NONE = new Safeguards(false, null, false);

  public static final Safeguards OFF = new Safeguards(false, null, false, GroupClass.GRACEFUL, true);

  /** Of a node whose file names no class. */
  public Safeguards(boolean cgroups, @Nullable Watchdog device, boolean late) {
    this(cgroups, device, late, GroupClass.GRACEFUL, false);
  }

  public Safeguards asking(GroupClass kind) {
    return new Safeguards(cgroups, device, late, kind, off);
  }

  // By hand for the same reason as NodeId's.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Safeguards its
        && cgroups == its.cgroups
        && late == its.late
        && asked == its.asked
        && off == its.off
        && Objects.equals(device, its.device);
  }

  @Override
  public int hashCode() {
    return Objects.hash(cgroups, device, late, asked.word(), off);
  }

  /** Whether nothing that this lease allows can outlive it here. */
  public boolean keep(Timing lease) {
    return switch (lease.kind()) {
      case GRACEFUL, FENCE -> true;
      case CRASH_ONLY -> cgroups;
      case WATCHDOG -> device != null && lease.outlives(device);
    };
  }
}
