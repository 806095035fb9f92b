package dev.koi.cli.keepalived;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits one line of keepalived.conf: comments, braces, words, and the words of a command. */
final class Lexer {

  private static final Pattern WORD =
      Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"|([^\\s\"]+)", Pattern.DOTALL);
  private static final Pattern ESCAPE =
      Pattern.compile("\\\\(?:x(\\p{XDigit}{1,2})|([0-7]{1,3})|c(.)|(.))", Pattern.DOTALL);
  private static final String ESCAPE_LETTERS = "abEfnrtv";
  private static final String ESCAPED = "\007\b\033\f\n\r\t\013";

  private Lexer() {}

  /**
   * The line without its comment and outer blanks. A final backslash stays, also after a comment.
   */
  static String withoutComment(String line, Place place) throws ImportException {
    StringBuilder text = new StringBuilder();
    boolean quoted = false;
    for (int i = 0; i < line.length(); i++) {
      char c = line.charAt(i);
      if (c == '\\' && i + 1 < line.length()) {
        char next = line.charAt(++i);
        text.append(!quoted && isCommentMark(next) ? "" : "\\").append(next);
      } else if (!quoted && isCommentMark(c)) {
        String code = text.toString().strip();
        return line.endsWith("\\") ? code + "\\" : code;
      } else {
        quoted ^= c == '"';
        text.append(c);
      }
    }
    if (quoted) {
      throw new ImportException(place, "a double quote is not closed");
    }
    return text.toString().strip();
  }

  private static boolean isCommentMark(char c) {
    return c == '#' || c == '!';
  }

  /** Where the first statement or brace of this text ends. Braces in double quotes are text. */
  static int endOfFirst(String text) {
    boolean quoted = false;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '\\' && quoted) {
        i++;
      } else if (c == '"') {
        quoted = !quoted;
      } else if (!quoted && (c == '{' || c == '}')) {
        return Math.max(1, i);
      }
    }
    return text.length();
  }

  /** The words of an ordinary statement, in which only double quotes count. */
  static List<String> words(String text) {
    return WORD.matcher(text)
        .results()
        .map(word -> word.group(1) == null ? word.group(2) : word.group(1))
        .toList();
  }

  /** The words of a command, with both kinds of quotes and with escapes. Nothing is expanded. */
  static List<String> commandWords(String text, Place place) throws ImportException {
    List<String> words = new ArrayList<>();
    StringBuilder word = new StringBuilder();
    Matcher escape = ESCAPE.matcher(text);
    boolean inWord = false;
    char quote = 0;
    int at = 0;
    while (at < text.length()) {
      char c = text.charAt(at++);
      boolean separates = quote == 0 && Character.isWhitespace(c);
      if (separates) {
        if (inWord) {
          words.add(word.toString());
        }
        word.setLength(0);
      } else if (c == '\\') {
        if (!escape.region(at - 1, text.length()).lookingAt()) {
          throw new ImportException(place, "the command ends with a backslash");
        }
        word.append(unescaped(escape, place));
        at = escape.end();
      } else if (c == quote) {
        quote = 0;
      } else if (quote == 0 && (c == '"' || c == '\'')) {
        quote = c;
      } else {
        word.append(c);
      }
      inWord = !separates;
    }
    if (quote != 0) {
      throw new ImportException(
          place, "the command has a quote (" + quote + ") that is not closed");
    }
    if (inWord) {
      words.add(word.toString());
    }
    return words;
  }

  private static String unescaped(Matcher escape, Place place) throws ImportException {
    String plain = escape.group(4);
    if (plain != null) {
      int letter = ESCAPE_LETTERS.indexOf(plain);
      return letter < 0 ? plain : ESCAPED.substring(letter, letter + 1);
    }
    int code;
    if (escape.group(1) != null) {
      code = Integer.parseInt(escape.group(1), 16);
    } else if (escape.group(2) != null) {
      code = Integer.parseInt(escape.group(2), 8);
    } else {
      code = escape.group(3).charAt(0) & 0x1f;
    }
    if (code == 0 || code > 0x7f) {
      throw new ImportException(
          place, "the command has an escape for NUL or a byte beyond ASCII; write the character");
    }
    return Character.toString(code);
  }
}
