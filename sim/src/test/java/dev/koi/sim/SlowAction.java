package dev.koi.sim;

import dev.koi.core.message.Action;
import dev.koi.node.port.Scripts;
import java.time.Duration;
import java.util.function.Predicate;

/** A launcher that takes its time to begin one kind of script, as if that took so long. */
final class SlowAction extends ForwardingScripts {

  private final Timeline timeline;
  private final Predicate<String> isSlow;
  private final Duration takes;

  SlowAction(Scripts real, Timeline timeline, Action action, Duration takes) {
    this(real, timeline, label -> label.endsWith(action.word()), takes);
  }

  /** Any programs, by their labels. */
  SlowAction(Scripts real, Timeline timeline, Predicate<String> isSlow, Duration takes) {
    super(real);
    this.timeline = timeline;
    this.isSlow = isSlow;
    this.takes = takes;
  }

  @Override
  public void launch(Launch launch) {
    timeline.after(isSlow.test(launch.label()) ? takes.toNanos() : 0, () -> super.launch(launch));
  }
}
