package dev.koi.core.failover;

import static dev.koi.core.name.Cast.DB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Failover;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FailoverHistoryTest {

  private static final GroupName WEB = new GroupName("web");
  private static final int OPEN = 0;

  @Test
  void theLast500AreKeptNewestFirst() {
    List<Failover> many =
        IntStream.rangeClosed(1, 501).mapToObj(n -> entry(DB, n, n + 1, 1)).toList();
    FailoverHistory history = FailoverHistory.EMPTY.with(many);
    assertThat(history.entries()).isEqualTo(many.subList(1, 501).reversed());
    Failover web = entry(WEB, 300, 301, 1);
    assertThat(history.with(List.of(web)).of(WEB)).containsExactly(web);
  }

  @Test
  void aPromotionIsDatedByItsStepWhenTheOutageBeganLate() {
    Failover.Step promotion =
        new Failover.Step(
            "promotion", "b", null, Duration.ofSeconds(40), Duration.ofSeconds(1), false, null);
    Failover.End end = new Failover.End("b", new Epoch(2), Duration.ofSeconds(2));
    Failover move =
        new Failover(
            DB,
            new Epoch(1),
            "a",
            Instant.EPOCH,
            "move",
            true,
            "",
            null,
            null,
            end,
            List.of(promotion),
            1,
            false);
    FailoverHistory history = FailoverHistory.EMPTY.with(List.of(move));

    assertThat(history.promotion(DB, new Epoch(2))).isEqualTo(Instant.ofEpochSecond(41));
    assertThat(history.promotion(DB, new Epoch(1))).isNull();
    assertThat(history.promotion(WEB, new Epoch(2))).isNull();
  }

  /** Electors exchange versions in any order, and must end with the same one. */
  @Test
  void theBetterVersionStaysWhicheverCameFirst() {
    List<Failover> worstFirst =
        List.of(
            entry(DB, 1, OPEN, 8),
            entry(DB, 1, OPEN, 9),
            entry(DB, 1, 3, 7),
            entry(DB, 1, 2, 1),
            entry(DB, 1, 2, 2));
    for (int i = 0; i < worstFirst.size(); i++) {
      Failover better = worstFirst.get(i);
      assertThat(better.isBetterThan(better)).isFalse();
      for (Failover worse : worstFirst.subList(0, i)) {
        assertThat(merged(worse, better)).containsExactly(better);
        assertThat(merged(better, worse)).containsExactly(better);
      }
    }
  }

  /** Electors of different versions compare digests, so these numbers are a wire format. */
  @Test
  void aDigestIsThatOfTheLevel2Release() {
    assertThat(entry(DB, 1, 2, 5).digest()).isEqualTo(3948654741967691356L);
    assertThat(entry(DB, 1, OPEN, 5).digest()).isEqualTo(3948654741967689338L);
  }

  @Test
  void ofMoreThan32StepsTheFirstAndTheLastAreKept() {
    List<Failover.Step> steps =
        IntStream.range(0, 40)
            .mapToObj(n ->
                new Failover.Step("s" + n, null, null, Duration.ZERO, Duration.ZERO, false, null))
            .toList();
    assertThat(entry(DB, 1, OPEN, 1, steps).steps())
        .isEqualTo(Stream.concat(steps.stream().limit(16), steps.stream().skip(24)).toList());
  }

  private static List<Failover> merged(Failover known, Failover received) {
    return new FailoverHistory(List.of(known)).with(List.of(received)).entries();
  }

  private static Failover entry(GroupName group, int ended, int next, int evidence) {
    return entry(group, ended, next, evidence, List.of());
  }

  private static Failover entry(
      GroupName group, int ended, int next, int evidence, List<Failover.Step> steps) {
    Failover.End end = next == OPEN ? null : new Failover.End("b", new Epoch(next), Duration.ZERO);
    Instant began = Instant.ofEpochSecond(ended);
    return new Failover(
        group,
        new Epoch(ended),
        "a",
        began,
        "move",
        true,
        "",
        null,
        null,
        end,
        steps,
        evidence,
        false);
  }
}
