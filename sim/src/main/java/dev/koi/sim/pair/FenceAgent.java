package dev.koi.sim.pair;

import dev.koi.sim.Chance;
import dev.koi.sim.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** One machine's means to switch its peer off. */
final class FenceAgent {

  enum Behaviour {
    PROMPT,
    /** It takes so long that the peer may start its own agent, and both end up off. */
    SLOW,
    /** It takes up to 20 s, which the default of {@code fence.delay} covers. */
    IPMI,
    /** The peer is running again before the result arrives. */
    LATE_RESULT,
    FAILING,
    HANGING,
  }

  /** Those that fit the short times of most rounds. */
  static final List<Behaviour> BRIEF =
      Stream.of(Behaviour.values()).filter(each -> each != Behaviour.IPMI).toList();

  static final Duration TIMEOUT = Duration.ofSeconds(4);

  Behaviour behaviour = Behaviour.PROMPT;

  private final Timeline timeline;
  private final Chance chance;
  private long busyUntil;

  FenceAgent(Timeline timeline, Chance chance) {
    this.timeline = timeline;
    this.chance = chance;
  }

  /** The power switch carries out its order even if the caller has died since. */
  void run(Machine target, Runnable succeeded, Runnable failed) {
    long off =
        switch (behaviour) {
          case SLOW -> chance.millis(900, 2_000);
          case IPMI -> chance.millis(15_000, 20_000);
          case PROMPT, LATE_RESULT, FAILING, HANGING -> chance.millis(10, 200);
        };
    busyUntil = Math.max(busyUntil, timeline.now() + off);
    switch (behaviour) {
      case PROMPT, SLOW, IPMI -> {
        timeline.after(off, target::crash);
        timeline.after(off + chance.millis(1, 100), succeeded);
      }
      case LATE_RESULT -> {
        timeline.after(off, target::crash);
        timeline.after(off + chance.millis(1, 300), target::start);
        timeline.after(off + chance.millis(2_000, 4_200), succeeded);
      }
      case FAILING -> timeline.after(off, failed);
      case HANGING -> {}
    }
  }

  boolean isBusy() {
    return timeline.now() <= busyUntil;
  }
}
