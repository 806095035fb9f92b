package dev.koi.core.time;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** Finds out whether something has happened a number of times within a period. */
public final class RecentTimes {

  private final int count;
  private final Duration period;
  private final Deque<Moment> latest = new ArrayDeque<>();

  public RecentTimes(int count, Duration period) {
    this.count = count;
    this.period = period;
  }

  /** It happens now. Returns whether that makes the number. */
  public boolean add(Moment now) {
    latest.addLast(now);
    if (latest.size() > count) {
      latest.removeFirst();
    }
    return latest.size() == count && now.since(latest.getFirst()).compareTo(period) <= 0;
  }

  public void clear() {
    latest.clear();
  }
}
