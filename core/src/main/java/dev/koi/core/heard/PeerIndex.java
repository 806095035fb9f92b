package dev.koi.core.heard;

import dev.koi.core.collect.PersistentMap;
import dev.koi.core.name.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** An immutable index from a key, such as a group or a name, to the nodes that have it. */
final class PeerIndex<K extends Comparable<? super K>> {

  private final PersistentMap<K, PersistentMap<NodeId, NodeId>> byKey;

  private PeerIndex(PersistentMap<K, PersistentMap<NodeId, NodeId>> byKey) {
    this.byKey = byKey;
  }

  static <K extends Comparable<? super K>> PeerIndex<K> empty() {
    return new PeerIndex<K>(PersistentMap.empty());
  }

  /** In the order of the ids. */
  Collection<NodeId> of(K key) {
    return byKey.getOrDefault(key, PersistentMap.empty()).values();
  }

  Set<K> keys() {
    return byKey.keySet();
  }

  /** The index after the keys of a node have changed. */
  PeerIndex<K> replace(NodeId node, List<K> before, List<K> after) {
    if (before.equals(after)) {
      return this;
    }
    var next = byKey;
    Set<K> kept = new TreeSet<>(after);
    for (K key : before) {
      if (!kept.contains(key)) {
        var rest = next.getOrDefault(key, PersistentMap.empty()).without(node);
        next = rest.isEmpty() ? next.without(key) : next.with(key, rest);
      }
    }
    for (K key : after) {
      var nodes = next.getOrDefault(key, PersistentMap.empty());
      if (!nodes.containsKey(node)) {
        next = next.with(key, nodes.with(node, node));
      }
    }
    return new PeerIndex<>(next);
  }
}
