package dev.koi.node.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.links.Path.Origin;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class PeerAddressTest {

  private static final NodeId PEER = new NodeId(new UUID(0, 1));

  private static Path path(String host, Origin origin, long heardMillis) {
    InetSocketAddress address = new InetSocketAddress(InetAddress.ofLiteral(host), 42012);
    return new Path(PEER, address, origin, Moment.ofMillis(heardMillis), null, null);
  }

  @Test
  void aConfiguredAddressComesBeforeALearnedOne() {
    var paths =
        List.of(path("10.0.0.1", Origin.LEARNED, 900), path("10.0.1.1", Origin.CONFIGURED, 800));

    assertThat(PeerAddress.choose(paths, PEER)).isEqualTo(InetAddress.ofLiteral("10.0.1.1"));
  }

  @Test
  void aSilentPathIsPassedOver() {
    var paths =
        List.of(path("10.0.0.1", Origin.CONFIGURED, 0), path("fd00::1", Origin.LEARNED, 9_000));

    assertThat(PeerAddress.choose(paths, PEER)).isEqualTo(InetAddress.ofLiteral("fd00::1"));
  }

  @Test
  void aMulticastGroupIsNoAddressOfThePeer() {
    assertThat(PeerAddress.choose(List.of(path("239.0.0.1", Origin.MULTICAST, 0)), PEER)).isNull();
  }
}
