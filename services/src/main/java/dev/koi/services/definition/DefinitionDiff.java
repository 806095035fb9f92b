package dev.koi.services.definition;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.core.name.GroupName;
import dev.koi.services.TemplateStamp;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The difference between two definitions whose secrets are hidden.
 *
 * @param lines a heading for each part that differs, then its lines with {@code +} and {@code -}
 * @param summary the parts, in one line
 */
public record DefinitionDiff(List<String> lines, String summary) {

  private static final int CONTEXT = 2;

  /** Of the table that compares two parts. Beyond it all lines that are left count as replaced. */
  private static final long MAX_CELLS = 4_000_000;

  private static final int MAX_NAMED = 4;

  private static final List<String> DEFAULTS = List.of(Defaults.KEY + " " + Defaults.LATEST);

  public static DefinitionDiff between(Definition before, Definition after) {
    Map<List<String>, List<String>> old = parts(before);
    Map<List<String>, List<String>> next = parts(after);
    Set<List<String>> headings = new LinkedHashSet<>(next.keySet());
    headings.addAll(old.keySet());
    List<String> lines = new ArrayList<>();
    Set<String> changes = new LinkedHashSet<>();
    for (List<String> heading : headings) {
      if (Objects.equals(old.get(heading), next.get(heading))) {
        continue;
      }
      String sign = !old.containsKey(heading) ? "+" : next.containsKey(heading) ? "~" : "-";
      lines.add(sign + " " + String.join(", ", heading));
      lines.addAll(
          withContext(
              compare(
                  old.getOrDefault(heading, List.of()), next.getOrDefault(heading, List.of()))));
      List<String> owner =
          heading.stream().takeWhile(part -> !isBelowService(heading, part)).toList();
      String verb = !old.containsKey(owner) ? "add" : next.containsKey(owner) ? "change" : "remove";
      // The effects of the defaults change only with a service, which is named itself.
      if (!heading.equals(DEFAULTS) || !verb.equals("change")) {
        changes.add(verb + " " + name(owner));
      }
    }
    List<String> named = changes.stream().limit(MAX_NAMED).toList();
    String more =
        changes.size() > MAX_NAMED ? " and " + (changes.size() - MAX_NAMED) + " more" : "";
    return new DefinitionDiff(lines, String.join(", ", named) + more);
  }

  /**
   * Whether {@code wanted} takes back all that the step from {@code before} to {@code current} has
   * changed, and changes something else too, as a file does that lacks a colleague's change.
   */
  public static boolean undoesBesideOtherChanges(
      Definition before, Definition current, Definition wanted) {
    Set<String> old = settings(before);
    Set<String> now = settings(current);
    Set<String> next = settings(wanted);
    List<String> changed =
        Stream.concat(old.stream(), now.stream())
            .filter(line -> old.contains(line) != now.contains(line))
            .toList();
    return !changed.isEmpty()
        && !old.isEmpty()
        && !next.equals(old)
        && changed.stream().allMatch(line -> next.contains(line) == old.contains(line))
        && next.stream()
            .filter(line -> !old.contains(line))
            .noneMatch(line -> changed.stream().anyMatch(each -> key(each).equals(key(line))));
  }

  private static Set<String> settings(Definition definition) {
    Set<String> all = new LinkedHashSet<>();
    parts(definition)
        .forEach((heading, lines) -> lines.forEach(line -> all.add(heading + "\n" + line.strip())));
    return all;
  }

  private static String key(String setting) {
    return setting.replaceFirst("(\n\\S*).*", "$1");
  }

  /** A section {@code node a} holds settings; "remove node a" would read as a change of members. */
  private static String name(List<String> heading) {
    if (!heading.getLast().startsWith("node ")) {
      return heading.getLast();
    }
    String section = heading.size() > 1 ? heading.get(heading.size() - 2) + " " : "";
    return section + "settings of " + heading.getLast();
  }

  private static boolean isBelowService(List<String> heading, String part) {
    int index = heading.indexOf(part);
    return index > 0 && heading.get(index - 1).startsWith(DefinitionTree.SERVICE + " ");
  }

