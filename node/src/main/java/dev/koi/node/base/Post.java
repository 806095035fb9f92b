package dev.koi.node.base;

import dev.koi.core.message.Message;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.links.AddressText;
import dev.koi.node.links.Links;
import dev.koi.node.links.Path;
import dev.koi.node.links.PeerAddress;
import dev.koi.node.port.Datagrams;
import dev.koi.wire.datagram.MessageCodec;
import dev.koi.wire.frame.Packet;
import dev.koi.wire.frame.Priority;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Outgoing messages. What a node says to itself takes the same way as what it says to others, but for
 * the network: it is delivered after the event at hand, so no rule is entered twice at once.
 */
public final class Post {

  private final NodeId self;
  private final Links links;
  private final Datagrams datagrams;
  private final Queue<Message> toSelf = new ArrayDeque<>();
  private final RenewalBatcher batcher = new RenewalBatcher();
  private final PulseCarrier carrier = new PulseCarrier();
  private boolean muted;
  private @Nullable Message lastEncoded;
  private byte[] lastBytes = new byte[0];

  public Post(NodeId self, Links links, Datagrams datagrams) {
    this.self = self;
    this.links = links;
    this.datagrams = datagrams;
  }

  /** Renewals of named groups and their answers wait for {@link #flush}. */
  public void to(NodeId node, Message message, Moment now) {
    if (!batcher.add(node, message) && !carries(node, message, now)) {
      deliver(node, message, now);
    }
  }

  /** A pulse is about to leave: it and small letters wait for {@link #release}, and share a datagram. */
  public void gather() {
    carrier.open();
  }

  /** Sends what was gathered. Call it before the event ends. */
  public void release(Moment now) {
    if (!carrier.isOpen()) {
      return;
    }
    for (PulseCarrier.Outgoing out : carrier.drain()) {
      if (out.to() == null) {
        toOthers(out.message(), now);
      } else {
        deliver(out.to(), out.message(), now);
      }
    }
  }

  private boolean carries(@Nullable NodeId node, Message message, Moment now) {
    boolean taken = carrier.add(node, message);
    if (!taken && carrier.precedes(message)) {
      release(now);
    }
    return taken;
  }

  /** Sends the batches that have been collected. Call it before the event ends. */
  public void flush(Moment now) {
    if (!batcher.isEmpty()) {
      batcher.drain().forEach(batch -> deliver(batch.to(), batch.message(), now));
    }
  }

  private void deliver(NodeId node, Message message, Moment now) {
    if (node.equals(self)) {
      toSelf.add(message);
    } else {
      send(links.send(node, encode(message), now));
    }
  }

  /** A message that goes to several nodes in a row, such as a report, is encoded once. */
  @SuppressWarnings("ReferenceEquality") // comparing the contents would cost what it saves
  private byte[] encode(Message message) {
    if (message != lastEncoded) {
      lastBytes = MessageCodec.encode(message);
      lastEncoded = message;
    }
    return lastBytes;
  }

  /**
   * To another node, behind lease traffic: waiting batches leave first, and the message is dropped before
   * they would be when the send buffer fills. For what is repeated until it is acknowledged.
   */
  public void toBehindLeases(NodeId node, Message message, Moment now) {
    flush(now);
    send(links.send(node, encode(message), Priority.BULK, now));
  }

  /** As {@link #toOthers}, and to polled peers too. */
  public void toAll(Message message, Moment now) {
    send(links.broadcastToAll(MessageCodec.encode(message), now));
  }

  /** To everyone but oneself and polled peers, also to addresses where nobody was heard yet. */
  public void toOthers(Message message, Moment now) {
    if (!carries(null, message, now)) {
      send(links.broadcast(MessageCodec.encode(message), now));
    }
  }

  /** While it is muted, as in a drill, the daemon neither sends datagrams nor takes any. */
  public void mute(boolean on) {
    muted = on;
  }

  public boolean isMuted() {
    return muted;
  }

  public void send(List<Packet> packets) {
    if (muted) {
      return;
    }
    for (Packet packet : packets) {
      datagrams.send(packet.to(), packet.datagram(), packet.priority());
    }
  }

  /** The address at which this node reaches another, without a port; null if it was never heard. */
  public @Nullable String hostOf(NodeId node, Moment now) {
    InetAddress host = PeerAddress.choose(links.paths(now), node);
    return host == null ? null : AddressText.of(host);
  }

  /** The addresses of all paths to other nodes. */
  public List<String> hosts(Moment now) {
    return links.paths(now).stream().map(path -> AddressText.of(path.address().getAddress())).toList();
  }

  /** See {@link Datagrams#hasLink}. True if no address of the node is known. */
  public boolean hasLinkTo(NodeId node, Moment now) {
    List<InetSocketAddress> addresses =
        links.paths(now).stream()
            .filter(path -> path.peer().equals(node) && path.origin() != Path.Origin.MULTICAST)
            .map(Path::address)
            .toList();
    return addresses.isEmpty() || datagrams.hasLink(addresses);
  }

  /** See {@link Datagrams#sendFailures}. */
  public List<String> sendFailures() {
    return datagrams.sendFailures();
  }

  public boolean hasMailForSelf() {
    return !toSelf.isEmpty() || !batcher.isEmpty();
  }

  /** The next message to oneself, null if there is none; then no batch waits either. */
  public @Nullable Message nextToSelf(Moment now) {
    if (toSelf.isEmpty()) {
      flush(now);
    }
    return toSelf.poll();
  }
}
