package dev.koi.core.drill;

import dev.koi.core.name.Epoch;
import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** When one node probes a group's master outside a drill, and what it concludes. */
public final class ProbeWatch {

  private static final int FAILURES_IN_A_ROW = 3;
  private static final Duration RETRY = Duration.ofSeconds(2);
  private static final Duration FIRST_PROBE = Duration.ofSeconds(1);
  private static final Duration LONGEST_START = Duration.ofSeconds(15);

  private Epoch epoch = Epoch.NONE;
  private Moment due;
  private Moment countsFrom;
  private int failures;
  private @Nullable String failure;

  /** Changes of the master since a probe last succeeded; null if none ever has. */
  private @Nullable Integer mastersSinceSuccess;

  public ProbeWatch(Moment now) {
    due = now;
    countsFrom = Moment.ofMillis(0).min(now);
  }

  /** Returns whether the group has another master than before. */
  public boolean follow(Epoch current, Duration interval, Moment now) {
    if (current.equals(epoch)) {
      due = due.min(now.plus(interval)); // the interval may have been shortened
      return false;
    }
    epoch = current;
    failures = 0;
    failure = null;
    mastersSinceSuccess = mastersSinceSuccess == null ? null : mastersSinceSuccess + 1;
    due = now.plus(interval);
    return true;
  }

  /** Nothing is probed for now, so what was seen before no longer counts. */
  public void pause(Moment until) {
    failures = 0;
    failure = null;
    due = until;
  }

  /** Probes at once, for the proof. A service that has just begun may fail meanwhile. */
  public void probeSoon(Duration interval, Moment now) {
    due = now.plus(FIRST_PROBE);
    countsFrom = now.plus(interval.compareTo(LONGEST_START) < 0 ? interval : LONGEST_START);
  }

  /** A probe could not run, which says nothing about the service. */
  public void skipped(Moment now) {
    pause(now.plus(RETRY));
  }

  public Moment due() {
    return due;
  }

  /** A probe has ended, with this failure or without one. */
  public void ended(@Nullable String why, Duration interval, Moment now) {
    if (why != null && now.isBefore(countsFrom)) {
      due = now.plus(FIRST_PROBE);
      return;
    }
    failures = why == null ? 0 : failures + 1;
    if (why == null) {
      failure = null;
      mastersSinceSuccess = 0;
    } else if (failures == FAILURES_IN_A_ROW) {
      failure = why; // it stays the same while it lasts, since each change is sent to the electors
    }
    due = now.plus(why == null || interval.compareTo(RETRY) < 0 ? interval : RETRY);
  }

  /** Why the master cannot be used; null if it can, or if that is not certain yet. */
  public @Nullable String failure() {
    return failure;
  }

  /** Whether this node's probe is known to work, so that its failure speaks against the master. */
  public boolean isTrusted() {
    return mastersSinceSuccess != null && mastersSinceSuccess <= 1;
  }
}
