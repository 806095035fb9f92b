package dev.koi.node.base;

import dev.koi.config.Durations;
import dev.koi.core.lease.Timing;

/** Writes a lease's parameters for logs and status, under the names of their configuration keys. */
public final class TimingText {

  private TimingText() {}

  /** Contrasts the time until a failover, or all parameters if that time is the same. */
  public static String difference(Timing held, Timing configured) {
    return held.electorWait().equals(configured.electorWait())
        ? of(held) + ", and the settings say " + of(configured)
        : "a failover after %s, and the settings say %s"
            .formatted(
                Durations.text(held.electorWait()), Durations.text(configured.electorWait()));
  }

  public static String of(Timing timing) {
    return "class %s, renew %s, soft %s, hard %s, guard %s, end %s"
        .formatted(
            timing.kind().word(),
            Durations.text(timing.renew()),
            Durations.text(timing.soft()),
            Durations.text(timing.hard()),
            Durations.text(timing.budget()),
            Durations.text(timing.end()));
  }
}
