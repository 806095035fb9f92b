package dev.koi.core.declare;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupLimits;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.message.Declarations;
import dev.koi.core.message.Declarations.Definition;
import dev.koi.core.message.Declarations.Purpose;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ZoneName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks a node's definitions against the agreed groups (SAFETY E10, limits), and plans the
 * changes.
 */
public final class DeclarationPlanner {

  private final Agreed agreed;
  private final KnownNodes nodes;
  private final NodeName sender;
  private final Declarations request;
  private final boolean store;

  /** The groups that exist if the plan is carried out. */
  private final SortedMap<GroupName, GroupSpec> result = new TreeMap<>();

  private final List<Change.GroupDeclared> changes = new ArrayList<>();
  private final List<GroupName> added = new ArrayList<>();
  private final List<GroupName> removed = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private final List<String> errors = new ArrayList<>();

  private DeclarationPlanner(
      Agreed agreed, KnownNodes nodes, NodeName sender, Declarations request, boolean store) {
    this.agreed = agreed;
    this.nodes = nodes;
    this.sender = sender;
    this.request = request;
    this.store = store;
    result.putAll(agreed.spec().groups());
    result.values().removeIf(GroupSpec::removed);
  }

  /**
   * What the leader is to commit.
   *
   * @param store false under Bully
   */
  public static DeclarationPlan plan(
      Agreed agreed, KnownNodes nodes, NodeName sender, Declarations request, boolean store) {
    if (agreed.level() < FeatureLevel.GROUPS) {
      String why =
          "Groups and packages need feature level 2: upgrade every node, then run `koi upgrade"
              + " finalize`.";
      return new DeclarationPlan(List.of(), List.of(), List.of(why));
    }
    return new DeclarationPlanner(agreed, nodes, sender, request, store).plan();
  }

  private DeclarationPlan plan() {
    if (request.purpose() == Purpose.RECONFIGURE) {
      planRemovals();
    }
    SortedMap<GroupName, GroupSpec> wanted = new TreeMap<>();
    request
        .groups()
        .forEach((name, definition) -> {
          GroupSpec spec = wanted(name, definition);
          if (spec != null && !spec.equals(result.get(name))) {
            wanted.put(name, spec);
          }
        });
    // First all leave and then all enter, so that one reload can move an address between two
    // groups.
    result.keySet().removeAll(wanted.keySet());
    wanted.forEach(this::declare);
    if (!errors.isEmpty() && request.purpose() != Purpose.AUTOMATIC) {
      return new DeclarationPlan(List.of(), List.of(), errors);
    }
    summarize(removed, "removed");
    summarize(added, "added");
    return new DeclarationPlan(changes, notes, errors);
  }

  private void summarize(List<GroupName> names, String verb) {
    if (!names.isEmpty()) {
      notes.addFirst((names.size() == 1 ? "group " : "groups ") + join(names) + ": " + verb);
    }
  }

  private void planRemovals() {
    for (Map.Entry<GroupName, GroupSpec> entry : new TreeMap<>(result).entrySet()) {
      GroupName name = entry.getKey();
      GroupSpec spec = entry.getValue();
      if (spec.origin() == GroupSpec.Origin.COMMAND || request.groups().containsKey(name)) {
        continue;
      }
      if (request.dropped().contains(name) || isOrphaned(name, spec)) {
        result.remove(name);
        changes.add(new Change.GroupDeclared(name, spec.asRemoved()));
        if (name.equals(GroupName.DEFAULT)) {
          notes.add("group default: has no settings of its own any more");
        } else {
          removed.add(name);
        }
      }
    }
  }

  /** Whether it is certain that no known node has the group. Files may differ from node to node. */
  private boolean isOrphaned(GroupName name, GroupSpec spec) {
    Collection<NodeName> candidates =
        spec.runners().isEmpty() ? nodes.byName().keySet() : spec.runners();
    return agreed.group(name).holder() == null
        && candidates.stream()
            .map(nodes::get)
            .noneMatch(node -> node.runner() && (!node.reported() || node.groups().contains(name)));
  }

