package dev.koi.core.status;

import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ZoneName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The known nodes that have one label, whether they are silent or not.
 *
 * @param nodes in the order of their names
 */
public record Zone(ZoneName name, List<Peer> nodes) {

  public Zone {
    nodes = nodes.stream().sorted(Comparator.comparing(peer -> peer.card().name())).toList();
  }

  /** All zones in the order of their names, without the nodes that were {@code replaced}. */
  public static List<Zone> all(Heard heard, Set<NodeId> replaced) {
    SortedMap<ZoneName, List<Peer>> byName = new TreeMap<>();
    for (Peer peer : heard.peers().values()) {
      ZoneName zone = peer.card().zone();
      if (zone != null && !replaced.contains(peer.id())) {
        byName.computeIfAbsent(zone, _ -> new ArrayList<>()).add(peer);
      }
    }
    return byName.entrySet().stream()
        .map(each -> new Zone(each.getKey(), each.getValue()))
        .toList();
  }

  public SortedSet<NodeId> ids() {
    return ids(nodes);
  }

  public static SortedSet<NodeId> ids(List<Peer> peers) {
    return new TreeSet<>(peers.stream().map(Peer::id).toList());
  }

  public List<NodeName> names() {
    return nodes.stream().map(peer -> peer.card().name()).toList();
  }
}
