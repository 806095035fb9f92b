package dev.koi.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OwnAddressTest {

  private static final String DEFAULT_ROUTE =
      "eth1\t00000000\t0100000A\t0003\t0\t0\t0\t00000000\t0\t0\t0\n";

  private static List<InetAddress> of(String... literals) {
    return Stream.of(literals).map(InetAddress::ofLiteral).toList();
  }

  @Test
  void theDefaultRouteDecidesBetweenInterfaces() {
    var cards = Map.of("docker0", of("172.17.0.1"), "eth1", of("fe80::1", "fd00::1", "10.0.0.5"));
    assertThat(OwnAddress.choose(cards, DEFAULT_ROUTE)).containsExactly("10.0.0.5");
    assertThat(OwnAddress.choose(cards, "")).containsExactly("10.0.0.5", "172.17.0.1");
  }

  @Test
  void ipv6CountsWhereThereIsNoIpv4AndALinkLocalAddressNever() {
    assertThat(OwnAddress.choose(Map.of("eth0", of("fe80::1", "fd00::1")), ""))
        .containsExactly("fd00:0:0:0:0:0:0:1");
    assertThat(OwnAddress.choose(Map.of("eth0", of("fe80::1")), "")).isEmpty();
  }
}
