package dev.koi.core.tenure;

import dev.koi.core.lease.Suspension;
import dev.koi.core.name.Epoch;
import org.jspecify.annotations.Nullable;

/** Everything outside the lease that a {@link LeaseHolder} decides by, as values. */
public record HolderConditions(Intent intent, Services services, Guards guards, Disk disk) {

  /**
   * What is wanted of the group on this node.
   *
   * @param maintained the group is in maintenance here
   * @param awaitsLeader only a leader would know whether it is, and none was heard yet
   * @param down why the services must be down whatever is granted; null if they need not
   * @param seenLeader whether any leader was heard since the group was started here
   */
  public record Intent(
      boolean maintained, boolean awaitsLeader, @Nullable String down, boolean seenLeader) {}

  /**
   * The state of the group's services; see the methods of the same names in {@code RunnerState}.
   */
  public record Services(
      boolean ready,
      boolean failed,
      boolean anythingPromoted,
      boolean unconfirmed,
      boolean cleaning,
      @Nullable Epoch surrendered) {

    /** Whether nothing is or may be promoted. */
    public boolean releasable() {
      return !cleaning && !anythingPromoted;
    }
  }

  /**
   * The guards' state for the group and the epoch that is held.
   *
   * @param able a new epoch may be taken
   * @param free no guard acts for the group, and no leftover remains
   * @param enforcing a guard that has just beaten will cut at Lhard, so the daemon need not
   * @param takingDown why the guards alone may act now; null if the daemon may
   * @param killingRemains why the processes of an earlier run are killed first; null if there are
   *     none
   */
  public record Guards(
      boolean able,
      boolean free,
      Cover cover,
      boolean enforcing,
      @Nullable String takingDown,
      @Nullable String killingRemains,
      Suspension suspension) {

    /** Without a permit to suspend. */
    public Guards(
        boolean able,
        boolean free,
        Cover cover,
        boolean enforcing,
        @Nullable String takingDown,
        @Nullable String killingRemains) {
      this(able, free, cover, enforcing, takingDown, killingRemains, Suspension.NONE);
    }

    /** With {@code node.guard off}, and nothing left by an earlier run. */
    public static final Guards OFF = new Guards(true, true, Cover.ARMED, false, null, null);
  }

  /** How the guards cover the epoch that is held. */
  public enum Cover {
    /** Not both have confirmed it yet, or one of them is missing. */
    PENDING,
    /** Both hold it: promotion may begin (SAFETY R3, G1). */
    ARMED,
    /** They do not take it, so nothing can be promoted under it. */
    REFUSED,
    /** Both are silent for K, or the watchdog device is not fed (SAFETY G1). */
    LOST,
    /** They are ending it, or have ended it. */
    ENDED,
  }

  /** The state file's disk. */
  public enum Disk {
    /** A save completes in time. */
    PROMPT,
    /** A save is overdue. */
    SLOW,
    /** The last save failed. */
    FAILED,
  }
}
