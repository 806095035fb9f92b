package dev.koi.core.elector;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.service.Dependency;
import dev.koi.core.service.DependencyObstacle.Cause;
import dev.koi.core.status.Usability;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class UsabilityTest {

  private final GroupCluster cluster = new GroupCluster().run("nodes a", "group db");

  private @Nullable Cause obstacle(String wanted, String... steps) {
    return Usability.obstacle(cluster.run(steps).situation(), Dependency.parse(wanted));
  }

  @Test
  void aServiceIsUsableWhileItsMasterRunsIt() {
    assertThat(obstacle("db/queue")).isEqualTo(Cause.NO_MASTER);
    assertThat(obstacle("db/queue", "+1000")).isEqualTo(Cause.NO_SUCH_SERVICE);
    assertThat(obstacle("db/queue", "a db queue serving", "+100")).isNull();
    assertThat(obstacle("db/queue", "a db resumed", "+100")).isEqualTo(Cause.INTERRUPTED);
  }

  @Test
  void aDatabaseMustSaySoItself() {
    assertThat(obstacle("db/sql@-", "+1000", "a db sql serving", "+100"))
        .isEqualTo(Cause.NOT_READY);
  }

  @Test
  void oneThatWaitsItselfIsNotUsable() {
    assertThat(obstacle("db/api", "+1000", "a db api waiting", "a db api serving", "+100"))
        .isEqualTo(Cause.NOT_RUNNING);
  }
}
