package dev.koi.node.links;

import static dev.koi.node.links.Network.at;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.node.links.Network.Host;
import dev.koi.wire.frame.Packet;
import dev.koi.wire.frame.Priority;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What is sent to peers that do not answer, and with which priority. */
class PriorityTest {

  private static final InetSocketAddress A = at("10.0.0.1", 42012);
  private static final InetSocketAddress B = at("10.0.0.2", 42012);
  private static final InetSocketAddress C = at("10.0.0.3", 42012);
  private static final List<InetSocketAddress> ALL = List.of(A, B, C);
  private static final byte[] SMALL = new byte[100];
  private static final byte[] LARGE = new byte[30_000];
  private static final int FRAGMENTS = 27;

  private final Network net = new Network(1);
  private final Host a = net.start(1, ALL, A);
  private final Host b = net.start(2, ALL, B);
  private final Host c = net.start(3, ALL, C);

  @BeforeEach
  void meet() {
    net.run(Duration.ofSeconds(2));
  }

  @Test
  void smallMessagesAndHeartbeatsAreControlTrafficAndLargeMessagesAreBulk() {
    assertThat(priorities(a.links.send(b.id, SMALL, net.now), B)).containsExactly(Priority.CONTROL);
    assertThat(priorities(a.links.broadcast(LARGE, net.now), B)).containsOnly(Priority.CONTROL);
    assertThat(priorities(a.links.send(b.id, LARGE, net.now), B)).containsOnly(Priority.BULK);
  }

  @Test
  void aSilentPeerGetsOneDatagramOfALargeMessageWithTheLowestPriority() {
    net.stop(c);
    net.run(Duration.ofSeconds(4));
    assertThat(priorities(a.links.send(c.id, LARGE, net.now), C)).containsExactly(Priority.SILENT);
    List<Packet> broadcast = a.links.broadcast(LARGE, net.now);
    assertThat(priorities(broadcast, C)).containsExactly(Priority.SILENT);
    assertThat(priorities(broadcast, B)).hasSize(FRAGMENTS).containsOnly(Priority.CONTROL);
    List<Packet> probes = a.links.tick(net.now.plus(Duration.ofSeconds(1)));
    assertThat(priorities(probes, C)).containsExactly(Priority.DISCOVERY);
  }

  @Test
  void aSilentPeerThatIsBackAsksForTheRest() {
    net.stop(c);
    net.run(Duration.ofSeconds(4));
    List<Packet> first = a.links.send(c.id, LARGE, net.now);
    net.route(c, C);
    net.send(a, first);
    net.run(Duration.ofMillis(50));
    assertThat(c.delivered).extracting(Delivery::message).containsExactly(LARGE);
  }

  @Test
  void aPeerThatHasJustDiedLosesItsPriorityAfterSoManyMessages() {
    net.stop(c);
    assertThat(countControl(c, 1000)).isEqualTo(Route.MAX_UNANSWERED);
    assertThat(priorities(a.links.send(c.id, LARGE, net.now), C))
        .containsOnly(Priority.UNCONFIRMED);
    assertThat(countControl(b, 1)).as("others keep theirs").isOne();
    net.route(c, C);
    net.send(c, c.links.send(a.id, SMALL, net.now));
    net.run(Duration.ofMillis(5));
    assertThat(countControl(c, 1)).as("when it is heard again").isOne();
  }

  @Test
  void aPeerThatIsHeardButCannotBeReachedLosesItToo() {
    net.block(C);
    net.run(Duration.ofSeconds(5));
    long control = 0;
    for (int i = 0; i < 20; i++) {
      net.send(c, c.links.broadcast(SMALL, net.now));
      net.run(Duration.ofMillis(100));
      control += countControl(c, 50);
    }
    assertThat(control).isEqualTo(Route.MAX_UNANSWERED);
  }

  @Test
  void eachOfManyAddressesIsAmongTheFirstToBeProbedInTurn() {
    List<InetSocketAddress> many =
        IntStream.rangeClosed(1, 100).mapToObj(i -> at("10.0.1." + i, 1)).toList();
    Host lone = net.start(4, many, at("10.0.0.4", 42012));
    Set<InetSocketAddress> early = new HashSet<>();
    for (int second = 0; second < 7; second++) {
      lone.links.tick(net.now.plus(Duration.ofSeconds(second))).stream()
          .limit(16)
          .forEach(probe -> early.add(probe.to()));
    }
    assertThat(early).containsExactlyInAnyOrderElementsOf(many);
  }

  private long countControl(Host to, int messages) {
    return IntStream.range(0, messages)
        .mapToObj(_ -> a.links.send(to.id, SMALL, net.now).getFirst())
        .filter(packet -> packet.priority() == Priority.CONTROL)
        .count();
  }

  private static List<Priority> priorities(List<Packet> packets, InetSocketAddress to) {
    return packets.stream().filter(packet -> packet.to().equals(to)).map(Packet::priority).toList();
  }
}
