package dev.koi.core.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.Failover;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ExpectedOutageTest {

  private static final Timing LEASE = Profile.NORMAL.lease();

  @Test
  void withoutAFailoverItIsTheWaitForTheLease() {
    assertThat(ExpectedOutage.of(List.of(), LEASE, false)).isEqualTo(expected(2046, 0));
  }

  @Test
  void theMedianOfTheLatestFiveTakeoversIsAddedToTodaysWait() {
    List<Failover> history =
        IntStream.of(300, 9000, 100, 400, 200, 7000, 7000)
            .mapToObj(millis ->
                failover("move", 20_000, "demotion 5000", "grant 10", "promotion " + millis))
            .toList();
    assertThat(ExpectedOutage.of(history, LEASE, false)).isEqualTo(expected(2046 + 310, 5));
    assertThat(ExpectedOutage.of(history, Profile.FAST.lease(), false))
        .isEqualTo(expected(720 + 310, 5));
  }

  @Test
  void theWaitForAPersonDoesNotCount() {
    List<Failover> history =
        List.of(
            failover("node-lost", 900_000, "positions 890000", "blocked 889000", "promotion 500"));
    assertThat(ExpectedOutage.of(history, LEASE, false)).isEqualTo(expected(2546, 1));
    assertThat(ExpectedOutage.of(history, LEASE, true)).isEqualTo(expected(2546, 0));
  }

  @Test
  void onlyARealLossMeasuresAFence() {
    Failover move = failover("move", 600, "promotion 500");
    Failover loss = failover("node-lost", 14_000, "fencing 12000", "promotion 500");
    assertThat(ExpectedOutage.of(List.of(move), LEASE, true)).isEqualTo(expected(2546, 0));
    assertThat(ExpectedOutage.of(List.of(move, loss), LEASE, true)).isEqualTo(expected(14_000, 1));
  }

  private static ExpectedOutage expected(long millis, int failovers) {
    return new ExpectedOutage(Duration.ofMillis(millis), failovers);
  }

  private static Failover failover(String cause, long outage, String... phases) {
    List<Failover.Step> steps =
        Stream.of(phases)
            .map(phase -> phase.split(" "))
            .map(words ->
                new Failover.Step(
                    words[0],
                    null,
                    null,
                    Duration.ZERO,
                    Duration.ofMillis(Long.parseLong(words[1])),
                    false,
                    null))
            .toList();
    Failover.End end = new Failover.End("b", Epoch.NONE, Duration.ofMillis(outage));
    return new Failover(
        GroupName.DEFAULT,
        Epoch.NONE,
        "a",
        Instant.EPOCH,
        cause,
        false,
        "",
        null,
        null,
        end,
        steps,
        1,
        false);
  }
}
