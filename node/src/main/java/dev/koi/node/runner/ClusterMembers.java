package dev.koi.node.runner;

import dev.koi.core.name.NodeName;
import java.util.SortedSet;

/** Tells a master's scripts which nodes belong to the cluster, whether or not they are heard. */
public interface ClusterMembers {

  /** Empty on a node that has no copy of the store. */
  SortedSet<NodeName> names();
}
