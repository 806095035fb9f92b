package dev.koi.drivers.kit.contract;

import java.util.List;
import java.util.regex.Pattern;

/** Takes apart the lines that scripts and programs exchange. */
public final class Text {
  private static final Pattern SPACE = Pattern.compile("\\s+");

  private Text() {}

  public static List<String> words(String text) {
    return text.isBlank() ? List.of() : List.of(SPACE.split(text.strip(), -1));
  }

  /** The words of an answer that must have exactly so many. */
  public static List<String> fields(String what, String text, int count) {
    List<String> words = words(text);
    if (words.size() != count) {
      throw Failure.unparsable(what, text);
    }
    return words;
  }

  /** Only a line feed ends a line, so a carriage return stays in it. */
  public static List<String> lines(String text) {
    List<String> lines = List.of(text.split("\n", -1));
    return lines.getLast().isEmpty() ? lines.subList(0, lines.size() - 1) : lines;
  }

  /** Ends each line with a line feed. */
  public static String ofLines(List<String> lines) {
    return lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
  }

  /** The text up to the first separator, or all of it. */
  public static String before(String text, String separator) {
    int at = text.indexOf(separator);
    return at < 0 ? text : text.substring(0, at);
  }

  /** The text after the first separator, or nothing. */
  public static String after(String text, String separator) {
    int at = text.indexOf(separator);
    return at < 0 ? "" : text.substring(at + separator.length());
  }

  /** The text after the last separator, or all of it. */
  public static String afterLast(String text, String separator) {
    int at = text.lastIndexOf(separator);
    return at < 0 ? text : text.substring(at + separator.length());
  }

  public static boolean containsAny(String text, String... parts) {
    for (String part : parts) {
      if (text.contains(part)) {
        return true;
      }
    }
    return false;
  }

  /** Whether it is a decimal number without a sign that fits a long. */
  public static boolean isNumber(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < '0' || text.charAt(i) > '9') {
        return false;
      }
    }
    return !text.isEmpty() && text.length() <= 18;
  }

  public static long number(String what, String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException _) {
      throw Failure.unparsable(what, text);
    }
  }

  /** One word of a shell command. */
  public static String shellWord(Object text) {
    return "'" + text.toString().replace("'", "'\\''") + "'";
  }
}
