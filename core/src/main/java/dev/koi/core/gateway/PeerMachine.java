package dev.koi.core.gateway;

import dev.koi.core.time.Moment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The other machine, as ARP shows it. Its kernel answers also when its daemon is stopped. Such a
 * reply shows that its probes would find this node's addresses, so it renews a lease as the
 * gateway's does (SAFETY P9).
 */
public final class PeerMachine {
  /** The interface from which the peer probes, and its own address there. */
  public record Interface(long mac, String address) {}

  private final String gateway;
  private @Nullable Interface known;
  private @Nullable GatewayReplies replies;

  public PeerMachine(String gateway) {
    this.gateway = gateway;
  }

  /**
   * Takes the packets of a step in which the peer's daemon is heard. That daemon is recognised by a
   * probe for one of the groups' addresses that is followed by a request to the gateway.
   */
  public void recognise(List<ArpPacket> packets, List<String> addresses) {
    Long prober = null;
    for (ArpPacket packet : packets) {
      if (addresses.stream().anyMatch(packet::isProbeFor)) {
        prober = packet.mac();
      } else if (asksGateway(packet)) {
        Interface sender = new Interface(packet.mac(), packet.sender());
        if (sender.equals(known) || (prober != null && prober == packet.mac())) {
          known = sender;
          replies = new GatewayReplies(sender.address());
        }
      }
    }
  }

  private boolean asksGateway(ArpPacket packet) {
    return !packet.reply()
        && packet.target().equals(gateway)
        && !packet.sender().equals(ArpPacket.NO_ADDRESS);
  }

  /**
   * Another interface of that machine may be on this side of a broken network, and does not count.
   */
  public void received(List<ArpPacket> packets) {
    Interface peer = known;
    if (peer != null && replies != null) {
      replies.received(packets.stream().filter(packet -> packet.mac() == peer.mac()).toList());
      if (replies.missedRound()) {
        replies = null; // it is not asked again until its daemon is back
      }
    }
  }

  /** Whether it is known, and has missed no round of requests. */
  public boolean isAvailable() {
    return replies != null;
  }

  /**
   * Notes that a request leaves now, and returns for whom; null if the machine is not available.
   */
  public @Nullable Interface asking(Moment now) {
    if (replies == null) {
      return null;
    }
    replies.asking(now);
    return known;
  }

  /** For when its replies may come from a switch, or this node uses another interface. */
  public void forget() {
    known = null;
    replies = null;
  }

  /** The moment before the latest answered request; null if there is none. */
  public @Nullable Moment answered() {
    return replies == null ? null : replies.answered();
  }
}
