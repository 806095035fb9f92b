package dev.koi.core.elector;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Profile;
import dev.koi.core.time.Moment;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RenewalGraceTest {

  private final RenewalGrace grace = new RenewalGrace();
  private long millis;

  private boolean leads(long term, long later) {
    millis += later;
    return grace.step(term, true, true, Profile.NORMAL.lease(), Moment.ofMillis(millis));
  }

  @Test
  void itBeginsWithAnElectionAndAfterAPause() {
    assertThat(leads(1, 0)).isTrue();
    assertThat(leads(1, 50)).isFalse();
    assertThat(leads(1, 3000)).isTrue();
  }

  @Test
  void frequentElectionsGetNoneUntilALeaderHasLasted() {
    assertThat(LongStream.rangeClosed(1, 100).filter(term -> leads(term, 400)))
        .containsExactly(1L, 2L, 3L);
    for (int i = 0; i < 50; i++) {
      assertThat(leads(100, 50)).isFalse();
    }
    assertThat(leads(101, 50)).isTrue();
  }

  @Test
  void itDelaysNoFailoverAfterAnOrdinaryElection() {
    for (Profile profile : Profile.ALL) {
      assertThat(profile.election().longest().plus(RenewalGrace.of(profile.lease())))
          .isLessThan(profile.lease().electorWait());
    }
  }

  @Test
  void classFenceIsSuspendedOnlyFromLevel7AndWithoutASharedDisk() {
    assertThat(RenewalGrace.suitsClass(GroupClass.FENCE, 7, false)).isTrue();
    assertThat(RenewalGrace.suitsClass(GroupClass.FENCE, 7, true)).isFalse();
    assertThat(RenewalGrace.suitsClass(GroupClass.FENCE, 6, false)).isFalse();
  }
}
