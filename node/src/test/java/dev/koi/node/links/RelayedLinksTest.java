package dev.koi.node.links;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.heard.BrokenPaths;
import dev.koi.node.links.Network.Host;
import dev.koi.wire.frame.Packet;
import dev.koi.wire.seal.RelayMark;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Nodes a and b know only the address of c, which passes their datagrams on. */
class RelayedLinksTest {

  private static final InetSocketAddress A = Network.at("10.0.0.1", 1);
  private static final InetSocketAddress B = Network.at("10.0.0.2", 1);
  private static final InetSocketAddress C = Network.at("10.0.0.3", 1);

  private final Network network = new Network(1);
  private final Host a = network.start(1, List.of(C), A);
  private final Host b = network.start(2, List.of(C), B);
  private final Host c = network.start(3, List.of(A, B), C);

  @BeforeEach
  void introduce() {
    network.run(Duration.ofSeconds(1));
    c.links.setPassesOn(true);
    a.links.setRelays(new BrokenPaths.Routes(List.of(b.id), List.of(c.id)));
    send("starts the handshake");
  }

  @Test
  void messagesOfAnySizeArriveOnceAndTeachNoAddress() {
    network.repeats = 0.5;
    String large = "x".repeat(20_000);
    send("small");
    send(large);

    assertThat(b.texts()).containsExactly("small", large);
    assertThat(c.texts()).isEmpty();
    assertThat(b.links.addressesOf(a.id, network.now)).isEmpty();
    assertThat(b.links.addressesOf(c.id, network.now)).containsExactly(C);
    assertThat(b.links.heardDirectly(a.id)).isNull();
  }

  @Test
  void theRelayPassesOnNothingThatIsChangedRepeatedOrFromElsewhere() {
    byte[] datagram = a.links.send(b.id, "m".getBytes(UTF_8), network.now).getFirst().datagram();
    byte[] changed = datagram.clone();
    changed[changed.length - 1] ^= 1;

    assertThat(network.inject(c, A, changed).replies()).isEmpty();
    assertThat(network.inject(c, B, datagram).replies()).isEmpty();
    List<Packet> passed = network.inject(c, A, datagram).replies();
    assertThat(passed).map(Packet::to).containsExactly(B);
    assertThat(network.inject(c, A, datagram).replies()).isEmpty();
    assertThat(RelayMark.of(passed.getFirst().datagram())).isEqualTo(RelayMark.FROM_RELAY);
    assertThat(
            network.inject(b, Network.at("10.0.0.9", 1), passed.getFirst().datagram()).isNothing())
        .isTrue();
  }

  private void send(String text) {
    network.send(a, a.links.send(b.id, text.getBytes(UTF_8), network.now));
    network.run(Duration.ofMillis(200));
  }
}
