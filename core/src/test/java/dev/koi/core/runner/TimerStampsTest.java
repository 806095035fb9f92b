package dev.koi.core.runner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimerStampsTest {

  private final TimerStamps stamps = new TimerStamps();

  private String announced(String stamp, boolean hasOtherMaster) {
    stamps.printed(List.of("other output", "KOI_TIMER_STAMP " + stamp), hasOtherMaster);
    return stamps.takeAnnouncement();
  }

  @Test
  void aMasterRepeatsItsStampsWithEachCheck() {
    stamps.received("a.timer=7", 0);
    assertThat(announced("a.timer=7", false)).isEqualTo("a.timer=7");
    assertThat(stamps.takeAnnouncement()).isNull();
  }

  @Test
  void aStandbyAnnouncesOnlyALaterRunThanAllThatItHasHeard() {
    stamps.received("a.timer=7 b.timer=9", 0);
    stamps.received("a.timer=5", 0);
    assertThat(announced("a.timer=7", true)).isNull();
    assertThat(announced("a.timer=8", true)).isEqualTo("a.timer=8");
  }

  @Test
  void timesInTheFutureAndMalformedWordsAreIgnored() {
    stamps.received("a.timer=6000000000 a.timer =1 c=9999999999999999999 b.timer=4000000000", 0);
    assertThat(announced("a.timer=1", true)).isEqualTo("a.timer=1");
    assertThat(announced("b.timer=1", true)).isNull();
  }

  @Test
  void anElectorRelaysNewsAtOnceAndRepetitionsByTheNumberOfRunners() {
    TimerRelayPace pace = new TimerRelayPace();
    GroupName group = GroupName.DEFAULT;
    assertThat(pace.admits(group, "a.timer=7", 500, Moment.ofMillis(0))).isTrue();
    assertThat(pace.admits(group, "a.timer=8", 500, Moment.ofMillis(1))).isTrue();
    assertThat(pace.admits(new GroupName("other"), "a.timer=7", 3, Moment.ofMillis(2))).isTrue();
    assertThat(pace.admits(new GroupName("other"), "a.timer=7", 3, Moment.ofMillis(99))).isTrue();
    assertThat(pace.admits(group, "a.timer=7", 500, Moment.ofMillis(9_000))).isFalse();
    assertThat(pace.admits(group, "a.timer=7", 500, Moment.ofMillis(10_000))).isTrue();
  }
}
