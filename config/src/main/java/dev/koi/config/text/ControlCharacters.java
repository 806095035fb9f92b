package dev.koi.config.text;

import java.util.regex.Pattern;

/** Characters that would control a terminal, or reorder the text around them. */
public final class ControlCharacters {

  /**
   * Colours and styles, with what grep and tput add to them: erase to the line's end, and ASCII.
   */
  private static final Pattern COLOUR = Pattern.compile("\033(\\[[0-9;:]*m|\\[0?K|\\(B)");

  private ControlCharacters() {}

  /** One line without colour codes. Any other control character but the tab becomes U+FFFD. */
  public static String replaced(String line) {
    if (line.chars().noneMatch(ControlCharacters::isControl)) {
      return line;
    }
    StringBuilder out = new StringBuilder(line.length());
    for (char c : COLOUR.matcher(line).replaceAll("").toCharArray()) {
      out.append(isControl(c) ? '\uFFFD' : c);
    }
    return out.toString();
  }

  /** With each control character but tab and newline written as JSON would escape it. */
  public static String escaped(String text) {
    StringBuilder out = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c != '\n' && isControl(c)) {
        out.append("\\u").append("%04x".formatted((int) c));
      } else {
        out.append(c);
      }
    }
    return out.toString();
  }

  private static boolean isControl(int c) {
    return (Character.isISOControl(c) && c != '\t') || isBidirectionalControl(c);
  }

  /**
   * Unicode's property Bidi_Control. Joiners are not among them: emoji and some scripts need those.
   */
  private static boolean isBidirectionalControl(int c) {
    return c == 0x061C
        || c == 0x200E
        || c == 0x200F
        || (c >= 0x202A && c <= 0x202E)
        || (c >= 0x2066 && c <= 0x2069);
  }
}
