package dev.koi.drivers.kit.policy;

import dev.koi.drivers.kit.contract.Output;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.LongSupplier;

/** Tells work that advances from work that stands still, and reports the former once a second. */
public final class StallWatch {
  private static final int REMEMBERED = 64;

  private final long limitMillis;
  private final LongSupplier millis;
  private final Output out;
  private final SequencedSet<String> seen = new LinkedHashSet<>();
  private long lastAdvance;
  private long nextReport = Long.MIN_VALUE;

  public StallWatch(Duration limit, LongSupplier millis, Output out) {
    this.limitMillis = limit.toMillis();
    this.millis = millis;
    this.out = out;
  }

  /** False once no new state has come for the limit. A retry loop only repeats earlier states. */
  public boolean advances(String state) {
    long now = millis.getAsLong();
    if (seen.add(state)) {
      if (seen.size() > REMEMBERED) {
        seen.removeFirst();
      }
      lastAdvance = now;
      if (now >= nextReport) {
        nextReport = now + 1000;
        out.progress(state);
      }
    }
    return now - lastAdvance < limitMillis;
  }
}
