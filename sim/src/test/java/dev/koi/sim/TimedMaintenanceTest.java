package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.Request;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimedMaintenanceTest {

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theLeaderEndsTheMaintenanceOfANodeOnceAndTheMasterStays(boolean store) {
    Distance far = new Distance(1, store, true);
    SimNode master = far.master();
    String ended = "maintenance of " + master.name() + " ended: the time given with --for is over";
    far.ask(Request.maintenance(true, null, master.name(), Duration.ofSeconds(3)), far.addresses());

    far.pass(Duration.ofSeconds(2));
    assertThat(far.said).doesNotContain(ended);
    far.pass(Duration.ofSeconds(3));

    assertThat(far.said).containsOnlyOnce(ended);
    assertThat(far.master()).isSameAs(master);
  }
}
