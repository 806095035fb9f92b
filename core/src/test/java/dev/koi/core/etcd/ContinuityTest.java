package dev.koi.core.etcd;

import static dev.koi.core.time.Moment.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ContinuityTest {

  private final Continuity continuity = new Continuity(Duration.ofSeconds(2));

  @Test
  void onlyALeaderThatActsAfterTheFirstAnswerVouches() {
    continuity.leaderActed(ofMillis(0));
    continuity.read(ofMillis(0), ofMillis(10));
    continuity.leaderActed(ofMillis(5));
    assertThat(continuity.isVouched(ofMillis(20))).isFalse();

    continuity.leaderActed(ofMillis(20));
    continuity.read(ofMillis(1_900), ofMillis(1_999));
    assertThat(continuity.isVouched(ofMillis(3_000))).isTrue();
  }

  @Test
  void aGapCountsFromTheSendingOfOneReadToTheAnswerOfTheNext() {
    continuity.read(ofMillis(0), ofMillis(900));
    continuity.leaderActed(ofMillis(900));
    assertThat(continuity.isBroken(ofMillis(1_999))).isFalse();
    assertThat(continuity.isBroken(ofMillis(2_000))).isTrue();

    continuity.read(ofMillis(1_000), ofMillis(2_000));
    assertThat(continuity.isBroken(ofMillis(2_000))).isFalse();
    assertThat(continuity.isVouched(ofMillis(2_000))).isFalse();
  }
}
