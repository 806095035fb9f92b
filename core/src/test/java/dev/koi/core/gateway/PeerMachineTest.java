package dev.koi.core.gateway;

import static dev.koi.core.heard.NodeBuilder.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** SAFETY P9. The peer has the MAC address 2. */
class PeerMachineTest {

  private static final String GATEWAY = "192.0.2.254";
  private static final String PEER = "192.0.2.2";
  private static final String VIP = "192.0.2.10";
  private static final ArpPacket PROBE = new ArpPacket(false, 2, ArpPacket.NO_ADDRESS, VIP);
  private static final ArpPacket REQUEST = new ArpPacket(false, 2, PEER, GATEWAY);

  private final PeerMachine machine = new PeerMachine(GATEWAY);

  private boolean isAvailableAfter(ArpPacket... packets) {
    machine.recognise(List.of(packets), List.of(VIP));
    return machine.isAvailable();
  }

  @Test
  void thePeerIsRecognisedByAProbeAndThenARequestToTheGatewayFromOneInterface() {
    assertThat(isAvailableAfter(REQUEST, PROBE)).isFalse();
    assertThat(isAvailableAfter(PROBE, new ArpPacket(false, 3, PEER, GATEWAY))).isFalse();
    assertThat(isAvailableAfter(PROBE, new ArpPacket(true, 2, PEER, GATEWAY))).isFalse();
    assertThat(machine.asking(NOW)).isNull();
    assertThat(isAvailableAfter(PROBE, REQUEST)).isTrue();
    assertThat(machine.asking(NOW)).isEqualTo(new PeerMachine.Interface(2, PEER));
  }

  @Test
  void onlyAReplyFromTheProbingInterfaceRenewsALease() {
    assertThat(isAvailableAfter(PROBE, REQUEST)).isTrue();
    machine.asking(NOW);
    machine.received(List.of(new ArpPacket(true, 3, PEER, "192.0.2.1")));
    assertThat(machine.answered()).isNull();
    machine.received(List.of(new ArpPacket(true, 2, PEER, "192.0.2.1")));
    assertThat(machine.answered()).isEqualTo(NOW);
  }

  @Test
  void aMachineThatMissesARoundIsNotAskedUntilItsDaemonIsBack() {
    assertThat(isAvailableAfter(PROBE, REQUEST)).isTrue();
    machine.asking(NOW);
    machine.asking(NOW);
    machine.received(List.of());
    assertThat(machine.asking(NOW)).isNull();
    assertThat(isAvailableAfter(REQUEST)).isTrue();
  }
}
