package dev.koi.core.heard;

import static dev.koi.core.name.Cast.DB;
import static dev.koi.core.name.Cast.epoch;
import static dev.koi.core.name.Cast.node;
import static dev.koi.core.name.Cast.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Recall;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.GroupName;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeartbeatPauseTest {
  private static final GroupName WEB = new GroupName("web");
  private static final Timing LEASE = Profile.NORMAL.lease();

  @Test
  void inEveryProfileItLastsUntilTheNextRenewal() {
    for (Profile profile : Profile.ALL) {
      Duration renew = profile.lease().renew();
      assertThat(HeartbeatPause.length(profile.heartbeat(), renew, profile.election().shortest()))
          .as(profile.name())
          .isEqualTo(renew.minus(profile.heartbeat()));
    }
  }

  @ParameterizedTest
  @CsvSource({"5000, 9000, 100", "5000, 180, 60", "40, 300, 0"})
  void itIsLimitedByTheHeartbeatAndTheElection(long renew, long election, long pause) {
    assertThat(
            HeartbeatPause.length(
                Duration.ofMillis(50), Duration.ofMillis(renew), Duration.ofMillis(election)))
        .hasMillis(pause);
  }

  @Test
  void noLeaseMayBeRenewedDuringIt() {
    assertThat(fitsAfter(new Change.Granted(WEB, epoch(1), new Holder(run("b"), LEASE), null)))
        .isTrue();
    assertThat(fitsAfter(new Change.Granted(WEB, epoch(1), new Holder(run("c"), LEASE), null)))
        .isFalse();
    assertThat(
            fitsAfter(
                new Change.Granted(
                    WEB, epoch(1), new Holder(run("b"), Profile.FAST.lease()), null)))
        .isFalse();
  }

  @Test
  void aShorterLeaseCountsAlsoWhileItsGroupIsVacant() {
    assertThat(fitsAfter(new Change.GroupDeclared(WEB, GroupSpec.of(LEASE)))).isTrue();
    assertThat(fitsAfter(new Change.GroupDeclared(WEB, GroupSpec.of(Profile.FAST.lease()))))
        .isFalse();
  }

  @Test
  void thereIsNoneDuringAMove() {
    assertThat(fitsAfter(new Change.Recalled(DB, epoch(2), Recall.MOVE))).isFalse();
  }

  private static boolean fitsAfter(Change change) {
    Agreed agreed =
        Agreed.EMPTY.replay(
            List.of(
                new Change.LevelRaised(FeatureLevel.GROUPS),
                new Change.Granted(DB, epoch(2), new Holder(run("b"), LEASE), null),
                change));
    return HeartbeatPause.fitsLeases(agreed, node("b"), LEASE.renew());
  }
}
