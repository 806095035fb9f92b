package dev.koi.sim;

import static java.util.Objects.requireNonNull;

import dev.koi.core.message.Message;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Handovers;
import dev.koi.node.port.Measurements;
import dev.koi.node.port.Ports;
import dev.koi.wire.datagram.MalformedMessage;
import dev.koi.wire.datagram.MessageCodec;
import dev.koi.wire.frame.Assembler;
import dev.koi.wire.frame.Frame;
import dev.koi.wire.seal.Header;
import dev.koi.wire.seal.Opener;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Records the messages that simulated daemons send, by opening their datagrams with the cluster's
 * key.
 */
final class MessageTap {

  record Sent(String from, InetSocketAddress to, Message message, int bytes) {}

  record Datagram(String from, InetSocketAddress to, int bytes) {}

  /** All of them, also probes and handshakes. */
  final List<Datagram> datagrams = new ArrayList<>();

  final List<Sent> sent = new ArrayList<>();
  private final Opener opener = new Opener();

  /** For {@link Distance#gives}. */
  Ports attach(SimNode node, Ports p) {
    Map<InetSocketAddress, Assembler> assemblers = new HashMap<>();
    return new Ports(
        p.clock(),
        p.entropy(),
        (to, datagram) -> {
          record(node, to, datagram, assemblers.computeIfAbsent(to, _ -> new Assembler()));
          p.datagrams().send(to, datagram);
        },
        p.names(),
        p.disk(),
        p.ledger(),
        p.scripts(),
        p.folders(),
        p.guards(),
        p.replies(),
        p.files(),
        p.journal(),
        Measurements.NONE,
        Handovers.NONE);
  }

  void clear() {
    datagrams.clear();
    sent.clear();
  }

  /** Those of one kind. */
  List<Sent> of(Class<? extends Message> kind) {
    return sent.stream().filter(each -> kind.isInstance(each.message())).toList();
  }

  private void record(SimNode node, InetSocketAddress to, byte[] datagram, Assembler assembler) {
    datagrams.add(new Datagram(node.name(), to, datagram.length));
    Header header = requireNonNull(Header.parse(datagram, 13));
    byte[] plain =
        opener.open(datagram, header, Distance.KEYS.keyOf(header.hint(), header.start()));
    Frame frame = Frame.read(requireNonNull(plain)).frame();
    byte[] message = frame instanceof Frame.Whole whole ? whole.message() : null;
    if (frame instanceof Frame.Fragment fragment) {
      message = assembler.add(fragment, Moment.ofMillis(0));
    }
    try {
      if (message != null) {
        sent.add(new Sent(node.name(), to, MessageCodec.decode(message), message.length));
      }
    } catch (MalformedMessage e) {
      throw new AssertionError(node.name() + " sent a malformed message", e);
    }
  }
}
