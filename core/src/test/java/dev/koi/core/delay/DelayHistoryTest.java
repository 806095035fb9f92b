package dev.koi.core.delay;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DelayHistoryTest {

  private static final long HOUR = 3_600_000;
  private static final long DAY = 24 * HOUR;
  private static final DelayHistory EMPTY = new DelayHistory(0, List.of());

  @Test
  void theLongestOfTheLastThirtyDaysIsKeptInBoundedSpace() {
    Random random = new Random(1);
    List<Delay> all = new ArrayList<>();
    DelayHistory history = EMPTY;
    for (long now = 0; now < 100 * DAY; now += 5 * HOUR) {
      // Ever shorter delays are the worst case: none replaces an earlier one.
      Delay delay = pause(now < 50 * DAY ? 100 * DAY - now : random.nextInt(1000), now);
      all.add(delay);
      history = history.with(List.of(delay), now);
      long first = DelayHistory.day(now) - DelayHistory.DAYS;
      assertThat(history.longest().getFirst().took())
          .isEqualTo(
              all.stream()
                  .filter(each -> DelayHistory.day(each.wallMillis()) >= first)
                  .map(Delay::took)
                  .max(Duration::compareTo)
                  .orElseThrow());
      assertThat(history.delays()).hasSizeLessThanOrEqualTo(DelayHistory.DAYS + 1);
    }
    assertThat(history.span(100 * DAY)).isEqualTo(Duration.ofDays(30));
  }

  @Test
  void whatAClockFarAheadHasDatedIsDropped() {
    DelayHistory ahead = new DelayHistory(900 * DAY, List.of(pause(500, 900 * DAY)));
    DelayHistory corrected = ahead.with(List.of(pause(5, DAY)), DAY);
    assertThat(corrected).isEqualTo(new DelayHistory(DAY, List.of(pause(5, DAY))));
  }

  @Test
  void ofTooManyGroupsTheLatestStayBesideTheOtherKinds() {
    List<Delay> leases =
        IntStream.range(0, 600)
            .mapToObj(i ->
                new Delay(
                    Delay.Kind.LEASE,
                    "g" + i,
                    Duration.ofMillis(9),
                    Duration.ofSeconds(1),
                    i < 80 ? 0 : DAY))
            .toList();
    DelayHistory history = EMPTY.with(List.of(pause(1, 0)), 0).with(leases, DAY);
    assertThat(history.longest())
        .hasSize(DelayHistory.MOST_SERIES + 1)
        .contains(pause(1, 0))
        .containsAll(leases.subList(80, 600));
  }

  private static Delay pause(long millis, long at) {
    return new Delay(Delay.Kind.PAUSE, "", Duration.ofMillis(millis), Duration.ZERO, at);
  }
}
