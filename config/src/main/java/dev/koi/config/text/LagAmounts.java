package dev.koi.config.text;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A lag as people write it: a number in the unit of a position, with an optional kB, MB, GB or TB.
 */
public final class LagAmounts {
  private static final List<String> UNITS = List.of("", "kB", "MB", "GB", "TB");
  private static final Pattern AMOUNT = Pattern.compile("(?i)([0-9]{1,18}) ?(?:([kmgt])i?b)?");
  private static final int BITS_OF_STEP = 10;

  private LagAmounts() {}

  /**
   * Reads one. The units are powers of 1,024, as in PostgreSQL.
   *
   * @throws IllegalArgumentException with the cause
   */
  public static long parse(String text) {
    Matcher parts = AMOUNT.matcher(text);
    if (parts.matches()) {
      long number = Long.parseLong(parts.group(1));
      String unit = parts.group(2);
      int shift =
          unit == null ? 0 : BITS_OF_STEP * (1 + "kmgt".indexOf(unit.toLowerCase(Locale.ROOT)));
      if (number <= Long.MAX_VALUE >> shift) {
        return number << shift;
      }
    }
    throw new IllegalArgumentException(
        "expected an amount of data such as 16MB, with kB, MB, GB, TB or no unit, found '"
            + text
            + "'");
  }

  /** With the largest unit that divides it. */
  public static String format(long amount) {
    long number = amount;
    int unit = 0;
    while (number != 0 && number % (1 << BITS_OF_STEP) == 0 && unit < UNITS.size() - 1) {
      number >>= BITS_OF_STEP;
      unit++;
    }
    return number + UNITS.get(unit);
  }
}
