package dev.koi.sim;

import dev.koi.core.gateway.ArpLink;
import dev.koi.core.gateway.ArpPacket;
import dev.koi.node.port.Arp;
import java.util.ArrayList;
import java.util.List;

/** The Ethernet segment of two machines and their gateway, as ARP sees it. */
final class SimSegment {
  static final String GATEWAY = "10.0.0.254";
  static final String ADDRESS = "10.0.0.9";

  /** A simulated service of this name has the address. */
  static final String SERVICE = "vip";

  private static final long GATEWAY_MAC = 254;

  private final Timeline timeline;
  private final Chance chance;
  private final List<Port> ports = new ArrayList<>();

  boolean gatewayUp = true;

  /** Whether the machines are deaf to each other, against the assumption of P10. */
  boolean isolated;

  /** Whether the switch, or a host without koi, answers probes in place of the other machine. */
  boolean answersProbes;

  /** How many probes are lost; never two in a row. */
  double loss;

  SimSegment(Timeline timeline, List<SimNode> nodes, Chance chance) {
    this.timeline = timeline;
    this.chance = chance;
    nodes.forEach(node -> ports.add(new Port(node)));
  }

  /** For a new daemon of this machine. */
  Arp open(int node) {
    ports.get(node).arrived.clear();
    return ports.get(node);
  }

  void plug(int node, boolean plugged) {
    ports.get(node).plugged = plugged;
    ports.get(node).receives = plugged;
  }

  /** The machine receives nothing, and is still heard. */
  void deafen(int node) {
    ports.get(node).receives = false;
  }

  void heal() {
    gatewayUp = true;
    isolated = false;
    ports.forEach(port -> plug(port.node.index(), true));
  }

  private final class Port implements Arp {
    private final SimNode node;
    private final ArpLink link;
    private final List<ArpPacket> arrived = new ArrayList<>();
    private boolean plugged = true;
    private boolean receives = true;
    private boolean lostLast;

    Port(SimNode node) {
      this.node = node;
      this.link = new ArpLink("eth0", node.index() + 1L, "10.0.0." + (node.index() + 1), 24);
    }

    @Override
    public ArpLink attach() {
      return link;
    }

    @Override
    public boolean request(long to, String sender, String target) {
      if (target.equals(GATEWAY)) {
        if (plugged && gatewayUp) {
          deliver(new ArpPacket(true, GATEWAY_MAC, GATEWAY, sender));
        }
        if (plugged && !isolated) {
          other().deliver(new ArpPacket(false, link.mac(), sender, target));
        }
      } else if (to == other().link.mac()) {
        if (plugged && !isolated && other().receives && other().node.isOn()) {
          deliver(new ArpPacket(true, to, target, sender));
        }
      } else if (answersProbes) {
        deliver(new ArpPacket(true, other().link.mac(), target, sender));
      } else {
        lostLast = !lostLast && chance.once(loss);
        if (plugged && !isolated && !lostLast) {
          other().deliver(new ArpPacket(false, link.mac(), sender, target));
        }
      }
      return true;
    }

    /** The kernel answers for the address, whatever has become of the daemon. */
    private void deliver(ArpPacket packet) {
      timeline.after(
          chance.micros(50, 2_000),
          () -> {
            if (receives) {
              arrived.add(packet);
              if (packet.target().equals(ADDRESS) && node.scripts().isServicePromoted(SERVICE)) {
                other().deliver(new ArpPacket(true, link.mac(), ADDRESS, packet.sender()));
              }
            }
          });
    }

    private Port other() {
      return ports.get(1 - node.index());
    }

    @Override
    public List<ArpPacket> receive() {
      List<ArpPacket> all = List.copyOf(arrived);
      arrived.clear();
      return all;
    }
  }
}
