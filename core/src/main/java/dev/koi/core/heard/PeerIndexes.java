package dev.koi.core.heard;

import dev.koi.core.collect.PersistentMap;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The indexes of {@link Heard}.
 *
 * @param members the electors, and the nodes that keep a store
 * @param broadcasters the nodes that do not poll
 * @param byGroup by the groups of a node's latest report
 */
record PeerIndexes(
    PersistentMap<NodeId, Peer> members,
    PersistentMap<NodeId, Peer> broadcasters,
    PeerIndex<GroupName> byGroup,
    PeerIndex<NodeName> byName) {

  static final PeerIndexes EMPTY =
      new PeerIndexes(
          PersistentMap.empty(), PersistentMap.empty(), PeerIndex.empty(), PeerIndex.empty());

  /** After a node's entry was added, replaced or removed. */
  @SuppressWarnings("ReferenceEquality") // a heartbeat leaves the list of reports as it is
  PeerIndexes replace(NodeId id, @Nullable Peer before, @Nullable Peer after) {
    List<GroupReport> old = reports(before);
    List<GroupReport> current = reports(after);
    return new PeerIndexes(
        after != null && (after.card().elector() || after.heartbeat().seat() != null)
            ? members.with(id, after)
            : members.without(id),
        after != null && !after.heartbeat().isPoll()
            ? broadcasters.with(id, after)
            : broadcasters.without(id),
        old == current ? byGroup : byGroup.replace(id, groups(old), groups(current)),
        byName.replace(id, names(before), names(after)));
  }

  private static List<GroupReport> reports(@Nullable Peer peer) {
    return peer == null || peer.report() == null ? List.of() : peer.report().groups();
  }

  private static List<GroupName> groups(List<GroupReport> reports) {
    List<GroupName> groups = new ArrayList<>(reports.size());
    for (GroupReport report : reports) {
      groups.add(report.group());
    }
    return groups;
  }

  private static List<NodeName> names(@Nullable Peer peer) {
    return peer == null ? List.of() : List.of(peer.card().name());
  }
}
