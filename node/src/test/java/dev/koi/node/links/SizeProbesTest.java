package dev.koi.node.links;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SizeProbesTest {

  private static final InetSocketAddress A = Network.at("10.0.0.1", 42012);
  private static final InetSocketAddress B = Network.at("10.0.0.2", 42012);

  private static @Nullable Boolean arrivesThrough(int maxDatagram) {
    Network net = new Network(1);
    net.maxDatagram = maxDatagram;
    var a = net.start(1, List.of(A, B), A);
    net.start(2, List.of(A, B), B);
    net.run(Duration.ofSeconds(2));
    SizeProbes round = new SizeProbes();
    net.send(a, a.links.probeFullSize(round, net.now));
    net.run(Duration.ofMillis(5));
    return round.arrived(B);
  }

  @Test
  void aPathThatIsOneByteTooNarrowIsFound() {
    assertThat(arrivesThrough(1232)).isTrue();
    assertThat(arrivesThrough(1231)).isFalse();
  }
}