  /** The settings that a definition asks for; null if it is to change nothing. */
  private @Nullable GroupSpec wanted(GroupName name, Definition definition) {
    GroupSpec spec = definition.spec();
    GroupSpec current = agreed.spec().group(name);
    if (request.purpose() == Purpose.AUTOMATIC && agreed.spec().groups().containsKey(name)) {
      return null;
    }
    if (request.purpose() == Purpose.PACKAGE_INIT && !mayInit(name, current)) {
      return null;
    }
    if (current != null
        && current.origin() == GroupSpec.Origin.COMMAND
        && spec.type() != current.type()) {
      errors.add(
          "%s is a package already: rename the group, or run `koi package remove %s`."
              .formatted(name, name));
      return null;
    }
    if (spec.preferZone() != null && agreed.level() < FeatureLevel.ZONES) {
      // An older elector would stop at that entry. At a start, the group still has to run.
      errors.add(
          ("Group %s has `prefer_zone`, which needs feature level %d: upgrade every node, then run"
                  + " `koi upgrade finalize` and `koi reconfigure`.")
              .formatted(name, FeatureLevel.ZONES));
      spec = spec.preferring(null);
    }
    if (!definition.lacksScript()) {
      return spec;
    }
    if (current == null || current.type() != GroupSpec.Type.PACKAGE) {
      notes.add("group %s: left to a node that has its control script".formatted(name));
      return null;
    }
    return spec.with(
        definition.leaseFromScript() ? current.timing().withClassOf(spec.timing()) : spec.timing(),
        spec.prefer().isEmpty() ? current.prefer() : spec.prefer());
  }

  private boolean mayInit(GroupName name, @Nullable GroupSpec current) {
    if (name.equals(GroupName.DEFAULT)
        || (current != null && current.type() != GroupSpec.Type.PACKAGE)) {
      errors.add(name + " is a group of services: give the package another name.");
      return false;
    }
    if (current != null && current.origin() == GroupSpec.Origin.FILE) {
      notes.add("package " + name + " is declared in koi.conf and needs no `koi package init`");
      return false;
    }
    return true;
  }

  private void declare(GroupName name, GroupSpec spec) {
    GroupSpec before = agreed.spec().group(name);
    String error = sharedResource(name, spec);
    if (error == null && request.purpose() == Purpose.RECONFIGURE) {
      error =
          wrongNode(name, spec, before); // not at a start, when the other nodes may not be up yet
    }
    if (error == null && (before == null || !before.runners().equals(spec.runners()))) {
      error = exceededLimit(name, spec);
    }
    if (error != null) {
      errors.add(error);
      return;
    }
    result.put(name, spec);
    changes.add(new Change.GroupDeclared(name, spec));
    if (before != null) {
      notes.add("group " + name + ": changed " + differences(before, spec));
    } else if (name.equals(GroupName.DEFAULT)) {
      notes.add("group default: has settings of its own now");
    } else {
      added.add(name);
    }
  }

  private @Nullable String sharedResource(GroupName name, GroupSpec spec) {
    for (String resource : spec.resources()) {
      for (Map.Entry<GroupName, GroupSpec> other : result.entrySet()) {
        if (other.getValue().resources().contains(resource)) {
          // Only a reload that drops default's section removes its settings; a restart does not.
          boolean stale =
              other.getKey().equals(GroupName.DEFAULT)
                  && !request.groups().containsKey(GroupName.DEFAULT);
          return "Group %s cannot have %s, which belongs to group %s."
                  .formatted(name, resource, other.getKey())
              + (stale
                  ? " If no file says so any more, add a section `group default` to this one, run"
                      + " `koi reconfigure`, and remove it with the next reload."
                  : "");
        }
      }
    }
    return null;
  }

