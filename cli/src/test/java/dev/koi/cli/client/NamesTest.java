package dev.koi.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration.Endpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class NamesTest {

  private static final InetAddress THERE = InetAddress.getLoopbackAddress();

  /** Nine dead names took nine times as long as who asked wanted to wait. */
  @Test
  void allNamesTogetherHaveTheTimeOfOne() {
    List<Endpoint> endpoints = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      endpoints.add(Endpoint.of("dead-" + i, 42012));
    }
    endpoints.add(Endpoint.of("alive", 42012));
    List<String> said = new ArrayList<>();
    CountDownLatch never = new CountDownLatch(1);
    Names names =
        new Names(host -> host.equals("alive") ? there() : hang(never), Duration.ofSeconds(1), said::add);
    long begin = System.nanoTime();
    assertThat(names.resolve(endpoints, null)).containsExactly(new InetSocketAddress(THERE, 42012));
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(10));
    assertThat(said).hasSize(20).contains("dead-0 cannot be resolved: no name server answers");
    never.countDown();
  }

  private static InetAddress[] there() {
    return new InetAddress[] {THERE};
  }

  private static InetAddress[] hang(CountDownLatch until) throws UnknownHostException {
    try {
      until.await();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    throw new UnknownHostException("too late");
  }
}
