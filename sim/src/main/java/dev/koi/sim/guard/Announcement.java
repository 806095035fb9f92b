package dev.koi.sim.guard;

import dev.koi.core.time.Moment;
import dev.koi.node.port.Guards;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sealed words that a guard sends every 20 ms for W, then every second. */
final class Announcement {

  private static final Duration AT_FIRST = Duration.ofMillis(20);
  private static final Duration LATER = Duration.ofSeconds(1);

  private @Nullable String sending;
  private Moment since = Moment.ofNanos(0);
  private Moment next = Moment.ofNanos(0);

  /**
   * Says it, if it is time.
   *
   * @param what by another name it begins anew
   * @return how long until the next time
   */
  Duration say(Machine machine, String what, List<Guards.Datagram> words, Duration wait) {
    Moment now = Moment.ofNanos(machine.now().boot());
    if (!what.equals(sending)) {
      sending = what;
      since = now;
      next = now;
    }
    if (!now.isBefore(next)) {
      words.forEach(machine::send);
      next = now.plus(now.since(since).compareTo(wait) < 0 ? AT_FIRST : LATER);
    }
    return next.since(now);
  }
}
