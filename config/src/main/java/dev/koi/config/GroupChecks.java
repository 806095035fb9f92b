package dev.koi.config;

import dev.koi.config.Configuration.Endpoint;
import dev.koi.config.info.Position;
import dev.koi.core.agreed.GroupLimits;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.guard.Leftover;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The rules for groups, and between them.
 *
 * <p>The first release accepted any {@code group} section with a warning, and such a file must
 * still start a node. So when a node starts, a broken rule is a warning and the group is left out.
 * For {@code koi config check} and a reload it is an error.
 */
final class GroupChecks {

  /** A broken rule. */
  record Violation(Position at, String text) {}

  private record FolderUse(GroupName group, boolean packages) {}

  private final Values values;
  private final Walk walk;
  private final Problems problems;
  private final boolean starting;
  private final @Nullable NodeName self;

  private final Map<String, GroupName> resources = new HashMap<>();
  private final Map<Path, FolderUse> folders = new HashMap<>();
  private final Map<NodeName, Integer> perNode = new HashMap<>();
  private int onEveryNode;
  private int total;

  /**
   * For one loading.
   *
   * @param otherwise this node's name unless it is written; null: unknown
   */
  GroupChecks(Walk walk, Problems problems, @Nullable NodeName otherwise, boolean starting) {
    this.values = walk.values();
    this.walk = walk;
    this.problems = problems;
    this.starting = starting;
    this.self = values.isWritten(NodeSettings.NAME) ? values.find(NodeSettings.NAME) : otherwise;
  }

  /** The groups that can be run. Of two that conflict, the later one is reported. */
  Map<GroupName, GroupConfig> accepted(Map<GroupName, GroupConfig> groups, Checks classes) {
    Values flat = walk.ofDefault();
    claim(GroupName.DEFAULT, GroupSections.folder(GroupName.DEFAULT, flat, values), false);
    flat.get(ClassSettings.LEFTOVERS).forEach(each -> resources.put(each.key(), GroupName.DEFAULT));
    Map<GroupName, GroupConfig> accepted = new LinkedHashMap<>();
    boolean limitReported = false;
    for (Map.Entry<GroupName, Walk.Group> entry : walk.groups().entrySet()) {
      GroupName name = entry.getKey();
      Walk.Group section = entry.getValue();
      GroupConfig group = groups.get(name);
      if (group == null) {
        continue;
      }
      boolean named = !name.equals(GroupName.DEFAULT);
      Violation broken = noRunner(name, group, section);
      if (broken == null && named) {
        broken = shared(name, group, section);
      }
      if (broken == null && named) {
        broken = classes.classViolation(name, section, walk.fence());
      }
      if (broken != null) {
        report(
            broken,
            named ? "; the group is not run" : "; its runners, prefer and failback are ignored");
        continue;
      }
      String limit = exceededLimit(group);
      if (limit != null) {
        if (!limitReported) {
          report(
              new Violation(section.at(), "group " + name + " is one too many: " + limit),
              "; groups beyond the limit are not run");
        }
        limitReported = true;
        continue;
      }
      checkNodes(name, group, section);
      count(name, group);
      accepted.put(name, group);
    }
    GroupReferences.mistakes(walk).forEach(m -> report(new Violation(m.at(), m.text()), ""));
    return accepted;
  }

  private void report(Violation violation, String consequenceAtStart) {
    if (starting) {
      problems.warning(violation.at(), violation.text() + consequenceAtStart, Suspicion.GROUP_SLIP);
    } else {
      problems.error(violation.at(), violation.text());
    }
  }

  private @Nullable Violation noRunner(GroupName name, GroupConfig group, Walk.Group section) {
    Position at = section.values().positionOf(GroupKeys.RUNNERS, section.at());
    String start = "group " + name + " has no eligible runner: ";
    if (section.values().find(GroupKeys.RUNNERS) != null && group.runners().isEmpty()) {
      return new Violation(at, start + "its list of runners is empty");
    }
    if (self != null && !values.get(NodeSettings.RUNNER) && group.runners().equals(List.of(self))) {
      return new Violation(at, start + "it names only " + self + ", which has `runner false`");
    }
    return null;
  }

