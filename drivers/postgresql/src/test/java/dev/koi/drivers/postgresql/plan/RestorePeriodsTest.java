package dev.koi.drivers.postgresql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.facts.Segments;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestorePeriodsTest {
  private static final Segments SEGMENTS = Segments.DEFAULT;

  /** From words such as {@code 2:5}, for timeline 2 and the fifth segment. */
  private static List<String> segments(String words) {
    return Text.words(words).stream()
        .map(word ->
            SEGMENTS.name(
                Long.parseLong(Text.before(word, ":")),
                Long.parseLong(Text.after(word, ":")) * SEGMENTS.size()))
        .toList();
  }

  /** The fifth segment is written from 50 to 59. */
  private static long begin(String segment) {
    return SEGMENTS.start(segment) / SEGMENTS.size() * 10;
  }

  private static BackupSet backupIn(String segment) {
    Position end = new Position(Segments.timelineOf(segment), SEGMENTS.start(segment) + 1);
    return new BackupSet(1, segment, "full", begin(segment), end, 0, segment, 0);
  }

  /** Timeline 2 begins within the fourth segment. */
  @ParameterizedTest
  @CsvSource({
    "no gap, 1:1 1:3, 1:1 1:2 1:3 2:4 2:5, 11-59",
    "the new timeline has no segment yet, 1:1, 1:1 1:2 1:3, 11-39",
    "a gap lasts until the next backup, 1:1 2:5, 1:1 1:2 2:4 2:5 2:6, 11-29 51-69",
    "a gap at the promotion, 1:1, 1:1 1:2 1:3 1:4 2:5, 11-39",
    "a backup without its WAL, 1:1 1:3, 1:2 1:3, 31-39",
    "a backup that a restore has abandoned, 1:1 1:5, 1:1 1:2 1:3 1:4 1:5 1:6 2:4 2:5 2:6 2:7,"
        + " 11-79",
    "no backup, '', 1:1, ''"
  })
  void aPeriodEndsAtTheFirstMissingSegment(
      String story, String backups, String archive, String periods) {
    assertThat(
            RestorePeriods.of(
                segments(backups).stream().map(RestorePeriodsTest::backupIn).toList(),
                Examples.history(2, "1 0/4000500 x"),
                timeline -> Examples.history(timeline, ""),
                Set.copyOf(segments(archive)),
                segment -> begin(segment) + 9))
        .as(story)
        .map(period -> period.from() + "-" + period.to())
        .isEqualTo(Text.words(periods));
  }
}
