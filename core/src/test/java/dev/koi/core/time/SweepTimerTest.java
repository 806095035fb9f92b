package dev.koi.core.time;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SweepTimerTest {

  @Test
  void aSmallTableIsScannedWheneverAsked() {
    assertThat(scansInASecond(32)).isEqualTo(1000);
  }

  @Test
  void theEntriesScannedInASecondDoNotGrowWithTheTable() {
    assertThat(100 * scansInASecond(100)).isEqualTo(5000);
    assertThat(1000 * scansInASecond(1000)).isEqualTo(5000);
  }

  @Test
  void aScanThatIsWantedDuringThePauseWaitsForItsEnd() {
    SweepTimer timer = new SweepTimer();
    assertThat(timer.tryStart(1000, Moment.ofMillis(0))).isTrue();
    assertThat(timer.earliest(Moment.ofMillis(5))).isEqualTo(Moment.ofMillis(200));
    assertThat(timer.earliest(Moment.ofMillis(300))).isEqualTo(Moment.ofMillis(300));
  }

  private static int scansInASecond(int entries) {
    SweepTimer timer = new SweepTimer();
    int scans = 0;
    for (int millis = 0; millis < 1000; millis++) {
      scans += timer.tryStart(entries, Moment.ofMillis(millis)) ? 1 : 0;
    }
    return scans;
  }
}
