package dev.koi.config.doctor;

import dev.koi.wire.api.NodeFacts.Item;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the items that differ between the nodes that have their group. */
final class Drift {

  /**
   * One item that differs.
   *
   * @param values such as "3s on a, b; 5s on c"
   */
  record Difference(String group, String name, String values) {}

  private Drift() {}

  static List<Difference> of(SortedMap<String, List<Item>> byNode) {
    SortedMap<String, SortedMap<String, Map<String, String>>> groups = new TreeMap<>();
    byNode.forEach((node, items) ->
        items.forEach(item ->
            groups
                .computeIfAbsent(item.group(), _ -> new TreeMap<>())
                .computeIfAbsent(node, _ -> new TreeMap<>())
                .put(item.name(), item.value())));
    List<Difference> differences = new ArrayList<>();
    groups.forEach((group, nodes) -> {
      for (String name :
          nodes.values().stream().flatMap(m -> m.keySet().stream()).distinct().toList()) {
        Map<String, List<String>> byValue = new LinkedHashMap<>();
        nodes.forEach((node, items) ->
            byValue
                .computeIfAbsent(items.getOrDefault(name, "missing"), _ -> new ArrayList<>())
                .add(node));
        if (name.equals(SharedSettings.FENCE_DELAY)) {
          byValue.remove("missing");
        }
        if (byValue.size() > 1) {
          String values =
              byValue.entrySet().stream()
                  .map(entry -> entry.getKey() + " on " + String.join(", ", entry.getValue()))
                  .collect(Collectors.joining("; "));
          differences.add(new Difference(group, name, values));
        }
      }
    });
    return differences;
  }
}
