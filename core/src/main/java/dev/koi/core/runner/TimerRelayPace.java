package dev.koi.core.runner;

import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits how often an elector relays the same {@link TimerStamps}. While a group has no master,
 * each of its runners announces them with each check, and each announcement would go to all.
 */
public final class TimerRelayPace {

  private static final Duration PAUSE_PER_RUNNER = Duration.ofMillis(20);

  private record Announcement(GroupName group, String runs) {}

  private final Map<Announcement, Moment> pausedUntil = new LinkedHashMap<>();

  /** Returns whether to relay it now. A new time is never delayed. */
  public boolean admits(GroupName group, String runs, int runners, Moment now) {
    pausedUntil.values().removeIf(until -> !now.isBefore(until));
    Moment next = now.plus(PAUSE_PER_RUNNER.multipliedBy(runners));
    return pausedUntil.putIfAbsent(new Announcement(group, runs), next) == null;
  }
}