  private @Nullable String wrongNode(GroupName name, GroupSpec spec, @Nullable GroupSpec before) {
    Set<NodeName> named = new LinkedHashSet<>(spec.runners());
    if (spec.type() == GroupSpec.Type.SCRIPT) {
      named.addAll(spec.prefer()); // a control script may name hosts that are no nodes
    }
    if (before != null) {
      named.removeAll(before.runners());
      named.removeAll(before.prefer());
    }
    for (NodeName node : named) {
      if (!nodes.byName().containsKey(node)) {
        return "Group %s names the unknown node %s: correct the name, or start that node first."
            .formatted(name, node);
      }
    }
    ZoneName zone = spec.preferZone();
    if (zone != null
        && (before == null || !zone.equals(before.preferZone()))
        && nodes.byName().values().stream().noneMatch(node -> zone.equals(node.zone()))) {
      return "Group %s prefers the unknown zone %s: correct the name, or first set `node.zone` there."
          .formatted(name, zone);
    }
    if (!spec.runners().isEmpty()
        && spec.runners().stream().noneMatch(node -> nodes.get(node).runner())) {
      return "Group %s has no eligible runner: `node.runner` is false on %s."
          .formatted(name, join(spec.runners()));
    }
    return null;
  }

  private @Nullable String exceededLimit(GroupName name, GroupSpec spec) {
    boolean flat =
        !name.equals(GroupName.DEFAULT)
            && !result.containsKey(GroupName.DEFAULT)
            && nodes.byName().values().stream()
                .anyMatch(node -> node.groups().contains(GroupName.DEFAULT));
    if (!store && result.size() + (flat ? 1 : 0) >= GroupLimits.WITHOUT_STORE) {
      return "Group %s is one too many: a cluster without cluster.electors has at most %d groups."
          .formatted(name, GroupLimits.WITHOUT_STORE);
    }
    if (result.size() + 1 < GroupLimits.PER_NODE) {
      return null;
    }
    for (NodeName node : spec.runners().isEmpty() ? List.of(sender) : spec.runners()) {
      int count = flat && nodes.get(node).groups().contains(GroupName.DEFAULT) ? 1 : 0;
      for (Map.Entry<GroupName, GroupSpec> other : result.entrySet()) {
        count += runsOn(other.getKey(), other.getValue(), node) ? 1 : 0;
      }
      if (count >= GroupLimits.PER_NODE) {
        return "Group %s is one too many for %s: a node runs at most %d groups."
            .formatted(name, node, GroupLimits.PER_NODE);
      }
    }
    return null;
  }

  private boolean runsOn(GroupName name, GroupSpec spec, NodeName node) {
    if (!spec.runners().isEmpty()) {
      return spec.runners().contains(node);
    }
    return nodes.get(node).groups().contains(name)
        || (node.equals(sender) && request.groups().containsKey(name));
  }

  private static String differences(GroupSpec before, GroupSpec after) {
    List<String> parts = new ArrayList<>();
    if (before.type() != after.type()) {
      parts.add("type");
    }
    if (before.origin() != after.origin()) {
      parts.add("origin (koi.conf now)");
    }
    if (before.timing().kind() != after.timing().kind()) {
      parts.add("class");
    } else if (!before.timing().equals(after.timing())) {
      parts.add("lease (from the next grant on)");
    }
    if (!before.runners().equals(after.runners())) {
      parts.add("runners");
    }
    if (!before.prefer().equals(after.prefer())) {
      parts.add("prefer");
    }
    if (!Objects.equals(before.preferZone(), after.preferZone())) {
      parts.add("prefer_zone");
    }
    if (!Objects.equals(before.failback(), after.failback())) {
      parts.add("failback");
    }
    if (!before.resources().equals(after.resources())) {
      parts.add("leftovers");
    }
    return join(parts);
  }

  private static String join(Collection<?> items) {
    return items.stream().map(Object::toString).collect(Collectors.joining(", "));
  }
}