  private @Nullable Violation shared(GroupName name, GroupConfig group, Walk.Group section) {
    for (Leftover leftover : group.leftovers()) {
      GroupName owner = resources.get(leftover.key());
      if (owner != null) {
        return new Violation(
            section.values().positionOf(ClassSettings.LEFTOVERS, section.at()),
            "%s %s is in two groups, %s and %s, but can belong to only one"
                .formatted(leftover.kind().name().toLowerCase(Locale.ROOT), leftover, owner, name));
      }
    }
    FolderUse use = folders.get(canonical(group.folder()));
    if (use != null && !(use.packages() && group.type() == GroupSpec.Type.PACKAGE)) {
      return new Violation(
          section.values().positionOf(GroupKeys.FOLDER, section.at()),
          "folder %s is in two groups, %s and %s, so its scripts could be promoted on two nodes"
              .formatted(group.folder(), use.group(), name));
    }
    return null;
  }

  private @Nullable String exceededLimit(GroupConfig group) {
    if (values.get(ClusterSettings.ELECTORS).isEmpty() && total >= GroupLimits.WITHOUT_STORE) {
      return "a cluster without cluster.electors has at most "
          + GroupLimits.WITHOUT_STORE
          + " groups";
    }
    int busiest =
        (group.runners().isEmpty() ? perNode.keySet() : group.runners())
            .stream().mapToInt(node -> perNode.getOrDefault(node, 0)).max().orElse(0);
    return onEveryNode + busiest >= GroupLimits.PER_NODE
        ? "a node runs at most " + GroupLimits.PER_NODE + " groups, so spread them with `runners`"
        : null;
  }

  private void count(GroupName name, GroupConfig group) {
    total++;
    if (group.runners().isEmpty()) {
      onEveryNode++;
    }
    group.runners().forEach(node -> perNode.merge(node, 1, Integer::sum));
    group.leftovers().forEach(leftover -> resources.put(leftover.key(), name));
    claim(name, group.folder(), group.type() == GroupSpec.Type.PACKAGE);
  }

  private void claim(GroupName name, String folder, boolean packages) {
    folders.putIfAbsent(canonical(folder), new FolderUse(name, packages));
  }

  private static Path canonical(String folder) {
    Path path = Path.of(folder).toAbsolutePath();
    try {
      return path.toRealPath();
    } catch (IOException _) {
      return path.normalize(); // a file is often checked on another machine than its folders are
    }
  }

  /** A wrong name harms nothing, so a starting node runs the group all the same. */
  private void checkNodes(GroupName name, GroupConfig group, Walk.Group section) {
    SortedSet<NodeName> all = allNodes();
    for (Setting<List<NodeName>> key : List.of(GroupKeys.RUNNERS, GroupKeys.PREFER)) {
      Position at = section.values().positionOf(key, section.at());
      for (NodeName node : section.values().or(key, List.of())) {
        String start = "group " + name + ": `" + key.key() + "` names ";
        if (all != null && !all.contains(node)) {
          String known = all.stream().map(NodeName::text).collect(Collectors.joining(", "));
          report(
              new Violation(
                  at,
                  start
                      + "the unknown node "
                      + node
                      + " (cluster.transport has addresses only for "
                      + known
                      + ")"
                      + Closest.to(node.text(), all.stream().map(NodeName::text))
                          .map(meant -> "; did you mean " + meant + "?")
                          .orElse("")),
              "");
        } else if (!group.runners().isEmpty() && !group.runners().contains(node)) {
          report(new Violation(at, start + node + ", which is not among its runners"), "");
        }
      }
    }
  }

  /**
   * All nodes of the cluster; null if the file cannot tell. It can if it names as many nodes as
   * cluster.transport has addresses, both with what the peers file adds. Electors that run nothing
   * need not list their runners.
   */
  private @Nullable SortedSet<NodeName> allNodes() {
    List<NodeName> electors = values.get(ClusterSettings.ELECTORS);
    List<Address> addresses = values.get(ClusterSettings.TRANSPORT);
    boolean unlisted =
        self != null && !electors.contains(self) && !values.get(NodeSettings.ELECTOR);
    boolean dedicated = !values.get(NodeSettings.RUNNER);
    if (electors.isEmpty()
        || unlisted
        || dedicated
        || addresses.stream().anyMatch(Address::multicast)) {
      return null;
    }
    SortedSet<NodeName> names = new TreeSet<>(electors);
    names.addAll(walk.fence().nodes().keySet());
    int port = values.get(NodeSettings.PORT);
    Set<Endpoint> endpoints = new HashSet<>();
    addresses.forEach(address -> endpoints.add(Assembly.endpoint(address, port)));
    PeersFile peers = values.peers();
    if (peers != null) {
      names.addAll(peers.electors());
      endpoints.addAll(peers.addresses());
    }
    return endpoints.size() <= names.size() ? names : null;
  }
}
