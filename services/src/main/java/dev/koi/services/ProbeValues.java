package dev.koi.services;

import dev.koi.core.service.DrillFault;
import dev.koi.core.service.DrillWindow;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of the keys for probes and drills. Each method throws IllegalArgumentException
 * with the cause.
 */
final class ProbeValues {

  private static final Pattern PROBE =
      Pattern.compile("(?i)(tcp|http)\\s+([0-9]{1,9})(?:\\s+(\\S+))?");

  private static final Pattern WINDOW =
      Pattern.compile("(?i)(first\\s+)?([a-z][a-z,\\s-]*\\s)?([0-9:]+)\\s*[-–]\\s*([0-9:]+)");

  /** A built-in probe; {@code path} is null if it only connects. */
  record Port(int number, @Nullable String path) {}

  private ProbeValues() {}

  static Port probe(String text) {
    Matcher parts = PROBE.matcher(text.strip());
    boolean http = parts.matches() && parts.group(1).equalsIgnoreCase("http");
    if (!parts.matches() || (!http && parts.group(3) != null)) {
      throw ServiceValues.expected("\"tcp PORT\" or \"http PORT [PATH]\", in double quotes", text);
    }
    int port = Integer.parseInt(parts.group(2));
    if (port < 1 || port > 65_535) {
      throw ServiceValues.expected("a port from 1 to 65535", parts.group(2));
    }
    String path = Objects.requireNonNullElse(parts.group(3), "/");
    if (!path.matches("/[!-~]{0,1000}")) {
      throw ServiceValues.expected("a path that begins with /, in ASCII", path);
    }
    return new Port(port, http ? path : null);
  }

  static String address(String text) {
    if (text.contains("/") || !NetworkValues.ADDRESS.matcher(text).matches()) {
      throw ServiceValues.expected("an IP address without a prefix length", text);
    }
    return NetworkValues.plainAddress(text);
  }

  static String folder(String text) {
    if (!text.startsWith("/")) {
      throw ServiceValues.expected("an absolute path", text);
    }
    return text;
  }

  static DrillFault scheduledFault(String text) {
    if (text.equals(DrillFault.FENCE.word())) {
      throw new IllegalArgumentException(
          "fence is never scheduled; run `koi drill --fault fence` yourself");
    }
    return Stream.of(DrillFault.values())
        .filter(fault -> fault.word().equals(text))
        .findFirst()
        .orElseThrow(() -> ServiceValues.expected("one of move, daemon, silence", text));
  }

  static DrillWindow window(String text) {
    Matcher parts = WINDOW.matcher(text.strip());
    if (!parts.matches()) {
      throw ServiceValues.expected(
          "days and times in double quotes, such as \"Sun 03:00-05:00\"", text);
    }
    String days = parts.group(2) == null ? "daily" : parts.group(2).strip();
    if (parts.group(1) != null && days.equalsIgnoreCase("daily")) {
      throw ServiceValues.expected("a day after 'first', such as \"first Sun 03:00-05:00\"", text);
    }
    Duration opens = ServiceValues.timeOfDay(parts.group(3));
    Duration closes =
        parts.group(4).equals("24:00")
            ? Duration.ofDays(1)
            : ServiceValues.timeOfDay(parts.group(4));
    if (opens.equals(closes)) {
      throw new IllegalArgumentException("it would close when it opens, at " + parts.group(3));
    }
    Duration length = closes.minus(opens);
    return new DrillWindow(
        days(days),
        parts.group(1) != null,
        opens,
        length.isNegative() ? length.plusDays(1) : length);
  }

  private static List<DayOfWeek> days(String text) {
    if (text.equalsIgnoreCase("daily")) {
      return List.of(DayOfWeek.values());
    }
    SortedSet<DayOfWeek> days = new TreeSet<>();
    for (String range : text.split(",", -1)) {
      String[] ends = range.split("-", 2);
      DayOfWeek day = day(ends[0]);
      DayOfWeek last = day(ends[ends.length - 1]);
      days.add(last);
      for (; day != last; day = day.plus(1)) {
        days.add(day);
      }
    }
    return List.copyOf(days);
  }

  private static DayOfWeek day(String text) {
    String name = text.strip().toUpperCase(Locale.ROOT);
    return Stream.of(DayOfWeek.values())
        .filter(day -> name.length() >= 3 && day.name().startsWith(name))
        .findFirst()
        .orElseThrow(() ->
            ServiceValues.expected("daily, or days such as Sat,Sun or Mon-Fri", text.strip()));
  }
}
