package dev.koi.node.runner;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;

/** Tells a replicated service which nodes belong to the cluster, whether or not they are heard. */
public interface ClusterMembers {

  /** Empty on a node that has no copy of the store. */
  SortedSet<NodeName> names();

  /** See {@link GroupPeers#describe}. */
  String peers(GroupName group, Moment now);

  /** See {@link GroupPeers#linked}. */
  String linked(List<GroupName> groups, Moment now);

  /** See {@link GroupPeers#distantAddresses}. */
  String distantAddresses(GroupName group, Moment now);

  /** See {@link GroupPeers#replicas}. */
  String replicas(GroupName group, Moment now);

  /** See {@link MemoryShare#of}. */
  OptionalLong memoryShare(GroupName group, Moment now);

  /** The nodes that run the group, each with the addresses at which this node reaches it. */
  SortedMap<NodeName, SortedSet<String>> addresses(GroupName group, Moment now);
}
