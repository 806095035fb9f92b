package dev.koi.drivers.postgresql.facts;

import dev.koi.drivers.kit.contract.Failure;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * The names of WAL files: the timeline, the upper half of the offset, and the segment's number in
 * the lower half.
 */
public record Segments(long size) {
  public static final Segments DEFAULT = new Segments(16 << 20);

  private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{24}");
  private static final Pattern HISTORY = Pattern.compile("[0-9A-F]{8}\\.history");

  /** A size with which a backup that ends at this position ends in this segment. */
  public static Segments fitting(long end, String segment) {
    for (long megabytes : new long[] {16, 32, 64, 128, 256, 512, 1024, 8, 4, 2, 1}) {
      Segments segments = new Segments(megabytes << 20);
      if (segments.floor(end - 1) == segments.start(segment)) {
        return segments;
      }
    }
    return DEFAULT;
  }

  public static boolean isSegment(String name) {
    return SEGMENT.matcher(name).matches();
  }

  public static boolean isHistory(String name) {
    return HISTORY.matcher(name).matches();
  }

  public static String historyName(long timeline) {
    return hex(timeline) + ".history";
  }

  public static long timelineOf(String name) {
    return Long.parseLong(name, 0, 8, 16);
  }

  public static String hex(long number) {
    return HexFormat.of().withUpperCase().toHexDigits((int) number);
  }

  public String name(long timeline, long lsn) {
    return hex(timeline) + hex(lsn >>> 32) + hex((lsn & 0xFFFFFFFFL) / size);
  }

  public long start(String name) {
    if (!isSegment(name)) {
      throw Failure.unparsable("the name of a WAL segment", name);
    }
    return (Long.parseLong(name, 8, 16, 16) << 32) + Long.parseLong(name, 16, 24, 16) * size;
  }

  public long end(String name) {
    return start(name) + size;
  }

  /** The start of the segment with this position. */
  public long floor(long lsn) {
    return lsn - lsn % size;
  }
}
