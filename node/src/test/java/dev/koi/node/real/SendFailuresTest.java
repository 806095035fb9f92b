package dev.koi.node.real;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.frame.Priority;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class SendFailuresTest {

  private static final InetSocketAddress PEER =
      new InetSocketAddress(InetAddress.ofLiteral("10.0.0.2"), 42012);
  private static final long SECOND = 1_000_000_000L;

  private final SendFailures failures = new SendFailures();

  @Test
  void failuresAreReportedOnceTheyHaveLastedAndUntilASendSucceeds() {
    fail(Priority.CONTROL, 0, 4);
    assertThat(failures.persistent(4 * SECOND)).isEmpty();
    fail(Priority.CONTROL, 5, 5);
    assertThat(failures.persistent(5 * SECOND))
        .containsExactly("cannot send to 10.0.0.2:42012: refused");
    failures.sent(PEER, Priority.CONTROL);
    assertThat(failures.persistent(5 * SECOND)).isEmpty();
  }

  @Test
  void controlTrafficThatLeavesDoesNotHideBulkThatDoesNot() {
    fail(Priority.BULK, 0, 5);
    failures.sent(PEER, Priority.CONTROL);
    assertThat(failures.persistent(5 * SECOND)).hasSize(1);
    assertThat(failures.persistent(9 * SECOND)).as("nothing has failed for a while").isEmpty();
  }

  @Test
  void failuresFarApartAndSilentAddressesAreNotReported() {
    fail(Priority.CONTROL, 0, 0);
    fail(Priority.CONTROL, 10, 10);
    fail(Priority.SILENT, 10, 12);
    assertThat(failures.persistent(12 * SECOND)).isEmpty();
    fail(Priority.SILENT, 13, 20);
    fail(Priority.DISCOVERY, 13, 20);
    assertThat(failures.persistent(20 * SECOND)).isEmpty();
  }

  private void fail(Priority priority, int firstSecond, int lastSecond) {
    for (int second = firstSecond; second <= lastSecond; second++) {
      failures.failed(PEER, priority, "refused", second * SECOND);
    }
  }
}
