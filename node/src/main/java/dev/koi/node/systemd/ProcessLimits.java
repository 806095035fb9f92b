package dev.koi.node.systemd;

/**
 * How many processes and threads the services may have.
 *
 * @param total for all groups together
 * @param group for each of them
 */
record ProcessLimits(long total, long group) {

  static final long NONE = Long.MAX_VALUE;

  /** For the daemon's threads, the launcher, the guards and the programs of a takedown. */
  private static final long RESERVE = 128;

  /**
   * The limits that leave koi and the machine's other programs a reserve.
   *
   * @param machine the lowest limit that koi's unit shares with others
   * @param unit the limit of koi's unit
   * @param usual what the machine gives a unit, or {@link #NONE} if koi's has a limit of its own
   */
  static ProcessLimits of(long machine, long unit, long usual, int groups) {
    long total =
        Math.min(machine - Math.max(machine / 10, reserveOf(machine)), unit - reserveOf(unit));
    long forOtherGroups = groups > 1 ? total / 8 : 0;
    return new ProcessLimits(total, Math.min(usual, total - forOtherGroups));
  }

  private static long reserveOf(long limit) {
    return Math.min(RESERVE, limit / 3);
  }
}
