package dev.koi.core.heard;

import dev.koi.core.collect.PersistentMap;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An immutable index from each group to the nodes whose latest report names it. */
final class Reporters {

  static final Reporters NONE = new Reporters(PersistentMap.empty());

  private final PersistentMap<GroupName, PersistentMap<NodeId, NodeId>> byGroup;

  private Reporters(PersistentMap<GroupName, PersistentMap<NodeId, NodeId>> byGroup) {
    this.byGroup = byGroup;
  }

  /** In the order of the ids. */
  Collection<NodeId> of(GroupName group) {
    return byGroup.getOrDefault(group, PersistentMap.empty()).values();
  }

  Set<GroupName> groups() {
    return byGroup.keySet();
  }

  /** The index after a node's entry was added, replaced or removed. */
  Reporters replace(NodeId node, @Nullable Peer before, @Nullable Peer after) {
    List<GroupReport> old = groups(before);
    List<GroupReport> current = groups(after);
    if (haveSameNames(old, current)) {
      return this;
    }
    var next = byGroup;
    for (GroupReport report : old) {
      if (after == null || after.group(report.group()) == null) {
        var rest = next.getOrDefault(report.group(), PersistentMap.empty()).without(node);
        next = rest.isEmpty() ? next.without(report.group()) : next.with(report.group(), rest);
      }
    }
    for (GroupReport report : current) {
      var nodes = next.getOrDefault(report.group(), PersistentMap.empty());
      if (!nodes.containsKey(node)) {
        next = next.with(report.group(), nodes.with(node, node));
      }
    }
    return new Reporters(next);
  }

  @SuppressWarnings("ReferenceEquality") // a heartbeat leaves the list as it is
  private static boolean haveSameNames(List<GroupReport> old, List<GroupReport> current) {
    if (old == current) {
      return true;
    }
    boolean same = old.size() == current.size();
    for (int i = 0; same && i < old.size(); i++) {
      same = old.get(i).group().equals(current.get(i).group());
    }
    return same;
  }

  private static List<GroupReport> groups(@Nullable Peer peer) {
    return peer == null || peer.report() == null ? List.of() : peer.report().groups();
  }
}
