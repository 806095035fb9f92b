package dev.koi.core.heard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.lease.Profile;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PollIntervalsTest {

  private static PollIntervals of(Profile profile, ClusterSpec spec) {
    return PollIntervals.of(
        new NodeName("d"), profile.lease().electorWait(), spec, profile.heartbeat());
  }

  @Test
  void anEchoStaysRecentThroughTwoLostPollsWithEveryProfile() {
    for (Profile profile : Profile.ALL) {
      PollIntervals intervals = of(profile, ClusterSpec.INITIAL);
      Duration oldest =
          intervals
              .leader()
              .multipliedBy(2)
              .plus(profile.heartbeat())
              .plus(intervals.retry(1))
              .plus(intervals.retry(2));

      assertThat(oldest).as(profile.name()).isLessThan(profile.lease().electorWait());
      assertThat(intervals.follower()).isLessThanOrEqualTo(Duration.ofSeconds(1));
    }
  }

  @Test
  void aGroupWithAShorterLeaseShortensThem() {
    GroupSpec web = GroupSpec.of(Profile.FAST.lease());
    ClusterSpec spec =
        Agreed.EMPTY
            .replay(new Change.LevelRaised(2))
            .replay(new Change.GroupDeclared(new GroupName("web"), web))
            .spec();

    assertThat(of(Profile.NORMAL, spec).leader())
        .isEqualTo(Profile.FAST.lease().electorWait().dividedBy(4));
  }

  @Test
  void repetitionsBackOffAfterFourAttempts() {
    PollIntervals intervals = of(Profile.NORMAL, ClusterSpec.INITIAL);

    assertThat(IntStream.of(1, 3, 4, 5, 30_000).mapToObj(n -> intervals.retry(n).toMillis()))
        .containsExactly(50L, 50L, 100L, 200L, 1_000L);
  }
}
