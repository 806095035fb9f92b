package dev.koi.core.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class BackupScheduleTest {
  private static final long DAY = 86_400;
  private static final long HOUR = 3_600;

  @Test
  void withoutATimeOfDayTheIntervalCountsFromTheLastBackup() {
    var schedule = new BackupSchedule(Duration.ofHours(6), null);
    assertThat(schedule.dueAfter(1_000, HOUR)).isEqualTo(1_000 + 6 * HOUR);
    assertThat(schedule.dueAfter(0, HOUR)).isZero();
  }

  @Test
  void withOneItIsDueAtTheNextSuchLocalTime() {
    var daily = new BackupSchedule(Duration.ofDays(1), Duration.ofHours(2));
    assertThat(daily.dueAfter(10 * DAY + HOUR, 0)).isEqualTo(10 * DAY + 2 * HOUR);
    assertThat(daily.dueAfter(10 * DAY + 2 * HOUR, 0)).isEqualTo(11 * DAY + 2 * HOUR);
    assertThat(daily.dueAfter(10 * DAY + HOUR + 1, HOUR)).isEqualTo(11 * DAY + HOUR);
    assertThat(daily.dueAfter(0, 0)).isZero();
    var twice = new BackupSchedule(Duration.ofHours(12), Duration.ofHours(2));
    assertThat(twice.dueAfter(10 * DAY + 3 * HOUR, 0)).isEqualTo(10 * DAY + 14 * HOUR);
  }
}
