package dev.koi.node.install;

import dev.koi.config.Changed;
import dev.koi.config.Configuration;
import dev.koi.config.DefinedSettings;
import dev.koi.config.GroupConfig;
import dev.koi.config.Loaded;
import dev.koi.config.Loader;
import dev.koi.config.OnReload;
import dev.koi.config.Problem;
import dev.koi.config.Severity;
import dev.koi.config.Stated;
import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.guard.Leftover;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.GroupName;
import dev.koi.core.rollout.NodePlan;
import dev.koi.services.definition.Definition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What the definition's settings change on this node.
 *
 * @param text of the file that holds them; empty if there are none
 * @param configuration the node's with them; the running one if they have errors
 */
record SettingsPlan(
    String text,
    NodePlan.Reload reload,
    List<String> keys,
    Configuration configuration,
    List<String> errors,
    List<String> warnings) {

  private static final String HEADER =
      "; Written from the cluster definition. Change it with `koi apply`, not here.\n";

  private static final int MAX_KEYS = 6;

  static SettingsPlan of(LocalNode node, Definition definition) throws IOException {
    List<String> warnings = new ArrayList<>();
    String text = text(node, definition, warnings);
    Stated running = node.running().stated();
    Configuration configuration = node.running().configuration();
    List<String> local = localKeys(definition.settings(node.name()));
    if (!local.isEmpty()) {
      return new SettingsPlan(
          text, NodePlan.Reload.NONE, List.of(), configuration, local, warnings);
    }
    if (text.equals(running.review().defined().text())
        && text.equals(DefinedSettings.read(node.files()))) {
      return new SettingsPlan(
          text, NodePlan.Reload.NONE, List.of(), configuration, List.of(), warnings);
    }
    Loaded loaded = Loader.loadWith(node.files(), node.name(), text);
    Stated next = loaded.stated();
    Configuration changed = loaded.configuration();
    List<Problem> errors =
        next == null
            ? loaded.problems().stream().filter(p -> p.severity() == Severity.ERROR).toList()
            : running.review().objectionsTo(next.review());
    String own = DefinedSettings.file(node.files()).toString();
    if (next == null || changed == null || !errors.isEmpty()) {
      List<String> lines = errors.stream().map(problem -> words(problem, own)).toList();
      return new SettingsPlan(
          text, NodePlan.Reload.NONE, List.of(), configuration, lines, warnings);
    }
    List<String> refused = running.takesClusterScripts() ? List.of() : newLeftovers(node, changed);
    if (!refused.isEmpty()) {
      return new SettingsPlan(
          text, NodePlan.Reload.NONE, List.of(), configuration, refused, warnings);
    }
    // A setting of the definition can also make a line of koi.conf doubtful.
    var overlaps = next.review().defined().overlaps();
    List<Problem> known = Loader.load(node.files(), node.name()).problems();
    loaded.problems().stream()
        .filter(p -> p.file().equals(own) || !known.contains(p))
        .filter(p -> overlaps.stream().noneMatch(overlap -> overlap.text().equals(p.text())))
        .forEach(p -> warnings.add(words(p, own)));
    overlaps.forEach(overlap -> warnings.add(overlap.toString()));
    List<Changed> changes = running.changesTo(next);
    NodePlan.Reload reload = reload(changes, changed);
    List<GroupName> retimed = retimed(configuration, changed);
    if (!retimed.isEmpty() && reload != NodePlan.Reload.RESTART) { // a restart begins new epochs
      warnings.add(
          "the new times of %s apply only from the next move or failover: run `koi move %s NODE` afterwards"
              .formatted(
                  retimed.stream().map(GroupName::text).collect(Collectors.joining(", ")),
                  retimed.size() == 1 ? retimed.getFirst() : "GROUP"));
    }
    List<String> keys =
        new ArrayList<>(changes.stream().map(Changed::key).limit(MAX_KEYS).toList());
    if (changes.size() > MAX_KEYS) {
      keys.add((changes.size() - MAX_KEYS) + " more");
    }
    return new SettingsPlan(text, reload, keys, changed, List.of(), warnings);
  }

  /** The existing groups whose lease changes. An epoch keeps the lease of its grant. */
  private static List<GroupName> retimed(Configuration before, Configuration after) {
    Map<GroupName, Timing> earlier = leases(before);
    return leases(after).entrySet().stream()
        .filter(
            each -> !each.getValue().equals(earlier.getOrDefault(each.getKey(), each.getValue())))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static Map<GroupName, Timing> leases(Configuration configuration) {
    Map<GroupName, Timing> leases = new TreeMap<>();
    leases.put(GroupName.DEFAULT, configuration.time().lease());
    configuration.groups().sections().forEach((name, group) -> leases.put(name, group.lease()));
    return leases;
  }

  /** The parser refuses these too, but a node's folders and choices must not depend on that. */
  private static List<String> localKeys(List<Entry> sections) {
    List<String> found = new ArrayList<>();
    for (Entry section : sections) {
      String name = section.key();
      if (!name.equals("group") && !DefinedSettings.SECTIONS.contains(name)) {
        found.add("section " + name);
      }
      section.children().stream()
          .filter(key -> DefinedSettings.staysLocal(name, key.key()))
          .forEach(key -> found.add(name + "." + key.key()));
    }
    return found.stream().map(what -> what + " stays in each node's koi.conf").toList();
  }

  /**
   * The units and mounts that koi would newly stop here. They are refused and not left out, because
   * the other nodes rely on their removal.
   */
  private static List<String> newLeftovers(LocalNode node, Configuration next) {
    List<String> errors = new ArrayList<>();
    for (Map.Entry<GroupName, GroupConfig> group : next.groups().sections().entrySet()) {
      GroupConfig before = node.running().configuration().groups().sections().get(group.getKey());
      boolean runs = next.node().runner() && group.getValue().spec().allows(node.name());
      for (Leftover leftover : group.getValue().leftovers()) {
        boolean known = before != null && before.leftovers().contains(leftover);
        if (runs && !known && leftover.kind() != Leftover.Kind.ADDRESS) {
          errors.add(
              ("node.cluster_scripts is false, and group %s would stop or unmount %s; write that"
                      + " group with its leftovers in this node's koi.conf first, and run `koi"
                      + " reconfigure`")
                  .formatted(group.getKey(), leftover));
        }
      }
    }
    return errors;
  }

  /** A line of the generated file would mean nothing to the user. */
  private static String words(Problem problem, String generated) {
    return problem.file().equals(generated) ? problem.text() : problem.toString();
  }

  private static NodePlan.Reload reload(List<Changed> changes, Configuration next) {
    if (next.node().forceRestart()
        || changes.stream().anyMatch(c -> c.effect() == OnReload.RESTART)) {
      return NodePlan.Reload.RESTART;
    }
    return changes.stream().allMatch(change -> change.key().startsWith("group"))
        ? NodePlan.Reload.GROUPS
        : NodePlan.Reload.IN_PLACE;
  }

  private static String text(LocalNode node, Definition definition, List<String> warnings) {
    List<Entry> sections = new ArrayList<>();
    for (Entry section : definition.settings(node.name())) {
      List<Entry> keys = new ArrayList<>(section.children());
      if (!node.running().stated().takesClusterScripts()
          && keys.removeIf(key -> namesProgram(section, key))) {
        warnings.add(
            "node.cluster_scripts is false, so it keeps its own programs in " + section.key());
      }
      if (section.key().equals("group") && hasServices(section)) {
        keys.add(Entries.value("folder", folder(node, new GroupName(Entries.text(section)))));
      }
      if (!keys.isEmpty()) {
        sections.add(Entries.with(section, keys));
      }
    }
    return sections.isEmpty() ? "" : HEADER + Entries.write(sections);
  }

  private static boolean namesProgram(Entry section, Entry key) {
    return (section.key().equals("fence") && !key.key().equals("timeout"))
        || (section.key().equals("notify") && key.key().equals("folder"));
  }

  private static boolean hasServices(Entry group) {
    return !Entries.text(group).equals(GroupName.DEFAULT.text())
        && !"package".equals(Entries.find(group.children(), "type"));
  }

  /** A group keeps its folder when its local section is removed: another would restart it. */
  private static String folder(LocalNode node, GroupName group) {
    Configuration running = node.running().configuration();
    GroupConfig section = running.groups().sections().get(group);
    return section != null && section.type() == GroupSpec.Type.SCRIPT
        ? section.folder()
        : Path.of(running.service().folder())
            .toAbsolutePath()
            .resolveSibling("groups")
            .resolve(group.text())
            .toString();
  }
}
