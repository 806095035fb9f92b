package dev.koi.node.install;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** What a hand-back does on one node, and what it leaves to the user. */
final class HandBackReport {
  /** The reports of all nodes must fit into one answer. */
  private static final int MAX_CHARS = 4000;

  final List<String> steps = new ArrayList<>();
  final List<String> left = new ArrayList<>();

  String text(String heading) {
    return section(heading, steps) + (left.isEmpty() ? "" : section("Left to you:", left));
  }

  private static String section(String heading, List<String> lines) {
    return lines.stream()
        .map(line -> "  - " + line + "\n")
        .collect(Collectors.joining("", heading + "\n", ""));
  }

  static String shortened(String text, Path whole) {
    return text.length() <= MAX_CHARS
        ? text
        : text.substring(0, text.lastIndexOf('\n', MAX_CHARS) + 1)
            + "  ... The whole report is written to "
            + whole
            + "\n";
  }

  /** A command as the user would type it. */
  static String typed(List<String> command) {
    return command.stream()
        .map(
            word -> word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" "));
  }
}
