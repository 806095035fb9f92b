package dev.koi.core.declare;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ZoneName;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that the leader knows of, and the groups that each has.
 *
 * @param byName in a stable order
 */
public record KnownNodes(Map<NodeName, Node> byName) {

  /**
   * One node.
   *
   * @param runner false only if it has said that it runs no services
   * @param reported whether {@code groups} is known
   * @param zone null if it has none, or was not heard
   */
  public record Node(
      boolean runner, boolean reported, Set<GroupName> groups, @Nullable ZoneName zone) {

    /** Known by name alone. */
    public static final Node UNHEARD = new Node(true, false, Set.of());

    public Node {
      groups = Collections.unmodifiableSortedSet(new TreeSet<>(groups));
    }

    public Node(boolean runner, boolean reported, Set<GroupName> groups) {
      this(runner, reported, groups, null);
    }
  }

  Node get(NodeName name) {
    return byName.getOrDefault(name, Node.UNHEARD);
  }
}
