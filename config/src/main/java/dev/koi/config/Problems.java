package dev.koi.config;

import dev.koi.config.info.Mistake;
import dev.koi.config.info.Position;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Gathers what is wrong, so that a person sees all of it at once. */
final class Problems {

  /** Of each severity. The rest are only counted. */
  private static final int MAX_LISTED = 1000;

  /** The rank of each file in the output. */
  private final Map<String, Integer> files = new HashMap<>();

  private final Map<Severity, Integer> counts = new EnumMap<>(Severity.class);
  private final List<Problem> found = new ArrayList<>();

  /** Problems of files that were named earlier come first. */
  void file(String name) {
    files.putIfAbsent(name, files.size());
  }

  void error(Position at, String text) {
    add(Severity.ERROR, at, text, Suspicion.NONE);
  }

  void warning(Position at, String text) {
    warning(at, text, Suspicion.NONE);
  }

  void warning(Position at, String text, Suspicion suspicion) {
    add(Severity.WARNING, at, text, suspicion);
  }

  void syntax(Mistake mistake) {
    error(mistake.at(), mistake.text());
  }

  /** Whether another warning would be listed; if not, its text is not worth any work. */
  boolean listsWarnings() {
    return counts.getOrDefault(Severity.WARNING, 0) < MAX_LISTED;
  }

  boolean hasErrors() {
    return counts.containsKey(Severity.ERROR);
  }

  List<Problem> inOrder() {
    List<Problem> all = new ArrayList<>(found);
    all.sort(
        Comparator.comparingInt((Problem problem) -> files.getOrDefault(problem.file(), 0))
            .thenComparingInt(Problem::line)
            .thenComparingInt(Problem::column));
    counts.forEach(
        (severity, count) -> {
          if (count > MAX_LISTED) {
            Problem last = all.getLast();
            String text = (count - MAX_LISTED) + " more are not listed: the limit is " + MAX_LISTED;
            all.add(
                new Problem(severity, last.file(), last.line(), last.column(), text, Suspicion.POSSIBLE));
          }
        });
    return List.copyOf(all);
  }

  private void add(Severity severity, Position at, String text, Suspicion suspicion) {
    if (counts.merge(severity, 1, Integer::sum) <= MAX_LISTED) {
      file(at.file());
      found.add(new Problem(severity, at.file(), at.line(), at.column(), text, suspicion));
    }
  }
}