  /** Each section, service and file by its path, with its own lines. */
  private static Map<List<String>, List<String>> parts(Definition definition) {
    Map<List<String>, List<String>> parts = new LinkedHashMap<>();
    for (Entry section : definition.entries()) {
      if (Definition.isNewDefaults(section)) {
        parts.put(DEFAULTS, Defaults.effects(definition));
        continue;
      }
      boolean flat = DefinitionTree.id(section).equals("group " + GroupName.DEFAULT);
      if (flat) {
        collect(
            section.children().stream().filter(DefinitionTree::isService).toList(),
            List.of(),
            parts);
      }
      List<Entry> own =
          section.children().stream().filter(e -> !flat || !DefinitionTree.isService(e)).toList();
      if (!flat || !own.isEmpty()) {
        collect(List.of(Entries.with(section, own)), List.of(), parts);
      }
    }
    return parts;
  }

  private static void collect(
      List<Entry> sections, List<String> above, Map<List<String>, List<String>> parts) {
    for (Entry section : sections) {
      List<String> heading = new ArrayList<>(above);
      heading.add((section.key() + " " + Entries.text(section)).strip());
      Map<Boolean, List<Entry>> apart =
          section.children().stream().collect(Collectors.partitioningBy(DefinitionDiff::isPart));
      parts.put(heading, lines(section, apart.getOrDefault(false, List.of())));
      collect(apart.getOrDefault(true, List.of()), heading, parts);
    }
  }

  private static List<String> lines(Entry section, List<Entry> keys) {
    if (!DefinitionTree.isFile(section)
        || !List.of(DefinitionTree.FILE, DefinitionTree.SCRIPT).contains(section.key())) {
      return Entries.write(keys).lines().toList();
    }
    String text = Entries.find(keys, FileEntries.TEXT);
    if (text != null) {
      return linesOfFile(text);
    }
    byte[] content = FileEntries.file(section).content().toArray();
    return List.of(
        "(binary, %d bytes, SHA-256 %.16s)".formatted(content.length, TemplateStamp.hash(content)));
  }

  private static boolean isPart(Entry entry) {
    return entry.section() && !Entries.text(entry).isEmpty();
  }

  private static List<String> linesOfFile(String text) {
    List<String> lines = new ArrayList<>(List.of(text.replace("\r", "\\r").split("\n", -1)));
    if (lines.getLast().isEmpty()) {
      lines.removeLast();
    } else {
      lines.add("(no newline at the end)");
    }
    return lines;
  }

  /** All lines of both, each with its sign, by their longest common subsequence. */
  private static List<String> compare(List<String> a, List<String> b) {
    int start = 0;
    while (start < Math.min(a.size(), b.size()) && a.get(start).equals(b.get(start))) {
      start++;
    }
    int rows = a.size() - start;
    int columns = b.size() - start;
    boolean small = (long) rows * columns <= MAX_CELLS;
    int[][] common = small ? new int[rows + 1][columns + 1] : new int[0][0];
    for (int i = rows - 1; small && i >= 0; i--) {
      for (int j = columns - 1; j >= 0; j--) {
        common[i][j] =
            a.get(start + i).equals(b.get(start + j))
                ? common[i + 1][j + 1] + 1
                : Math.max(common[i + 1][j], common[i][j + 1]);
      }
    }
    List<String> out = new ArrayList<>();
    a.subList(0, start).forEach(line -> out.add("  " + line));
    int i = 0;
    int j = 0;
    while (i < rows || j < columns) {
      if (i < rows && j < columns && a.get(start + i).equals(b.get(start + j))) {
        out.add("  " + a.get(start + i++));
        j++;
      } else if (j == columns || (i < rows && (!small || common[i + 1][j] >= common[i][j + 1]))) {
        out.add("- " + a.get(start + i++));
      } else {
        out.add("+ " + b.get(start + j++));
      }
    }
    return out;
  }

  private static List<String> withContext(List<String> lines) {
    List<String> kept = new ArrayList<>();
    int last = -1;
    for (int i = 0; i < lines.size(); i++) {
      List<String> near =
          lines.subList(Math.max(0, i - CONTEXT), Math.min(lines.size(), i + CONTEXT + 1));
      if (near.stream().anyMatch(line -> !line.startsWith(" "))) {
        if (last >= 0 && last < i - 1) {
          kept.add("      ...");
        }
        kept.add("    " + lines.get(i));
        last = i;
      }
    }
    return kept;
  }
}
