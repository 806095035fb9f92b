package dev.koi.core.delay;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Profile;
import org.junit.jupiter.api.Test;

class DistanceFitTest {

  @Test
  void theLimitOfEachProfile() {
    assertThat(Profile.ALL.stream().map(p -> p.name() + " " + DistanceFit.limit(p).toMillis()))
        .containsExactly(
            "instant 10", "fast 10", "normal 10", "relaxed 164", "patient 166", "watchdog 10");
  }

  @Test
  void aLongerLeaseHelpsUntilTiesAreCommon() {
    Profile.Patience election = Profile.NORMAL.election();
    assertThat(DistanceFit.limit(ofMillis(150), ofMillis(1800), election)).hasMillis(48);
    assertThat(DistanceFit.limit(ofMillis(150), ofMillis(6000), election)).hasMillis(50);
  }

  @Test
  void theShortestProfileThatFits() {
    assertThat(DistanceFit.shortest(ofMillis(30))).isEqualTo(Profile.RELAXED);
    assertThat(DistanceFit.shortest(ofMillis(100))).isEqualTo(Profile.RELAXED);
    assertThat(DistanceFit.shortest(ofMillis(200))).isNull();
  }
}
