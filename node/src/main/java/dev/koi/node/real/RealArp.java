package dev.koi.node.real;

import dev.koi.core.gateway.ArpLink;
import dev.koi.core.gateway.ArpPacket;
import dev.koi.node.port.Arp;
import dev.koi.services.GatewayInterface;
import java.io.IOException;
import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** ARP for IPv4 over Ethernet (RFC 826). */
public final class RealArp implements Arp, AutoCloseable {
  /** Hardware type, protocol, their address lengths, and the operation. */
  private static final long REQUEST = 0x0001_0800_06_04_0001L;

  private static final long REPLY = REQUEST + 1;

  private static final int SENDER_MAC = 8;
  private static final int SENDER = 14;
  private static final int TARGET = 24;
  private static final int MAX_REMEMBERED = 64;

  private final String gateway;
  private final ArpSocket socket;
  private long mac;

  /** For those who have answered a probe. Listing the interfaces each time would be slow. */
  private final Map<Long, Boolean> local = new HashMap<>();

  public RealArp(String gateway) throws IOException {
    this.gateway = gateway;
    this.socket = new ArpSocket();
  }

  @Override
  public @Nullable ArpLink attach() {
    GatewayInterface found = GatewayInterface.find(gateway);
    if (found == null || !socket.bind(found.index())) {
      return null;
    }
    mac = found.link().mac();
    local.clear();
    return found.link();
  }

  @Override
  public boolean request(long to, String sender, String target) {
    byte[] packet = new byte[ArpSocket.PACKET_BYTES];
    ByteBuffer.wrap(packet)
        .putLong(REQUEST)
        .putLong(SENDER_MAC, mac << 16)
        .put(SENDER, Inet4Address.ofLiteral(sender).getAddress())
        .put(TARGET, Inet4Address.ofLiteral(target).getAddress());
    return socket.send(to, packet);
  }

  @Override
  public List<ArpPacket> receive() {
    List<ArpPacket> packets = new ArrayList<>();
    for (ByteBuffer packet : socket.receive()) {
      long header = packet.getLong(0);
      long from = packet.getLong(SENDER_MAC) >>> 16;
      boolean answersProbe = header == REPLY && packet.getInt(TARGET) == 0;
      if ((header == REQUEST || header == REPLY)
          && from != mac
          && !(answersProbe && isLocal(from))) {
        packets.add(
            new ArpPacket(
                header == REPLY, from, text(packet.getInt(SENDER)), text(packet.getInt(TARGET))));
      }
    }
    return packets;
  }

  /** Linux answers a probe on each of its interfaces in the segment. */
  private boolean isLocal(long sender) {
    if (local.size() > MAX_REMEMBERED) {
      local.clear();
    }
    return local.computeIfAbsent(sender, socket::isLocal);
  }

  private static String text(int address) {
    return (address >>> 24)
        + "."
        + ((address >> 16) & 255)
        + "."
        + ((address >> 8) & 255)
        + "."
        + (address & 255);
  }

  @Override
  public void close() {
    socket.close();
  }
}
