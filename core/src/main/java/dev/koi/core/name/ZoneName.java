package dev.koi.core.name;

import java.util.Locale;

/**
 * The label of nodes that can fail together, such as those of one room or data centre. It is kept
 * in lower case, so that two spellings never count as two zones.
 */
public record ZoneName(String text) implements Comparable<ZoneName> {

  /** What a label consists of, for messages. */
  public static final String SYNTAX = "1 to 64 letters, digits, dots, dashes or underscores";

  public ZoneName {
    if (!isLegal(text)) {
      throw new IllegalArgumentException("not a zone name: " + text);
    }
    text = text.toLowerCase(Locale.ROOT);
  }

  public static boolean isLegal(String text) {
    return Letters.areLegal(text, "._-");
  }

  @Override
  public int compareTo(ZoneName other) {
    return text.compareTo(other.text);
  }

  @Override
  public String toString() {
    return text;
  }
}
