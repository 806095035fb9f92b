package dev.koi.node.runner;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.time.Moment;
import dev.koi.node.links.AddressText;
import dev.koi.node.links.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the other nodes that may run a group, so that a replicated service can admit them.
 *
 * @param members those of the cluster; empty if this node does not know them
 * @param paths to all nodes
 */
public record GroupPeers(
    NodeName self, Agreed agreed, Collection<NodeName> members, Heard heard, List<Path> paths) {

  static final String VARIABLE = "KOI_PEERS";
  static final String REPLICAS_VARIABLE = "KOI_REPLICAS";
  static final String LINKED_VARIABLE = "KOI_LINKED_NODES";
  static final String DISTANT_VARIABLE = "KOI_DISTANT_ADDRESSES";

  /** Shorter than the life of a learned path, so that a silent node's addresses go all at once. */
  public static final Duration SILENCE = Duration.ofSeconds(30);

  /**
   * Words such as {@code b=192.0.2.2,2001:db8::2}. A member that is not heard has no addresses,
   * which tells it from one that was removed.
   */
  public String describe(GroupName group, Moment now) {
    SortedMap<NodeName, SortedSet<String>> nodes = addresses(group, now);
    nodes.remove(self);
    return words("", nodes).collect(Collectors.joining(" "));
  }

  /**
   * The same for the groups on the other side of a pooler's link, as {@code pool/b=192.0.2.2}. This
   * node is among them, without addresses.
   *
   * @param complete otherwise the last word is {@code ...}, and a missing node may still exist
   */
  public String linked(List<GroupName> groups, boolean complete, Moment now) {
    return Stream.concat(
            groups.stream().flatMap(group -> words(group + "/", addresses(group, now))),
            complete ? Stream.of() : Stream.of("..."))
        .collect(Collectors.joining(" "));
  }

  private static Stream<String> words(String prefix, SortedMap<NodeName, SortedSet<String>> nodes) {
    return nodes.entrySet().stream()
        .map(node -> prefix + node.getKey().text() + "=" + String.join(",", node.getValue()));
  }

  /** The runners of the group. This node, and one that is not heard, has no address. */
  public SortedMap<NodeName, SortedSet<String>> addresses(GroupName group, Moment now) {
    SortedMap<NodeName, SortedSet<String>> nodes = new TreeMap<>();
    runners(group, now).forEach(name -> nodes.put(name, new TreeSet<>()));
    for (Path path : paths) {
      Peer peer = heard.peer(path.peer());
      if (peer != null && peer.isFresh(now, SILENCE) && path.origin() != Path.Origin.MULTICAST) {
        SortedSet<String> addresses = nodes.get(peer.card().name());
        if (addresses != null && !peer.card().name().equals(self)) {
          addresses.add(AddressText.of(path.address().getAddress()));
        }
      }
    }
    return nodes;
  }

  /** The nodes that may run the group, this one included. A silent member may be a witness. */
  public SortedSet<NodeName> runners(GroupName group, Moment now) {
    SortedSet<NodeName> names = new TreeSet<>(members);
    names.add(self);
    ReplicaSet replicas = agreed.group(group).replicas();
    if (replicas != null) {
      replicas.members().forEach(replica -> names.add(replica.name()));
    }
    for (Peer peer : heard.fresh(now, SILENCE)) {
      if (peer.card().runner()) {
        names.add(peer.card().name());
      } else {
        names.remove(peer.card().name());
      }
    }
    GroupSpec spec = agreed.spec().group(group);
    names.removeIf(name -> spec != null && !spec.allows(name));
    return names;
  }

  /** The other nodes that had the group's replicated service when they were last heard. */
  public String replicas(GroupName group, Moment now) {
    GroupSpec spec = agreed.spec().group(group);
    SortedSet<String> names = new TreeSet<>();
    for (Peer peer : heard.reporting(group)) {
      GroupReport report = peer.group(group);
      NodeName name = peer.card().name();
      if (report != null
          && report.replica() != null
          && !name.equals(self)
          && (spec == null || spec.allows(name))
          && (members.contains(name) || peer.isFresh(now, SILENCE))) { // not one that was removed
        names.add(name.text());
      }
    }
    return String.join(" ", names);
  }

  /**
   * The addresses of the distant nodes that no move of the group names. One that an ordinary node
   * has too, as behind NAT, is left out.
   */
  public String distantAddresses(GroupName group) {
    SortedSet<String> distant = new TreeSet<>();
    SortedSet<String> others = new TreeSet<>();
    for (Path path : paths) {
      Peer peer = heard.peer(path.peer());
      if (peer != null && path.origin() != Path.Origin.MULTICAST) {
        boolean unneeded = peer.card().distant() && !peer.id().equals(agreed.group(group).target());
        (unneeded ? distant : others).add(AddressText.of(path.address().getAddress()));
      }
    }
    distant.removeAll(others);
    return String.join(" ", distant);
  }
}
