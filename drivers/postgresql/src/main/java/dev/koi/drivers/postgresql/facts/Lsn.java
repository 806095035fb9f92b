package dev.koi.drivers.postgresql.facts;

import dev.koi.drivers.kit.contract.Failure;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts between a byte offset in the WAL and PostgreSQL's notation, such as 1/A0000028. */
public final class Lsn {
  private static final Pattern FORM = Pattern.compile("([0-9A-Fa-f]{1,8})/([0-9A-Fa-f]{1,8})");

  private Lsn() {}

  public static long parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw Failure.unparsable("a WAL position", text);
    }
    return (Long.parseLong(parts.group(1), 16) << 32) + Long.parseLong(parts.group(2), 16);
  }

  public static String format(long lsn) {
    return (Long.toHexString(lsn >>> 32) + "/" + Long.toHexString(lsn & 0xFFFFFFFFL))
        .toUpperCase(Locale.ROOT);
  }
}
