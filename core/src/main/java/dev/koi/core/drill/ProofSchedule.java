package dev.koi.core.drill;

import dev.koi.core.message.Evidence;
import dev.koi.core.message.Evidence.Outcome;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** When a check is repeated, and what its results prove. Times are the node's uptime. */
public final class ProofSchedule {

  /** Fewer can be a short disturbance. */
  private static final int FAILURES_IN_A_ROW = 3;

  private static final Duration QUICK_RETRY = Duration.ofSeconds(2);
  private static final Duration SLOW_RETRY = Duration.ofSeconds(10);

  /** A pass outlasts one missed run, and the time-outs of the next one's attempts. */
  private static final Duration ALLOWANCE = Duration.ofSeconds(30);

  private final Epoch epoch;
  private Duration due;
  private Outcome outcome = Outcome.PENDING;
  private @Nullable Duration passed;
  private Duration expires = Duration.ZERO;
  private String detail = "";
  private int attempts;
  private int failures;

  /** With {@link Epoch#NONE}, its results hold for any master. */
  public ProofSchedule(Epoch epoch, Duration due) {
    this.epoch = epoch;
    this.due = due;
  }

  public Epoch epoch() {
    return epoch;
  }

  public boolean isDue(Duration now) {
    return now.compareTo(due) >= 0;
  }

  public void passed(Duration period, Duration now) {
    settle(Outcome.PASSED, "", now.plus(period));
    passed = now;
    expires = now.plus(period.multipliedBy(2)).plus(ALLOWANCE);
  }

  public void unprovable(String why, Duration period, Duration now) {
    settle(Outcome.UNPROVABLE, why, now.plus(period));
  }

  private void settle(Outcome next, String why, Duration nextDue) {
    outcome = next;
    detail = why;
    due = nextDue;
    attempts = 0;
    failures = 0;
  }

  /** The check has no result yet, so an earlier pass goes on ageing. */
  public void waits(String why, Duration now) {
    detail = why;
    due = now.plus(++attempts < FAILURES_IN_A_ROW ? QUICK_RETRY : SLOW_RETRY);
  }

  public void failed(String why, Duration now) {
    waits(why, now);
    if (++failures >= FAILURES_IN_A_ROW) {
      outcome = Outcome.FAILED;
    }
  }

  /** Enters the result of a script. */
  public void note(ProbeCall.Result result, Duration period, Duration now) {
    if (result.failure() != null) {
      failed(result.failure(), now);
    } else if (!result.awaited().isEmpty()) {
      waits(result.awaited().getFirst(), now);
    } else if (result.unprobed() != null) {
      unprovable(result.unprobed(), period, now);
    } else {
      passed(period, now);
    }
  }

  public Evidence evidence(Evidence.Kind kind, @Nullable GroupName group, String subject) {
    return new Evidence(kind, group, subject, epoch, outcome, passed, expires, detail, List.of());
  }
}
