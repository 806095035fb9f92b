package dev.koi.core.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.service.VipAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class ArpLinkTest {
  private static final ArpLink LINK = new ArpLink("eth0", 1, "198.51.100.70", 26);

  @Test
  void theSubnetEndsAtItsPrefix() {
    assertThat(List.of("198.51.100.64", "198.51.100.127")).allMatch(LINK::contains);
    assertThat(List.of("198.51.100.63", "198.51.100.128", "70.51.100.70"))
        .noneMatch(LINK::contains);
  }

  @Test
  void anAddressWithoutAnInterfaceIsOnTheLinkOfItsSubnet() {
    assertThat(LINK.carries(new VipAddress("198.51.100.80", null, null, null))).isTrue();
    assertThat(LINK.carries(new VipAddress("203.0.113.80", null, null, null))).isFalse();
  }

  @Test
  void aNamedInterfaceOverridesTheSubnet() {
    assertThat(LINK.carries(new VipAddress("203.0.113.80", 24, "eth0", null))).isTrue();
    assertThat(LINK.carries(new VipAddress("198.51.100.80", 26, "eth1", null))).isFalse();
  }

  @Test
  void anIpv6AddressAnswersNoArp() {
    assertThat(LINK.carries(new VipAddress("2001:db8::80", 64, "eth0", null))).isFalse();
  }
}
