package dev.koi.config.info;

import dev.koi.config.text.EditDistance;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells an include from a comment. A mistyped include is an error, or its groups would be lost. */
final class Directives {

  private static final Pattern INCLUDE =
      Pattern.compile("(?s)include(?!\\w).*|\\s++include\\s++(\".*|\\S*[./]\\w+\\s*+)");
  private static final Pattern WORD_AND_FILE =
      Pattern.compile("(?s)\\s*+([^#;].{5,7}?)\\s*+\"[^\"]*+\"\\s*+(;.*)?");

  private Directives() {}

  /** Whether the text behind the {@code #} of a line is an include, correct or not. */
  static boolean isMeantAsInclude(String text) {
    Matcher similar = WORD_AND_FILE.matcher(text);
    return INCLUDE.matcher(text).matches()
        || (similar.matches()
            && EditDistance.between(similar.group(1).toLowerCase(Locale.ROOT), "include") <= 1);
  }
}
