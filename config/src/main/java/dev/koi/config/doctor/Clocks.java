package dev.koi.config.doctor;

import dev.koi.wire.api.DoctorReport.ClockError;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Compares the clocks of nodes. The asker's clock is only the common reference, and cancels out.
 */
final class Clocks {

  private static final long MILLION = 1_000_000;

  private record Estimate(long value, long margin) {

    Estimate relativeTo(Estimate median) {
      return equals(median)
          ? new Estimate(0, 0)
          : new Estimate(value - median.value, margin + median.margin);
    }
  }

  private Clocks() {}

  /** Each node has at least one sample, the oldest first. */
  static SortedMap<String, ClockError> compare(Map<String, List<Sample>> samples) {
    SortedMap<String, Estimate> offsets = new TreeMap<>();
    SortedMap<String, Estimate> rates = new TreeMap<>();
    samples.forEach((node, own) -> {
      Sample best = own.stream().min(Comparator.comparingLong(Sample::margin)).orElseThrow();
      offsets.put(node, new Estimate(best.facts().wallMicros() - best.middle(), best.margin()));
      for (Sample early : own) {
        for (Sample late : own) {
          long span = late.middle() - early.middle();
          if (span > 0) {
            long gained = late.facts().rawMicros() - early.facts().rawMicros() - span;
            Estimate rate =
                new Estimate(
                    gained * MILLION / span, (early.margin() + late.margin()) * MILLION / span);
            rates.merge(node, rate, (a, b) -> a.margin() <= b.margin() ? a : b);
          }
        }
      }
    });
    SortedMap<String, ClockError> errors = new TreeMap<>();
    offsets.forEach((node, own) -> {
      Estimate offset = own.relativeTo(median(offsets));
      Estimate ownRate = rates.get(node);
      Estimate rate = ownRate == null ? null : ownRate.relativeTo(median(rates));
      errors.put(
          node,
          rate == null
              ? new ClockError(offset.value(), offset.margin(), null, 0)
              : new ClockError(offset.value(), offset.margin(), rate.value(), rate.margin()));
    });
    return errors;
  }

  private static Estimate median(Map<String, Estimate> all) {
    return all.values().stream()
        .sorted(Comparator.comparingLong(Estimate::value))
        .toList()
        .get((all.size() - 1) / 2);
  }
}
