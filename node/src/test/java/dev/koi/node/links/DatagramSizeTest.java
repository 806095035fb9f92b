package dev.koi.node.links;

import static dev.koi.node.links.Network.at;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Message;
import dev.koi.core.name.NodeId;
import dev.koi.node.links.Network.Host;
import dev.koi.wire.call.Call;
import dev.koi.wire.call.Outcome;
import dev.koi.wire.call.Plan;
import dev.koi.wire.datagram.MessageCodec;
import dev.koi.wire.frame.Frame;
import dev.koi.wire.frame.Packet;
import dev.koi.wire.seal.Gcm;
import dev.koi.wire.seal.Header;
import dev.koi.wire.seal.Opener;
import dev.koi.wire.seal.Salt;
import dev.koi.wire.seal.Sealer;
import dev.koi.wire.seal.Start;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import javax.crypto.SecretKey;
import org.junit.jupiter.api.Test;

/** Datagrams fit a path MTU of 1,280 bytes, except where the first release needs its own size. */
class DatagramSizeTest {

  private static final InetSocketAddress A = at("10.0.0.1", 42012);
  private static final InetSocketAddress B = at("10.0.0.2", 42012);
  private static final List<InetSocketAddress> BOTH = List.of(A, B);
  private static final int[] LENGTHS = {
    1, 1147, 1148, 1315, 1316, 2270, 2606, 30_000, 65_535, 65_536
  };

  private static final int HINT =
      ByteBuffer.wrap(
              Sealer.ofNode(
                      Network.RING, 0, new Start(Network.id(1), new Salt(0, 0)), Gcm.ofRuntime())
                  .seal(new byte[0]))
          .getInt(8);

  private final Network net = new Network(1);
  private final Host a = net.start(1, BOTH, A);

  @Test
  void messagesOfEveryLengthCrossAPathOf1280Bytes() {
    net.maxDatagram = 1280 - 40 - 8;
    Host b = net.start(2, BOTH, B);
    net.run(Duration.ofSeconds(2));
    for (int length : LENGTHS) {
      byte[] message = noise(length);
      b.delivered.clear();
      net.send(a, a.links.send(b.id, message, net.now));
      net.send(a, a.links.broadcast(message, net.now));
      net.run(Duration.ofMillis(5));
      assertThat(b.delivered).extracting(Delivery::message).containsExactly(message, message);
    }
  }

  @Test
  void aQuestionFromAfarAndItsAnswerFitToo() {
    String text = Base64.getEncoder().encodeToString(noise(30_000));
    Start self = new Start(Network.id(9), new Salt(9, 9));
    Plan.Times times = new Plan.Times(Duration.ofSeconds(5), Duration.ofSeconds(5));
    Plan plan = new Plan(Network.CLUSTER, self, new Message.Ask(7, text), false, List.of(A), times);
    InetSocketAddress caller = at("10.0.0.9", 5555);
    Call call = new Call(plan, Network.RING);
    List<Packet> all = new ArrayList<>(call.due(net.now));
    for (int i = 0; i < all.size(); i++) {
      Packet packet = all.get(i);
      if (packet.to().equals(caller)) {
        all.addAll(call.receive(A, packet.datagram(), net.now));
        continue;
      }
      Inbound inbound = net.inject(a, caller, packet.datagram());
      all.addAll(inbound.replies());
      if (!inbound.questions().isEmpty()) {
        all.addAll(
            a.links.answer(self.node(), MessageCodec.encode(new Message.Answer(7, text)), net.now));
      }
    }
    assertThat(call.outcome()).isEqualTo(new Outcome.Answered(a.id, A, text));
    assertThat(all).allMatch(packet -> packet.datagram().length <= 1232);
  }

  @Test
  void theFirstReleaseGetsTheOnlyFragmentsThatItAccepts() {
    FirstRelease old = new FirstRelease();
    for (int length : LENGTHS) {
      byte[] message = noise(length);
      assertThat(old.reassemble(a.links.send(old.id, message, net.now))).isEqualTo(message);
      assertThat(old.reassemble(a.links.broadcast(message, net.now))).isEqualTo(message);
    }
  }

