package dev.koi.core.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.time.Moment;
import org.junit.jupiter.api.Test;

class ProbeSeriesTest {

  private static final ProbeCall.Result WRITTEN =
      new ProbeCall.Result(null, true, true, null, null);

  private final ProbeSeries series = new ProbeSeries(at(0));

  private static Moment at(long millis) {
    return Moment.ofMillis(1_000 + millis);
  }

  @Test
  void aNumberIsRepeatedUntilItIsAcknowledged() {
    assertThat(series.begin(1, at(0))).isOne();
    series.ended(1, ProbeCall.Result.failed("refused"), at(10));
    assertThat(series.begin(2, at(20))).isOne();
    series.ended(2, WRITTEN, at(30));
    assertThat(series.begin(3, at(40))).isEqualTo(2);
    assertThat(series.measure().writes()).isOne();
  }

  @Test
  void anAttemptThatHangsDoesNotLengthenTheOutage() {
    series.begin(1, at(0));
    series.ended(1, WRITTEN, at(10));
    series.begin(2, at(20));
    assertThat(series.due()).isEqualTo(at(520));
    series.begin(3, at(520));
    assertThat(series.ended(3, WRITTEN, at(560))).containsExactly(2L);
    assertThat(series.measure().millis()).isEqualTo(550);
  }

  @Test
  void aSuccessOfAnEarlierAttemptSaysNothingOfTheNewMaster() {
    series.begin(1, at(0));
    series.ended(1, WRITTEN, at(300));
    assertThat(series.hasSucceededSince(at(0))).isTrue();
    assertThat(series.hasSucceededSince(at(100))).isFalse();
  }

  @Test
  void attemptsThatHangAreLimited() {
    for (int ticket = 0; ticket < 10; ticket++) {
      series.begin(ticket, at(500L * ticket));
    }
    assertThat(series.due()).isNull();
  }
}
