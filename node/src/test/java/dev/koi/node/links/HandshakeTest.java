package dev.koi.node.links;

import static dev.koi.node.links.Network.at;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.time.Moment;
import dev.koi.node.port.SeededEntropy;
import dev.koi.wire.frame.Packet;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The handshake datagram by datagram, without a network. */
class HandshakeTest {

  private static final InetSocketAddress A = at("10.0.0.1", 42012);
  private static final InetSocketAddress B = at("10.0.0.2", 42012);
  private static final InetSocketAddress CLONE = at("10.0.0.9", 42012);

  private final Links b = links(2, 20);
  private Moment now = Moment.ofMillis(1000);

  @Test
  void aLateEchoOfAnotherStartDoesNotUnseatTheOneThatProvedItself() {
    Links first = links(1, 10);
    Links second = links(1, 11);
    Packet askFirst = receive(b, A, first.broadcast(bytes("first"), now)).getFirst();
    Packet askSecond = receive(b, A, second.broadcast(bytes("second"), now)).getFirst();
    List<Packet> lateEcho = receive(first, B, List.of(askFirst));
    List<Packet> echo = receive(second, B, List.of(askSecond));
    assertThat(told(echo)).containsExactly("second");
    assertThat(told(lateEcho)).isEmpty();
    assertThat(told(second.broadcast(bytes("still here"), now))).containsExactly("still here");
  }

  /** A backup of the node was started for a try, and reached the others. */
  @Test
  void aCopyThatRanForAMomentDoesNotShutTheNodeOut() {
    Links node = links(1, 10);
    Links copy = links(1, 11);
    assertThat(told(receive(node, B, receive(b, A, node.broadcast(bytes("node"), now))))).contains("node");
    assertThat(told(receive(copy, B, receive(b, A, copy.broadcast(bytes("copy"), now))))).contains("copy");
    assertThat(told(receive(node, B, receive(b, A, node.broadcast(bytes("back"), now))))).contains("back");
    assertThat(told(node.broadcast(bytes("still here"), now))).containsExactly("still here");
  }

  @Test
  void aCloneAtAnotherAddressIsReportedAndNotBelievedWhileItsSourceIsHeard() {
    Links source = links(1, 10);
    Links clone = links(1, 11);
    for (int i = 0; i < 10; i++) {
      assertThat(exchange(source, A, "source")).contains("source");
      assertThat(exchange(clone, CLONE, "clone")).isEmpty();
      now = now.plus(Duration.ofMillis(500));
    }
    Moment heard = now.minus(Duration.ofMillis(500));
    assertThat(b.duplicates(now)).containsExactly(new Duplicate(Network.id(1), A, CLONE, heard, true));
    now = now.plus(Peer.SILENT);
    assertThat(exchange(clone, CLONE, "moved")).contains("moved");
    assertThat(b.duplicates(now)).isEmpty();
  }

  @Test
  void theStartAtTheConfiguredAddressWinsThoughTheCloneWasHeardFirst() {
    Links source = links(1, 10);
    Links clone = links(1, 11);
    assertThat(exchange(clone, CLONE, "clone")).contains("clone");
    assertThat(exchange(source, A, "source")).contains("source");
    assertThat(exchange(clone, CLONE, "clone")).isEmpty();
  }

  @Test
  void aCloneAtTheSameAddressIsBelievedOnlyUntilItsSourceSpeaksAgain() {
    Links source = links(1, 10);
    Links clone = links(1, 11);
    exchange(source, A, "source");
    assertThat(exchange(clone, A, "clone")).contains("clone");
    for (int i = 0; i < 3; i++) {
      assertThat(exchange(source, A, "source")).contains("source");
      assertThat(exchange(clone, A, "clone")).isEmpty();
      now = now.plus(Duration.ofMillis(500));
    }
  }

  @Test
  void aNodeNoticesALiveProcessWithItsOwnIdButNotAReplay() {
    Links clone = links(2, 21);
    List<Packet> challenge = receive(b, CLONE, clone.broadcast(bytes("clone"), now));
    assertThat(b.duplicates(now)).isEmpty();
    receive(b, CLONE, receive(clone, B, challenge));
    assertThat(b.duplicates(now)).containsExactly(new Duplicate(Network.id(2), null, CLONE, now, true));
  }

  /** What b delivers of a broadcast from this address, after the challenge that it may ask. */
  private List<String> exchange(Links sender, InetSocketAddress from, String text) {
    List<String> delivered = new ArrayList<>();
    List<Packet> packets = sender.broadcast(bytes(text), now);
    while (!packets.isEmpty()) {
      List<Packet> replies = new ArrayList<>();
      for (Packet packet : packets) {
        Inbound inbound = b.receive(from, packet.datagram(), now);
        inbound.deliveries().forEach(delivery -> delivered.add(new String(delivery.message(), UTF_8)));
        replies.addAll(inbound.replies());
      }
      packets = receive(sender, B, replies);
    }
    return delivered;
  }

  @Test
  void anEchoOfAnExpiredChallengeProvesNothingAndANewOneIsAsked() {
    Links a = links(1, 10);
    List<Packet> ask = receive(b, A, a.broadcast(bytes("x"), now));
    List<Packet> echo = receive(a, B, ask);
    now = now.plus(Peer.PENDING_KEPT).plus(Duration.ofMillis(1));
    assertThat(told(echo)).isEmpty();
    List<Packet> askAgain = receive(b, A, a.broadcast(bytes("y"), now));
    assertThat(askAgain).isEmpty(); // the late echo was asked for anew, less than 10 ms ago
    now = now.plus(Duration.ofMillis(10));
    askAgain = receive(b, A, a.broadcast(bytes("z"), now));
    assertThat(told(receive(a, B, askAgain))).containsExactly("z");
  }

  @Test
  void aChallengeOfAnEarlierStartOfOursIsNotEchoed() {
    List<Packet> oldAsk = receive(b, A, links(1, 10).broadcast(bytes("x"), now));
    assertThat(oldAsk).hasSize(1);
    List<Packet> replies = receive(links(1, 11), B, oldAsk);
    assertThat(replies).as("our own question, and no echo").hasSize(1);
  }

  @Test
  void theSameChallengeIsAnsweredWithTheSameBytes() {
    Links a = links(1, 10);
    List<Packet> ask = receive(b, A, a.broadcast(bytes("x"), now));
    List<Packet> once = receive(a, B, ask);
    List<Packet> again = receive(a, at("fd00::2", 42012), ask);
    assertThat(once).hasSizeGreaterThanOrEqualTo(2);
    assertThat(again.get(0).datagram()).isSameAs(once.get(0).datagram());
    assertThat(again.get(1).datagram()).isSameAs(once.get(1).datagram());
  }

  private List<String> told(List<Packet> toB) {
    return toB.stream()
        .flatMap(packet -> b.receive(A, packet.datagram(), now).deliveries().stream())
        .map(delivery -> new String(delivery.message(), UTF_8))
        .toList();
  }

  private List<Packet> receive(Links links, InetSocketAddress from, List<Packet> packets) {
    return packets.stream()
        .flatMap(packet -> links.receive(from, packet.datagram(), now).replies().stream())
        .toList();
  }

  private static Links links(int node, long seed) {
    List<InetSocketAddress> other = List.of(node == 1 ? B : A);
    LinkSettings settings = new LinkSettings(Network.CLUSTER, Network.id(node), other);
    return new Links(settings, Network.RING, new SeededEntropy(seed));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