  @Test
  void aMissingFragmentIsRepeatedInTheSizeOfItsMessage() {
    FirstRelease old = new FirstRelease();
    byte[] message = noise(5000);
    Frame.Fragment first = (Frame.Fragment) open(a.links.send(old.id, message, net.now).getFirst());
    assertThat(old.reassemble(old.say(new Frame.Missing(first.id(), -1)).replies()))
        .isEqualTo(message);
  }

  @Test
  void whatTheFirstReleaseSendsIsReassembled() {
    FirstRelease old = new FirstRelease();
    for (int length : LENGTHS) {
      byte[] message = noise(length);
      a.delivered.clear();
      old.send(message);
      assertThat(a.delivered).extracting(Delivery::message).containsExactly(message);
    }
  }

  @Test
  void aMessageOfMoreThan64KibIsNotDelivered() {
    new FirstRelease().send(noise(65_537));
    assertThat(a.delivered).isEmpty();
  }

  @Test
  void datagramsAreSmallAsSoonAsThePeerIsUpgraded() {
    FirstRelease old = new FirstRelease();
    net.start(2, BOTH, B);
    net.run(Duration.ofSeconds(2));
    assertThat(a.links.send(old.id, noise(5000), net.now).getFirst().datagram()).hasSize(1232);
    assertThat(a.links.broadcast(noise(5000), net.now).getFirst().datagram()).hasSize(1232);
  }

  private static byte[] noise(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  private static SecretKey keyOf(Start start) {
    return requireNonNull(Network.RING.keyOf(HINT, start));
  }

  private static Frame open(Packet packet) {
    Header header = requireNonNull(Header.parse(packet.datagram(), Network.CLUSTER));
    byte[] plain =
        requireNonNull(new Opener().open(packet.datagram(), header, keyOf(header.start())));
    return requireNonNull(Frame.read(plain)).frame();
  }

  /**
   * A peer of a at B that counts from 1, and has the fragment sizes and limits of the first
   * release.
   */
  private final class FirstRelease {

    private static final int WHOLE = 1315;
    private static final int CHUNK = 1303;

    final NodeId id = Network.id(2);
    private long counter;
    private long messages;

    FirstRelease() {
      Frame.Challenge challenge =
          (Frame.Challenge) open(say(new Frame.Probe(1)).replies().getFirst());
      say(new Frame.Echo(challenge.nonce()));
    }

    Inbound say(Frame frame) {
      byte[] plain = Frame.write(a.id, frame);
      byte[] datagram = new byte[Header.OVERHEAD + plain.length];
      counter++;
      ByteBuffer.wrap(datagram)
          .putInt(0x4b4f4901)
          .putInt(Network.CLUSTER)
          .putInt(HINT)
          .putLong(id.uuid().getMostSignificantBits())
          .putLong(id.uuid().getLeastSignificantBits())
          .putLong(3)
          .putLong(4)
          .putLong(counter);
      Gcm.ofRuntime().seal(keyOf(new Start(id, new Salt(3, 4))), counter, plain, datagram);
      return net.inject(a, B, datagram);
    }

    void send(byte[] message) {
      if (message.length <= WHOLE) {
        say(new Frame.Whole(message));
        return;
      }
      messages++;
      int count = Math.ceilDiv(message.length, CHUNK);
      for (int i = 0; i < count; i++) {
        byte[] chunk =
            Arrays.copyOfRange(message, i * CHUNK, Math.min(message.length, (i + 1) * CHUNK));
        say(new Frame.Fragment(messages, i, count, chunk));
      }
    }

    byte[] reassemble(List<Packet> packets) {
      ByteArrayOutputStream message = new ByteArrayOutputStream();
      for (Packet packet : packets.stream().filter(each -> each.to().equals(B)).toList()) {
        if (open(packet) instanceof Frame.Fragment fragment) {
          assertThat(fragment.count()).isBetween(2, 51);
          if (fragment.index() < fragment.count() - 1) {
            assertThat(fragment.chunk()).hasSize(CHUNK);
          }
          message.writeBytes(fragment.chunk());
        } else {
          message.writeBytes(((Frame.Whole) open(packet)).message());
        }
      }
      return message.toByteArray();
    }
  }
}
