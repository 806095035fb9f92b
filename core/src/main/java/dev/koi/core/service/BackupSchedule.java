package dev.koi.core.service;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * When the master runs {@code backup}.
 *
 * @param timeOfDay the local time from which the intervals count; null: from the last backup
 */
public record BackupSchedule(Duration interval, @Nullable Duration timeOfDay) {

  /**
   * When the next one is due. Times are seconds since 1970.
   *
   * @param last 0 if there is none
   * @param zoneOffset of the local time
   */
  public long dueAfter(long last, long zoneOffset) {
    long period = Math.max(1, interval.toSeconds());
    if (last == 0 || timeOfDay == null) {
      return last == 0 ? 0 : last + period;
    }
    return last + period - Math.floorMod(last + zoneOffset - timeOfDay.toSeconds(), period);
  }
}
