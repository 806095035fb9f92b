package dev.koi.services.definition;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.core.name.NodeName;
import dev.koi.services.ServiceConf;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The rules by which the entries of a definition are identified, merged and ordered. */
final class DefinitionTree {

  static final String GROUP = "group";
  static final String SERVICE = "service";
  static final String NODE = "node";
  static final String TEMPLATE = "template";
  static final String PRIORITY = "priority";
  static final String FILE = "file";
  static final String SCRIPT = "script";
  static final String SECRET = "secret";
  static final String LINK = "link";

  private static final Comparator<Entry> ORDER =
      Comparator.comparingInt(DefinitionTree::rank).thenComparing(DefinitionTree::id);

  private DefinitionTree() {}

  static boolean isFile(Entry entry) {
    return entry.section() && List.of(FILE, SCRIPT, SECRET, LINK).contains(entry.key());
  }

  static boolean isService(Entry entry) {
    return entry.key().equals(SERVICE) && !Entries.text(entry).isEmpty();
  }

  static boolean isNodeValues(Entry entry) {
    return entry.key().equals(NODE) && entry.section();
  }

  /** What two entries share if one replaces or extends the other. */
  static String id(Entry entry) {
    if (!entry.section()) {
      return entry.key();
    }
    return ((isFile(entry) ? FILE : entry.key()) + " " + Entries.text(entry)).strip();
  }

  /** The base with the overrides: sections are merged, files and values are replaced. */
  static List<Entry> override(List<Entry> base, List<Entry> overrides) {
    Map<String, List<Entry>> merged = byId(base);
    byId(overrides)
        .forEach((id, entries) -> {
          Entry last = entries.getLast();
          if (!last.section() || isFile(last)) {
            boolean repeats = ServiceConf.REPEATABLE_KEYS.contains(last.key());
            merged.put(id, repeats ? entries : List.of(last));
            return;
          }
          List<Entry> children = new ArrayList<>();
          merged.getOrDefault(id, List.of()).forEach(old -> children.addAll(old.children()));
          List<Entry> more = entries.stream().flatMap(e -> e.children().stream()).toList();
          merged.put(id, List.of(Entries.with(entries.getFirst(), override(children, more))));
        });
    return merged.values().stream().flatMap(List::stream).toList();
  }

  static Map<String, List<Entry>> byId(List<Entry> entries) {
    Map<String, List<Entry>> all = new LinkedHashMap<>();
    entries.forEach(entry -> all.computeIfAbsent(id(entry), _ -> new ArrayList<>()).add(entry));
    return all;
  }

  /** The entries as one node sees them: with its own values, and without those of the others. */
  static List<Entry> onNode(List<Entry> entries, NodeName node) {
    List<Entry> own =
        entries.stream()
            .filter(entry -> isNodeValues(entry) && Entries.text(entry).equals(node.text()))
            .flatMap(entry -> entry.children().stream())
            .toList();
    return sorted(override(entries.stream().filter(e -> !isNodeValues(e)).toList(), own));
  }

  /** In the one order that a definition is stored and shown in. */
  static List<Entry> sorted(List<Entry> entries) {
    return entries.stream()
        .map(entry -> entry.section() ? Entries.with(entry, sorted(entry.children())) : entry)
        .sorted(ORDER)
        .toList();
  }

  private static int rank(Entry entry) {
    if (!entry.section()) {
      int first = List.of(TEMPLATE, "type", PRIORITY).indexOf(entry.key());
      return first < 0 ? 3 : first;
    }
    if (isFile(entry)) {
      return 5;
    }
    return isNodeValues(entry) ? 7 : isService(entry) || entry.key().equals(GROUP) ? 6 : 4;
  }
}
