package dev.koi.services;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Splits the {@code command} of service.conf into words. Quotes and backslashes group as in a
 * shell; nothing is expanded.
 */
public final class CommandWords {

  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_./:@+=,%-]+");
  private static final Pattern SHELL_OPERATOR =
      Pattern.compile("&|&&|\\||\\|\\||;|[12]?>>?(&[12])?|<");

  private CommandWords() {}

  /**
   * The words of a command.
   *
   * @throws IllegalArgumentException with the cause, if the text is no command
   */
  public static List<String> split(String text) {
    List<String> words = new ArrayList<>();
    int at = 0;
    while (at < text.length()) {
      if (Character.isWhitespace(text.charAt(at))) {
        at++;
        continue;
      }
      StringBuilder word = new StringBuilder();
      int end = readWord(text, at, word);
      if (SHELL_OPERATOR.matcher(text.substring(at, end)).matches()) {
        throw new IllegalArgumentException(
            "'" + word + "' needs a shell, and none is used; write \"/bin/sh -c '...'\"");
      }
      words.add(word.toString());
      at = end;
    }
    return words;
  }

  /** A text that {@link #split} turns into these words. */
  public static String join(List<String> words) {
    return words.stream()
        .map(word -> PLAIN.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" "));
  }

  private static int readWord(String text, int start, StringBuilder word) {
    char quote = 0;
    int at = start;
    while (at < text.length() && (quote != 0 || !Character.isWhitespace(text.charAt(at)))) {
      char c = text.charAt(at++);
      if (c == '\\' && quote != '\'' && at < text.length() && escapes(quote, text.charAt(at))) {
        word.append(text.charAt(at++));
      } else if (quote == 0 && (c == '\'' || c == '"')) {
        quote = c;
      } else if (quote != 0 && c == quote) {
        quote = 0;
      } else {
        word.append(c);
      }
    }
    if (quote != 0) {
      throw new IllegalArgumentException("the quote " + quote + " is not closed");
    }
    return at;
  }

  private static boolean escapes(char quote, char next) {
    return quote == 0 || next == '"' || next == '\\';
  }
}
