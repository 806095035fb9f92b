package dev.koi.wire.api;

import dev.koi.core.delay.DelayHistory;
import io.avaje.jsonb.Json;
import java.util.List;

/**
 * The longest delays that one node has seen in the last 30 days.
 *
 * @param spanMillis how far back its record reaches
 * @param longest one of each kind, and of the kind lease one for each group and {@code lease_soft}
 */
@Json
public record DelaysView(long spanMillis, List<Longest> longest) {

  public DelaysView {
    longest = Checks.list(longest, "delays.longest");
  }

  public static DelaysView of(DelayHistory history, long nowMillis) {
    return new DelaysView(
        history.span(nowMillis).toMillis(),
        history.longest().stream()
            .map(delay ->
                new Longest(
                    delay.kind().word(),
                    delay.about(),
                    delay.took().toNanos() / 1000,
                    delay.limit().toNanos() / 1000,
                    Math.max(0, nowMillis - delay.wallMillis())))
            .toList());
  }

  /**
   * The longest of its kind.
   *
   * @param kind pause, guards, flush, round-trip, silence, renewal or lease
   * @param about the other node or the group; empty if it is about this node alone
   * @param micros how long it took; of a lease, its age when it was renewed or lost
   * @param limitMicros of a lease, the age at which it is lost; otherwise 0
   * @param ageMillis how long ago it was
   */
  @Json
  public record Longest(String kind, String about, long micros, long limitMicros, long ageMillis) {

    public Longest {
      Checks.present(kind, "delays.kind");
      Checks.present(about, "delays.about");
    }
  }
}
