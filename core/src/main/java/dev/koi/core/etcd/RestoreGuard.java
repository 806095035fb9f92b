package dev.koi.core.etcd;

import dev.koi.core.name.Epoch;

/**
 * What keeps a leader safe from grants that a restore of etcd may have removed from the log (SAFETY
 * E12).
 *
 * @param floor every later grant has a higher epoch
 * @param waiting leases of such grants may still run, so nothing is granted
 */
public record RestoreGuard(Epoch floor, boolean waiting) {

  /** Of a store whose log cannot go back. */
  public static final RestoreGuard NONE = new RestoreGuard(Epoch.NONE, false);

  /**
   * A guard in the generation after {@code known}. Its counter is the time of day, so that it is
   * also above a lost guard that was raised from the same epoch.
   */
  public static RestoreGuard above(Epoch known, long wallMillis) {
    Epoch dated = Epoch.dated(wallMillis);
    if (known.equals(Epoch.NONE)) {
      return new RestoreGuard(dated, true);
    }
    long seconds = dated.equals(Epoch.NONE) ? 0 : wallMillis / 1_000;
    return new RestoreGuard(Epoch.of(known.generation() + 1, seconds).max(dated), true);
  }

  /** Whether a grant of this epoch may have been followed by one that is lost. */
  public boolean covers(Epoch epoch) {
    return !floor.equals(Epoch.NONE) && !epoch.isAfter(floor);
  }

  /** The same after the wait. */
  public RestoreGuard waited() {
    return new RestoreGuard(floor, false);
  }
}
