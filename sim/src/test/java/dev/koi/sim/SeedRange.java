package dev.koi.sim;

import java.util.stream.LongStream;

/**
 * The seeds of a test that repeats one scenario. The quick tier of {@code bin/test} sets {@code
 * koi.quick} and runs the first quarter of them; every other run takes all.
 */
public final class SeedRange {

  private SeedRange() {}

  /** From {@code first} up to, but not including, {@code end}. */
  public static long[] of(long first, long end) {
    long count = Boolean.getBoolean("koi.quick") ? Math.max(1, (end - first) / 4) : end - first;
    return LongStream.range(first, first + count).toArray();
  }
}
