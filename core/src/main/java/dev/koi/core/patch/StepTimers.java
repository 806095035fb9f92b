package dev.koi.core.patch;

import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** How long this leader has seen one step, and the node's state in it. */
final class StepTimers {

  private final Moment began;
  private Moment beforeCommand;
  private @Nullable Moment wellSince;
  private @Nullable Moment firstFailure;
  private @Nullable Moment asked;

  StepTimers(Moment began) {
    this.began = began;
    this.beforeCommand = began;
  }

  boolean hasLasted(Duration time, Moment now) {
    return now.since(began).compareTo(time) >= 0;
  }

  void commandHasNotBegun(Moment now) {
    beforeCommand = now;
  }

  /** The time in which the step waited for the cluster before the command does not count. */
  boolean commandHasLasted(Duration time, Moment now) {
    return now.since(beforeCommand).compareTo(time) >= 0;
  }

  /** Notes the present state, and returns whether it has been well without a break for so long. */
  boolean hasBeenWell(boolean well, Duration time, Moment now) {
    Moment since = wellSince == null ? now : wellSince;
    wellSince = well ? since : null;
    return well && now.since(since).compareTo(time) >= 0;
  }

  /** Notes a failure, and returns whether the first one of this step is so long ago. */
  boolean keepsFailing(Duration time, Moment now) {
    firstFailure = firstFailure == null ? now : firstFailure;
    return now.since(firstFailure).compareTo(time) >= 0;
  }

  /** Since when the services' answers count. They are asked again after this time. */
  Moment asked(Duration kept, Moment now) {
    if (asked == null || now.since(asked).compareTo(kept) > 0) {
      asked = now;
    }
    return asked;
  }
}
