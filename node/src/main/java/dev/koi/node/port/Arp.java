package dev.koi.node.port;

import dev.koi.core.gateway.ArpLink;
import dev.koi.core.gateway.ArpPacket;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** ARP on the interface that leads to the gateway of {@code tiebreak gateway}. No call waits. */
public interface Arp {
  long BROADCAST = 0xffff_ffff_ffffL;

  /** Looks for that interface, and uses it from now on; null if there is none now. */
  @Nullable ArpLink attach();

  /** Sends a request to this MAC address, and returns whether it has left. */
  boolean request(long to, String sender, String target);

  /** Removes and returns the packets of other hosts that have arrived. */
  List<ArpPacket> receive();
}
