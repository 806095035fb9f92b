package dev.koi.core.status;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Wish;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Which groups a cluster has, and what is expected of them, as status and orders see it. */
public final class Groups {

  /** A node is in the first of these states that any of its groups is in. */
  private static final List<NodeState> PRECEDENCE =
      List.of(
          NodeState.MASTER,
          NodeState.FAILED,
          NodeState.SLAVE,
          NodeState.LIVE,
          NodeState.OTHER,
          NodeState.STOPPED);

  /**
   * After its start a runner reads its folders and hears of the declared groups within this time.
   */
  private static final Duration REPORTS_WITHIN = Duration.ofSeconds(3);

  private Groups() {}

  /**
   * The declared groups, and removed ones while they are held or their maintenance keeps a node
   * from stopping them. Beside other groups, {@code default} counts only if it has settings or a
   * holder, or a runner reports it.
   */
  public static SortedSet<GroupName> inUse(Agreed agreed, Heard heard) {
    SortedSet<GroupName> names = new TreeSet<>();
    agreed
        .spec()
        .groups()
        .forEach((name, spec) -> {
          if (!spec.removed()) {
            names.add(name);
          }
        });
    boolean onlyDefault = names.isEmpty();
    agreed
        .groups()
        .forEach((name, state) -> {
          if (state.holder() != null || (onlyDefault && name.equals(GroupName.DEFAULT))) {
            names.add(name);
          }
        });
    for (GroupName name : agreed.spec().groupMaintenance().keySet()) {
      if (isReportedByRunner(heard, name)) {
        names.add(name);
      }
    }
    if (isReportedByRunner(heard, GroupName.DEFAULT)) {
      names.add(GroupName.DEFAULT);
    }
    return names;
  }

  /**
   * Whether a command may name the group. A database in {@code default} has no declaration, and
   * daemons that have just started do not report it yet.
   */
  public static boolean isKnown(Agreed agreed, Heard heard, GroupName name) {
    return inUse(agreed, heard).contains(name)
        || (name.equals(GroupName.DEFAULT) && agreed.group(name).replicas() != null);
  }

  private static boolean isReportedByRunner(Heard heard, GroupName name) {
    return heard.reporting(name).stream().anyMatch(peer -> peer.card().runner());
  }

  /** Whether a missing master is a fault. It is not if an administrator has arranged it. */
  public static boolean needsMaster(Agreed agreed, GroupName name) {
    if (agreed.group(name).manual()
        || agreed.maintenance(name)
        || !agreed.spec().isDeclared(name)) {
      return false;
    }
    if (!isRunByCommand(agreed, name)) {
      return true;
    }
    SortedMap<NodeId, Wish> wishes = agreed.spec().wishes().get(name);
    return wishes != null && wishes.values().stream().anyMatch(wish -> !wish.stopped());
  }

  /** Whether the group is a package that runs only where {@code koi package run} was given. */
  public static boolean isRunByCommand(Agreed agreed, GroupName name) {
    GroupSpec spec = agreed.spec().group(name);
    return spec != null && spec.origin() == GroupSpec.Origin.COMMAND;
  }

  /**
   * Whether the node is a runner that has the group, or one that is listed for it and should have
   * it.
   */
  public static boolean concerns(Agreed agreed, GroupName name, Peer peer) {
    if (!peer.card().runner()) {
      return false;
    }
    GroupSpec spec = agreed.spec().group(name);
    return hasOnlyDefault(agreed)
        || peer.group(name) != null
        || agreed.group(name).isHeldBy(peer.id())
        || (spec != null && spec.runners().contains(peer.card().name()));
  }

  /**
   * The nodes that the group {@link #concerns}, in id order, found without looking at the others.
   */
  public static List<Peer> concerned(Agreed agreed, GroupName name, Heard heard) {
    SortedMap<NodeId, Peer> found = new TreeMap<>();
    (hasOnlyDefault(agreed) ? heard.peers().values() : heard.reporting(name))
        .forEach(peer -> found.put(peer.id(), peer));
    GroupSpec spec = agreed.spec().group(name);
    if (spec != null) {
      spec.runners()
          .forEach(listed -> heard.called(listed).forEach(peer -> found.put(peer.id(), peer)));
    }
    Holder holder = agreed.group(name).holder();
    Peer holding = holder == null ? null : heard.peer(holder.node());
    if (holding != null) {
      found.put(holding.id(), holding);
    }
    return found.values().stream().filter(peer -> peer.card().runner()).toList();
  }

  private static boolean hasOnlyDefault(Agreed agreed) {
    return agreed.level() < FeatureLevel.GROUPS || agreed.spec().groups().isEmpty();
  }

  /** The lease of the group's next grant; {@code ofDefault} if the group has no settings. */
  public static Timing timing(Agreed agreed, GroupName name, Timing ofDefault) {
    GroupSpec spec = agreed.spec().groups().get(name);
    return spec == null ? ofDefault : spec.timing();
  }

  /** Whether a runner has yet to report its groups. Where groups are declared, it may have none. */
  public static boolean isStarting(Agreed agreed, Peer peer, Moment now) {
    boolean mayHaveNone = peer.report() != null && !agreed.spec().groups().isEmpty();
    return peer.isStarting() && !(mayHaveNone && peer.uptime(now).compareTo(REPORTS_WITHIN) > 0);
  }

  /** What a node last reported of its groups. */
  public static List<GroupReport> reports(Peer peer) {
    return peer.report() == null ? List.of() : peer.report().groups();
  }

  /** The state of a runner that is heard, from its state in each group. */
  public static NodeState nodeState(List<NodeState> groups) {
    return groups.stream()
        .min(Comparator.comparingInt(PRECEDENCE::indexOf))
        .orElse(NodeState.OTHER);
  }

  /** How often the group has failed on the reporting node since its daemon started. */
  public static long failures(GroupReport report) {
    return report.failures().isEmpty() ? 0 : report.failures().getLast().number();
  }
}
