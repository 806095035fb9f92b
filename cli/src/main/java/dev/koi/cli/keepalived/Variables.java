package dev.koi.cli.keepalived;

import dev.koi.cli.keepalived.Finding.Kind;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The definitions {@code $NAME=value} of one node. A value may have several lines. */
final class Variables {

  private static final String NAME = "[A-Za-z_][A-Za-z0-9_]*+";
  static final Pattern DEFINITION = Pattern.compile("(?s)\\$(" + NAME + ")=[ \\t]*(.*)");
  private static final Pattern USE =
      Pattern.compile("\\$(?:\\{(%1$s)((?: +[0-9]+){0,2})}|(%1$s)(?=[ \\t,)]|$))".formatted(NAME));
  private static final int MAX_REPLACEMENTS = 200;
  private static final int MAX_CHARS = 1 << 16;

  private final Map<String, String> values =
      new HashMap<>(Map.of("_HASH", "#", "_BANG", "!", "_INSTANCE", ""));
  private final NodeFile node;
  private final Findings findings;

  Variables(NodeFile node, Findings findings) {
    this.node = node;
    this.findings = findings;
  }

  void define(String name, String value) {
    values.put(name, value);
  }

  /**
   * Replaces what is defined, and leaves other dollar signs. It stops after a value that has
   * several lines or is a loop, because these may define what they use.
   */
  String expand(String line, Place place) throws ImportException {
    String text = line;
    Matcher use = USE.matcher(text);
    int replacements = 0;
    while (use.find()) {
      String value = value(use, place);
      boolean lines = value != null && value.contains("\n");
      if (value == null || (lines && use.end() < text.length())) {
        continue;
      }
      text = text.substring(0, use.start()) + value + text.substring(use.end());
      if (lines || value.startsWith("~")) {
        break;
      }
      if (++replacements > MAX_REPLACEMENTS || text.length() > MAX_CHARS) {
        throw new ImportException(place, "a variable refers to itself, or expands too far");
      }
      use = USE.matcher(text).region(use.start(), text.length());
    }
    return text;
  }

  private @Nullable String value(Matcher use, Place place) {
    String name = use.group(1) == null ? use.group(3) : use.group(1);
    String range = use.group(2) == null ? "" : use.group(2).strip();
    if (values.containsKey(name)) {
      return range.isEmpty() ? values.get(name) : null;
    }
    if (name.equals("_RANDOM")) {
      findings.add(Kind.DIFFERENT, place, "$_RANDOM", "it is always its lowest value");
      return range.isEmpty() ? "0" : range.split(" ", 2)[0];
    }
    if (name.equals("_PWD")) {
      String folder = node.installedFolderOf(Path.of(place.file())).toString();
      findings.add(Kind.DIFFERENT, place, "$_PWD", "it is taken to be " + folder);
      return folder;
    }
    return null;
  }
}
