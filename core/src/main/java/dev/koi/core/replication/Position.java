package dev.koi.core.replication;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How much data a replica holds: the numbers that its {@code position} script printed. They are
 * compared left to right, and a missing number counts as 0. So {@code 7} and {@code 7 0} compare as
 * equal.
 */
public record Position(List<Long> numbers) implements Comparable<Position> {

  /** Positions travel in reports and log entries, so their size is limited. */
  public static final int MAX_NUMBERS = 8;

  /** No data. */
  public static final Position ZERO = of(0);

  public Position {
    numbers = List.copyOf(numbers);
    if (numbers.isEmpty() || numbers.size() > MAX_NUMBERS) {
      throw new IllegalArgumentException(
          "a position has 1 to " + MAX_NUMBERS + " numbers, not " + numbers.size());
    }
    if (numbers.stream().anyMatch(number -> number < 0)) {
      throw new IllegalArgumentException("the numbers of a position are between 0 and 2^63 - 1");
    }
  }

  public static Position of(long... numbers) {
    return new Position(Arrays.stream(numbers).boxed().toList());
  }

  /**
   * Reads one line of a script's output.
   *
   * @throws IllegalArgumentException with the cause, if the line is no position
   */
  public static Position parse(String line) {
    if (line.isBlank()) {
      throw new IllegalArgumentException("expected non-negative integers, but the line is empty");
    }
    List<Long> numbers = new ArrayList<>();
    for (String word : line.strip().split("[ \\t]+", -1)) {
      if (!word.chars().allMatch(c -> c >= '0' && c <= '9')) {
        throw new IllegalArgumentException(
            "\"" + word + "\" is not a non-negative decimal integer");
      }
      try {
        numbers.add(Long.parseLong(word));
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException(word + " is larger than 2^63 - 1", e);
      }
    }
    return new Position(numbers);
  }

  public boolean isZero() {
    return !isAfter(ZERO);
  }

  public boolean isAfter(Position other) {
    return compareTo(other) > 0;
  }

  /** Whether this position is at or after the other. */
  public boolean reaches(Position other) {
    return compareTo(other) >= 0;
  }

  public Position max(Position other) {
    return reaches(other) ? this : other;
  }

  public Position min(Position other) {
    return isAfter(other) ? other : this;
  }

  /**
   * How far this is behind the master, in the unit of the last number; 0 if it is not behind. Null
   * if an earlier number differs, because the last ones then cannot be subtracted.
   */
  public @Nullable Long lagBehind(Position master) {
    if (reaches(master)) {
      return 0L;
    }
    int last = Math.max(numbers.size(), master.numbers.size()) - 1;
    for (int i = 0; i < last; i++) {
      if (number(i) != master.number(i)) {
        return null;
      }
    }
    return master.number(last) - number(last);
  }

  @Override
  public int compareTo(Position other) {
    int order = 0;
    for (int i = 0; order == 0 && i < Math.max(numbers.size(), other.numbers.size()); i++) {
      order = Long.compare(number(i), other.number(i));
    }
    return order;
  }

  private long number(int index) {
    return index < numbers.size() ? numbers.get(index) : 0;
  }

  @Override
  public String toString() {
    return numbers.stream().map(String::valueOf).collect(Collectors.joining(" "));
  }
}
