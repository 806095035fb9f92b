package dev.koi.drivers.kit.io;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OwnAddressesTest {
  @Test
  void loopbackComesFirstButOnlyIfTheServerListensThere() {
    assertThat(OwnAddresses.among("*")).startsWith("127.0.0.1");
    assertThat(OwnAddresses.among("0.0.0.0")).startsWith("127.0.0.1");
    assertThat(OwnAddresses.among("127.0.0.11")).containsExactly("127.0.0.11");
  }

  @Test
  void anAddressOfAnotherMachineIsLeftOut() {
    assertThat(OwnAddresses.among("203.0.113.9, 127.0.0.11")).containsExactly("127.0.0.11");
    assertThat(OwnAddresses.among("")).isEmpty();
  }
}
