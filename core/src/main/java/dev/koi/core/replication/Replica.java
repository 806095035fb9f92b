package dev.koi.core.replication;

import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;

/**
 * A node as a member of a replica set. Both parts identify it: the data belongs to the id, and the
 * service counts acknowledgements by name. A reinstalled or renamed node is therefore another
 * replica.
 */
public record Replica(NodeId id, NodeName name) implements Comparable<Replica> {

  @Override
  public int compareTo(Replica other) {
    int order = name.compareTo(other.name);
    return order != 0 ? order : id.compareTo(other.id);
  }

  @Override
  public String toString() {
    return name.text();
  }
}
