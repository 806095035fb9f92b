package dev.koi.config;

import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds durations in koi.conf and service.conf that are valid, but in a unit that nobody means. */
public final class DurationSlips {

  private static final Set<String> OF_LEASE =
      Set.of(
          "heartbeat_interval",
          "renew_interval",
          "lease_soft",
          "lease_hard",
          "guard_budget",
          "election_timeout");
  private static final Set<String> WAITS =
      Set.of("auto_recover_time", "failure_promotion_timeout", "status_interval");

  /** A failure goes unnoticed, or a failover waits, for as long as one of these. */
  private static final Set<String> DELAY_FAILOVER = Set.of("status_timeout", "demote_timeout");

  /** Starting a shell on a busy machine can take this long. */
  private static final Duration SHORTEST_SCRIPT = Duration.ofMillis(100);

  private DurationSlips() {}

  static void check(Values values, Problems problems) {
    for (Written value : values.all()) {
      Setting<?> setting = value.setting();
      boolean failback = setting.equals(GroupKeys.FAILBACK);
      if (failback || Set.of("time", "service").contains(setting.section())) {
        String slip = find(value.usedName(), value.value().replaceFirst("^after +", ""));
        if (slip != null && values.areSound(Set.of(setting))) {
          problems.warning(
              value.valueAt(),
              value.fullName() + ": " + slip,
              failback ? Suspicion.GROUP_SLIP : Suspicion.SLIP);
        }
      }
    }
  }

  /** Why this value of the key cannot be meant; null if it can, or is no duration. */
  public static @Nullable String find(String key, String text) {
    Duration time = Durations.parse(text).orElse(Duration.ZERO);
    if (time.isZero()) {
      return null;
    }
    String unit = text.replaceFirst("^[0-9]+", "");
    long number = Long.parseLong(text.substring(0, text.length() - unit.length()));
    boolean script = key.endsWith("_timeout") && !OF_LEASE.contains(key) && !WAITS.contains(key);
    boolean tooShort = script && time.compareTo(SHORTEST_SCRIPT) < 0;
    if (unit.isEmpty() && looksLikeSeconds(key, script, number)) {
      return "%s without a unit is %d milliseconds; did you mean %ds?"
              .formatted(text, number, number)
          + (tooShort ? "" : " If not, write " + number + "ms");
    }
    if (tooShort) {
      return "%s is too short for a script; did you mean %ds or %dm?"
          .formatted(text, number, number);
    }
    boolean lease = OF_LEASE.contains(key);
    String instead = " If not, write " + (lease ? time.toMillis() + "ms" : time.toSeconds() + "s");
    if (unit.equals("s") && lease && number >= 100) {
      return "%s is %d seconds; did you mean %dms?".formatted(text, number, number) + instead;
    }
    if (unit.equals("s") && key.equals("status_interval") && number > 600 && number % 60 != 0) {
      return "%s is %d minutes; did you mean %dms? If not, write %dms"
          .formatted(text, time.toMinutes(), number, time.toMillis());
    }
    if (unit.equals("m") && looksLikeMillis(key, script, number)) {
      return "%s is %d minutes; did you mean %dms?".formatted(text, number, number) + instead;
    }
    if (unit.equals("h") && (lease || (DELAY_FAILOVER.contains(key) && number > 1))) {
      return "%s would delay a failover that long; did you mean %ds?".formatted(text, number)
          + instead;
    }
    return null;
  }

  /** The original koi had milliseconds only, so 500 or 30000 are usual. 3600 is an hour. */
  private static boolean looksLikeSeconds(String key, boolean script, long number) {
    if (script || key.equals("failback") || key.equals("failcount_reset")) {
      return number < (DELAY_FAILOVER.contains(key) ? 500 : 1000)
          || (number % 600 == 0 && number % 1000 != 0);
    }
    return WAITS.contains(key) ? number < 100 : OF_LEASE.contains(key) && number < 20;
  }

  private static boolean looksLikeMillis(String key, boolean script, long number) {
    return (OF_LEASE.contains(key) && number >= 5)
        || (key.equals("status_interval") && number >= 100)
        || (script && number >= (DELAY_FAILOVER.contains(key) ? 100 : 500) && number % 60 != 0);
  }
}
