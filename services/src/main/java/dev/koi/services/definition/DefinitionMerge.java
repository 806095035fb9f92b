package dev.koi.services.definition;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.core.name.GroupName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Makes one definition of what each node has locally, for {@code koi export --local}. */
public final class DefinitionMerge {

  /**
   * What one node has.
   *
   * @param runner whether it runs services
   */
  public record Local(String node, boolean runner, Definition definition) {}

  /** The definition, and what it leaves out or changes. */
  public record Result(Definition definition, List<String> warnings) {}

  private final List<String> warnings = new ArrayList<>();

  private DefinitionMerge() {}

  /** Merges them. Of equally frequent values, that of the earlier node is the common one. */
  public static Result of(List<Local> nodes) {
    DefinitionMerge merge = new DefinitionMerge();
    Map<String, List<Entry>> settings = new LinkedHashMap<>();
    Map<String, Map<String, List<Entry>>> groups = new TreeMap<>();
    for (Local local : nodes) {
      settings.put(local.node(), new ArrayList<>());
      for (Entry section : local.definition().entries()) {
        if (section.key().equals(DefinitionTree.GROUP)) {
          groups
              .computeIfAbsent(Entries.text(section), _ -> new LinkedHashMap<>())
              .put(local.node(), section.children());
        } else {
          Objects.requireNonNull(settings.get(local.node())).add(section);
        }
      }
    }
    List<Entry> entries = new ArrayList<>(withNodeValues(settings));
    List<String> runners = nodes.stream().filter(Local::runner).map(Local::node).toList();
    groups.forEach((name, byNode) -> entries.add(merge.group(name, byNode, runners)));
    return new Result(Definition.of(entries), merge.warnings);
  }

  private Entry group(String name, Map<String, List<Entry>> byNode, List<String> runners) {
    Map<String, List<Entry>> keys = new LinkedHashMap<>();
    Map<String, Map<String, List<Entry>>> services = new TreeMap<>();
    byNode.forEach((node, children) -> {
      keys.put(node, children.stream().filter(e -> !DefinitionTree.isService(e)).toList());
      for (Entry service : children.stream().filter(DefinitionTree::isService).toList()) {
        services
            .computeIfAbsent(Entries.text(service), _ -> new LinkedHashMap<>())
            .put(node, service.children());
      }
    });
    List<Entry> children = new ArrayList<>(mostFrequent(keys.values()));
    if (keys.values().stream().map(Entries::write).distinct().count() > 1) {
      warnings.add(
          "the keys of group " + name + " differ between the nodes; the most frequent are taken");
    }
    String listed = Entries.find(children, "runners");
    List<String> expected = new ArrayList<>(runners);
    if (listed != null) {
      expected.retainAll(List.of(listed.split("[,;\\s]+")));
    } else if (!name.equals(GroupName.DEFAULT.text()) && expected.retainAll(byNode.keySet())) {
      // A node runs only the groups that its file has, but every node has the definition.
      children.add(Entries.value("runners", String.join(", ", expected)));
    }
    services.forEach((service, having) -> {
      String why = whyLocal(having, expected);
      if (why == null) {
        children.add(Entries.section(DefinitionTree.SERVICE, service, withNodeValues(having)));
      } else {
        warnings.add("%s/%s stays a local service: %s".formatted(name, service, why));
      }
    });
    return Entries.section(DefinitionTree.GROUP, name, children);
  }

  private static @Nullable String whyLocal(Map<String, List<Entry>> having, List<String> expected) {
    List<String> lacking = expected.stream().filter(node -> !having.containsKey(node)).toList();
    if (!lacking.isEmpty()) {
      return "it cannot be exported from " + String.join(", ", lacking);
    }
    for (String key : List.of(DefinitionTree.TEMPLATE, DefinitionTree.PRIORITY)) {
      if (having.values().stream().map(keys -> Entries.find(keys, key)).distinct().count() > 1) {
        return "its " + key + " differs between the nodes, or its scripts were edited on some";
      }
    }
    return null;
  }

  /** The common entries, and a section {@code node NAME} for each node that has others. */
  private static List<Entry> withNodeValues(Map<String, List<Entry>> byNode) {
    Map<String, List<Entry>> own = new LinkedHashMap<>();
    List<Entry> entries = new ArrayList<>(split(byNode, own));
    own.forEach((node, values) -> entries.add(Entries.section(DefinitionTree.NODE, node, values)));
    return entries;
  }

  /**
   * Returns what all nodes have, with its most frequent value, and adds the rest to {@code own}.
   */
  private static List<Entry> split(Map<String, List<Entry>> byNode, Map<String, List<Entry>> own) {
    Map<String, Map<String, List<Entry>>> byId = new LinkedHashMap<>();
    byNode.forEach((node, entries) ->
        DefinitionTree.byId(entries)
            .forEach((id, same) ->
                byId.computeIfAbsent(id, _ -> new LinkedHashMap<>()).put(node, same)));
    List<Entry> common = new ArrayList<>();
    for (Map<String, List<Entry>> having : byId.values()) {
      Entry sample = having.values().iterator().next().getFirst();
      boolean everywhere = having.size() == byNode.size();
      if (everywhere && sample.section() && !DefinitionTree.isFile(sample)) {
        Map<String, List<Entry>> children = new LinkedHashMap<>();
        having.forEach((node, same) -> children.put(node, same.getFirst().children()));
        Map<String, List<Entry>> rest = new LinkedHashMap<>();
        List<Entry> shared = split(children, rest);
        if (!shared.isEmpty()) {
          common.add(Entries.with(sample, shared));
        }
        rest.forEach((node, values) -> add(own, node, List.of(Entries.with(sample, values))));
        continue;
      }
      List<Entry> usual = everywhere ? mostFrequent(having.values()) : List.of();
      common.addAll(usual);
      having.forEach((node, same) -> {
        if (!Entries.write(same).equals(Entries.write(usual))) {
          add(own, node, same);
        }
      });
    }
    return common;
  }

  private static void add(Map<String, List<Entry>> own, String node, List<Entry> entries) {
    own.computeIfAbsent(node, _ -> new ArrayList<>()).addAll(entries);
  }

  private static List<Entry> mostFrequent(Collection<List<Entry>> candidates) {
    List<String> texts = candidates.stream().map(Entries::write).toList();
    return Collections.max(
        candidates,
        Comparator.comparingInt(each -> Collections.frequency(texts, Entries.write(each))));
  }
}
