package dev.koi.node.daemon;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.controller.ClusterState;
import dev.koi.node.links.Links;
import dev.koi.node.quorum.Backend;
import dev.koi.node.runner.ClusterMembers;
import dev.koi.node.runner.GroupPeers;
import dev.koi.node.runner.MemoryShare;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/** Reads the members from the store, and their addresses from the links. */
record LiveClusterMembers(Self self, ClusterState state, Backend store, Links links, Moment began)
    implements ClusterMembers {

  @Override
  public SortedSet<NodeName> names() {
    return store.replica() == null ? new TreeSet<>() : store.replica().nodeNames();
  }

  @Override
  public String peers(GroupName group, Moment now) {
    return groupPeers(now).describe(group, now);
  }

  @Override
  public String linked(List<GroupName> groups, Moment now) {
    // A node without a copy of the store knows only those that it has heard.
    boolean knows = store.replica() != null || now.since(began).compareTo(GroupPeers.SILENCE) > 0;
    return groupPeers(now).linked(groups, knows && state.hearsLeader(now), now);
  }

  @Override
  public String distantAddresses(GroupName group, Moment now) {
    return groupPeers(now).distantAddresses(group);
  }

  @Override
  public String replicas(GroupName group, Moment now) {
    return groupPeers(now).replicas(group, now);
  }

  @Override
  public OptionalLong memoryShare(GroupName group, Moment now) {
    return MemoryShare.of(group, groupPeers(now).runners(group, now), state.heard());
  }

  private GroupPeers groupPeers(Moment now) {
    NodeName own = self.settings().name();
    return new GroupPeers(own, state.agreed(), names(), state.heard(), links.paths(now));
  }

  @Override
  public SortedMap<NodeName, SortedSet<String>> addresses(GroupName group, Moment now) {
    return groupPeers(now).addresses(group, now);
  }
}
