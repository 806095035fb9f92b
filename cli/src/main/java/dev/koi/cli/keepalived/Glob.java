package dev.koi.cli.keepalived;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the files of an {@code include} in the order of glob(3). */
final class Glob {

  private static final Pattern ALTERNATIVES = Pattern.compile("\\{([^{}]*)}");
  private static final Pattern WILDCARD = Pattern.compile("[*?\\[]");
  private static final int MAX_PATTERNS = 1000;

  private Glob() {}

  static boolean hasWildcard(String pattern) {
    return WILDCARD.matcher(pattern).find();
  }

  /**
   * The paths that exist and match.
   *
   * @throws IllegalArgumentException if the pattern is malformed
   */
  static List<Path> find(Path folder, String pattern) throws IOException {
    List<String> patterns = new ArrayList<>();
    expandBraces(pattern, patterns);
    List<Path> found = new ArrayList<>();
    for (String each : patterns) {
      List<Path> paths = List.of(each.startsWith("/") ? Path.of("/") : folder);
      for (String name : each.split("/", -1)) {
        List<Path> next = new ArrayList<>();
        for (Path path : paths) {
          next.addAll(hasWildcard(name) ? entries(path, name) : List.of(path.resolve(name)));
        }
        paths = next;
      }
      paths.stream().filter(Files::exists).sorted().forEach(found::add);
    }
    return found;
  }

  private static void expandBraces(String pattern, List<String> patterns) {
    if (patterns.size() > MAX_PATTERNS || pattern.length() > MAX_PATTERNS) {
      throw new IllegalArgumentException("too many alternatives");
    }
    Matcher braces = ALTERNATIVES.matcher(pattern);
    if (!braces.find()) {
      patterns.add(pattern);
      return;
    }
    for (String choice : braces.group(1).split(",", -1)) {
      expandBraces(
          pattern.substring(0, braces.start()) + choice + pattern.substring(braces.end()),
          patterns);
    }
  }

  private static List<Path> entries(Path folder, String pattern) throws IOException {
    List<Path> entries = new ArrayList<>();
    if (Files.isDirectory(folder)) {
      try (DirectoryStream<Path> stream = Files.newDirectoryStream(folder, pattern)) {
        stream.forEach(entries::add);
      }
    }
    entries.removeIf(e -> e.getFileName().toString().startsWith(".") && !pattern.startsWith("."));
    return entries;
  }
}
