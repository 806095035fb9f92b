package dev.koi.core.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ServiceOptionsTest {

  @Test
  void aReplicatedServiceNeedsPositionAndFollowButNotSync() {
    assertThat(isComplete(ReplicaAction.POSITION, ReplicaAction.FOLLOW)).isTrue();
    assertThat(isComplete(ReplicaAction.POSITION, ReplicaAction.SYNC)).isFalse();
    assertThat(isComplete(ReplicaAction.FOLLOW, ReplicaAction.SYNC)).isFalse();
  }

  @Test
  void aTimeOutThatIsSetReplacesTheDefaultAlsoInAReplicatedService() {
    Map<String, Duration> timeouts = Map.of(ReplicaAction.FOLLOW.word(), Duration.ofHours(1));
    ServiceOptions options =
        new ServiceOptions(
                new ServiceType.Scripts(),
                null,
                Map.of(),
                null,
                timeouts,
                null,
                1,
                1,
                null,
                List.of())
            .withReplication(new ServiceOptions.Replicated(1, false, List.of()));
    assertThat(options.timeout("follow", Duration.ofMinutes(1))).hasHours(1);
    assertThat(options.timeout("start", Duration.ofMinutes(1))).hasMinutes(1);
  }

  private static boolean isComplete(ReplicaAction... scripts) {
    return new ServiceOptions.Replicated(1, false, List.of(scripts)).isComplete();
  }
}
