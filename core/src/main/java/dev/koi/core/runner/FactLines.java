package dev.koi.core.runner;

import dev.koi.core.message.ServiceDigest;
import dev.koi.core.replication.ReplicaFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the {@link ReplicaFacts} from the output of a {@code status}. */
public final class FactLines {
  /** The keyword of the line that may be as long as all output. */
  public static final String COMPARE = "KOI_COMPARE";

  static final String RESTART_PENDING = "KOI_RESTART_PENDING";

  private static final String RESTART_ORDER = "KOI_RESTART_ORDER";
  private static final String BACKUP = "KOI_BACKUP";
  private static final String FIRST_BACKUP = "KOI_FIRST_BACKUP";
  private static final String ARCHIVER = "KOI_ARCHIVER";
  private static final String SET_ASIDE = "KOI_SET_ASIDE";
  private static final String SOLE_COPY = "KOI_SOLE_COPY";

  private static final String USABLE = "KOI_USABLE";
  private static final List<String> KEYWORDS =
      List.of(
          COMPARE,
          RESTART_PENDING,
          RESTART_ORDER,
          BACKUP,
          FIRST_BACKUP,
          ARCHIVER,
          SET_ASIDE,
          SOLE_COPY,
          USABLE);

  /** The facts travel in each report of the group. */
  private static final int MAX_SET_ASIDE = 10;

  private static final int MAX_SETTINGS = 100;
  private static final int MAX_DIGITS = 12;

  private FactLines() {}

  static boolean isFact(String line) {
    return line.startsWith("KOI_")
        && KEYWORDS.stream().anyMatch(word -> ScriptLines.text(word, line) != null);
  }

  static ReplicaFacts read(List<String> lines) {
    if (lines.stream().noneMatch(FactLines::isFact)) {
      return ReplicaFacts.NONE;
    }
    String compared = last(COMPARE, lines);
    String archiver = last(ARCHIVER, lines);
    List<String> sole = all(SOLE_COPY, lines).stream().limit(MAX_SET_ASIDE).toList();
    return new ReplicaFacts(
        last(RESTART_PENDING, lines),
        "master-first".equals(last(RESTART_ORDER, lines)),
        compared == null ? null : settings(compared),
        number(last(BACKUP, lines)),
        archiver == null ? null : Boolean.valueOf(!archiver.equals("ok")),
        Stream.concat(sole.stream(), all(SET_ASIDE, lines).stream())
            .distinct()
            .limit(MAX_SET_ASIDE)
            .toList(),
        sole,
        "none".equals(last(BACKUP, lines)),
        "automatic".equals(last(FIRST_BACKUP, lines)),
        last(USABLE, lines));
  }

  private static SortedMap<String, Integer> settings(String words) {
    SortedMap<String, Integer> digests = new TreeMap<>();
    for (String word : words.split(" ", -1)) {
      int equals = word.indexOf('=');
      if (equals > 0 && digests.size() < MAX_SETTINGS) {
        digests.put(word.substring(0, equals), ServiceDigest.hash(word.substring(equals + 1)));
      }
    }
    return digests;
  }

  private static @Nullable Long number(@Nullable String text) {
    boolean valid =
        text != null
            && text.length() <= MAX_DIGITS
            && text.chars().allMatch(c -> c >= '0' && c <= '9');
    return valid ? Long.valueOf(text) : null;
  }

  static @Nullable String last(String keyword, List<String> lines) {
    List<String> texts = all(keyword, lines);
    return texts.isEmpty() ? null : texts.getLast();
  }

  static List<String> all(String keyword, List<String> lines) {
    List<String> texts = new ArrayList<>();
    for (String line : lines) {
      String text = ScriptLines.text(keyword, line);
      if (text != null && !text.isEmpty()) {
        texts.add(text);
      }
    }
    return texts;
  }
}
