package dev.koi.core.agreed;

import dev.koi.core.lease.Timing;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ZoneName;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The replicated settings of a group. Its folder is not among them: that is each node's own.
 *
 * @param timing the lease and class of the next grant; an epoch keeps those of its own grant
 * @param runners the nodes that may hold it; empty: every runner that has it
 * @param prefer the nodes that should hold it, best first
 * @param failback how long a better preferred node must be fit before the group moves to it; null:
 *     never
 * @param resources addresses, mounts and units, each of which belongs to one group (SAFETY E10)
 * @param removed its holder is recalled and it is not granted again. The entry stays, so that a
 *     file that still has the group does not declare it again by itself
 * @param preferZone the zone whose nodes come right after {@code prefer}; null if there is none. It
 *     is stored only from {@link FeatureLevel#ZONES} on
 */
public record GroupSpec(
    Type type,
    Origin origin,
    Timing timing,
    List<NodeName> runners,
    List<NodeName> prefer,
    @Nullable Duration failback,
    SortedSet<String> resources,
    boolean removed,
    @Nullable ZoneName preferZone) {

  /** The {@link #rank} of the nodes that the group does not prefer. */
  public static final int NOT_PREFERRED = Integer.MAX_VALUE;

  /** What the group runs. */
  public enum Type {
    /** A folder of services. */
    SCRIPT,
    /** One control script, with the verbs of lite-raft. */
    PACKAGE,
  }

  /** How the group was declared. */
  public enum Origin {
    /** In koi.conf. */
    FILE,
    /** By {@code koi package init}: a node is a candidate only after {@code koi package run}. */
    COMMAND,
  }

  public GroupSpec {
    runners = List.copyOf(runners);
    prefer = List.copyOf(prefer);
    resources = Collections.unmodifiableSortedSet(new TreeSet<>(resources));
  }

  /** Without a preferred zone. */
  public GroupSpec(
      Type type,
      Origin origin,
      Timing timing,
      List<NodeName> runners,
      List<NodeName> prefer,
      @Nullable Duration failback,
      SortedSet<String> resources,
      boolean removed) {
    this(type, origin, timing, runners, prefer, failback, resources, removed, null);
  }

  /** A group of koi.conf that any runner may hold. */
  public static GroupSpec of(Timing timing) {
    return new GroupSpec(
        Type.SCRIPT, Origin.FILE, timing, List.of(), List.of(), null, new TreeSet<>(), false);
  }

  public boolean allows(NodeName node) {
    return runners.isEmpty() || runners.contains(node);
  }

  /** How much the group prefers a node, 0 being the most. */
  public int rank(NodeName node, @Nullable ZoneName zone) {
    int index = prefer.indexOf(node);
    if (index >= 0) {
      return index;
    }
    return preferZone != null && preferZone.equals(zone) ? prefer.size() : NOT_PREFERRED;
  }

  /** Whether a node could have a better {@link #rank} than this one. */
  public boolean prefersOthersTo(NodeName node, @Nullable ZoneName zone) {
    return (!prefer.isEmpty() || preferZone != null) && rank(node, zone) > 0;
  }

  public GroupSpec preferring(@Nullable ZoneName zone) {
    return new GroupSpec(type, origin, timing, runners, prefer, failback, resources, removed, zone);
  }

  /** With what a package's control script says. */
  public GroupSpec with(Timing lease, List<NodeName> preferred) {
    return new GroupSpec(
        type, origin, lease, runners, preferred, failback, resources, removed, preferZone);
  }

  public GroupSpec asRemoved() {
    return new GroupSpec(
        type, origin, timing, runners, prefer, failback, resources, true, preferZone);
  }
}
