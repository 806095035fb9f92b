package dev.koi.core.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.koi.core.raft.RaftSettings.Limits;
import dev.koi.core.raft.RaftSettings.Pace;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RaftSettingsTest {

  @Test
  void aHeartbeatIsShorterThanEachElectionTimeout() {
    assertThat(pace(1, 2, 2).timeout(7)).isEqualTo(Duration.ofMillis(2));
    assertThatIllegalArgumentException().isThrownBy(() -> pace(0, 2, 3));
    assertThatIllegalArgumentException().isThrownBy(() -> pace(2, 2, 3));
    assertThatIllegalArgumentException().isThrownBy(() -> pace(1, 3, 2));
  }

  @Test
  void atLeastOneMessageOfOneByteIsUnderWay() {
    assertThat(new Limits(1, 1, 0, 0, 0).window()).isEqualTo(1);
    assertThatIllegalArgumentException().isThrownBy(() -> new Limits(0, 1, 0, 0, 0));
    assertThatIllegalArgumentException().isThrownBy(() -> new Limits(1, 0, 0, 0, 0));
    assertThatIllegalArgumentException().isThrownBy(() -> new Limits(1, 1, -1, 0, 0));
  }

  private static Pace pace(long heartbeat, long shortest, long longest) {
    return new Pace(Duration.ofMillis(heartbeat), Duration.ofMillis(shortest), Duration.ofMillis(longest),
        Duration.ZERO);
  }
}
