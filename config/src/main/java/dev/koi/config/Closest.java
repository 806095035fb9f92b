package dev.koi.config;

import dev.koi.config.text.EditDistance;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds what a mistyped word was meant to be: Damerau's distance, in which a letter too many, too
 * few, another one or two swapped count one each (the variant that edits no part twice, which for
 * words of this length finds the same).
 */
public final class Closest {

  private Closest() {}

  /** The candidate with the fewest edits, if they are few for a word of this length. */
  public static Optional<String> to(String word, Stream<String> candidates) {
    String lower = word.toLowerCase(Locale.ROOT);
    int limit = Math.max(1, lower.length() / 3);
    String best = null;
    int fewest = limit + 1;
    for (String candidate : candidates.toList()) {
      if (Math.abs(candidate.length() - lower.length()) >= fewest) {
        continue;
      }
      int edits = EditDistance.between(lower, candidate.toLowerCase(Locale.ROOT));
      if (edits < fewest) {
        fewest = edits;
        best = candidate;
      }
    }
    return Optional.ofNullable(best);
  }

  /** Whether two names are numbered alike, as web1 and web2, and so probably both meant. */
  public static boolean differInDigitsOnly(String a, String b) {
    return a.replaceAll("[0-9]+", "0").equals(b.replaceAll("[0-9]+", "0"));
  }
}
