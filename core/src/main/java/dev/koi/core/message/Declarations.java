package dev.koi.core.message;

import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.name.GroupName;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Definitions of groups that a node asks the leader to agree on.
 *
 * @param dropped the groups that this reload took out of the node's file
 */
public record Declarations(
    Purpose purpose, SortedMap<GroupName, Definition> groups, SortedSet<GroupName> dropped) {

  /** Why they are sent, which decides what they may change. */
  public enum Purpose {
    /** Groups of a file that the cluster has never had. Nothing else changes. */
    AUTOMATIC,
    /** All groups of a file: they are added, changed and removed together, or not at all. */
    RECONFIGURE,
    /** One package, by {@code koi package init}. */
    PACKAGE_INIT,
  }

  /**
   * One group as a node has it.
   *
   * @param lacksScript a package whose control script is not on this node. What the script would
   *     have said stays as it is agreed
   * @param leaseFromScript the lease is among that
   */
  public record Definition(GroupSpec spec, boolean lacksScript, boolean leaseFromScript) {

    public Definition(GroupSpec spec) {
      this(spec, false, false);
    }
  }

  public Declarations {
    groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
    dropped = Collections.unmodifiableSortedSet(new TreeSet<>(dropped));
  }
}
