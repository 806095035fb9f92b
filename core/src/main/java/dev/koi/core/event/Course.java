package dev.koi.core.event;

import dev.koi.core.message.Held;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.reason.HolderReason;
import dev.koi.core.tenure.GiveUp;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far a runner is with the epoch that it holds, so that each step is told once and with its time.
 *
 * @param since when the promotion, the suspension or the demotion began
 */
public record Course(Epoch epoch, Held.Phase phase, Moment since, boolean suspended) {

  private Course(Epoch epoch, Held.Phase phase, Moment since) {
    this(epoch, phase, since, false);
  }

  /** Where it is now, null if it holds nothing, and what to tell of the way there. */
  public record Step(@Nullable Course next, List<HolderReason> reasons) {

    private static Step quiet(@Nullable Course next) {
      return new Step(next, List.of());
    }
  }

  /**
   * What it holds now.
   *
   * @param held null if nothing
   * @param why it gives that up, null if it does not
   * @param paused the pause of the daemon that has just ended; zero if there was none
   */
  public record Hold(@Nullable Held held, @Nullable GiveUp why, Duration paused) {

    public Hold(@Nullable Held held, @Nullable GiveUp why) {
      this(held, why, Duration.ZERO);
    }
  }

  /**
   * From one report to the next.
   *
   * @param before null if it held nothing
   */
  public static Step step(GroupName group, @Nullable Course before, Hold hold, Moment now) {
    Held held = hold.held();
    if (held == null) {
      return before != null && before.isEnding()
          ? new Step(null, List.of(before.demoted(group, now)))
          : Step.quiet(null);
    }
    Course from =
        before == null || !before.epoch.equals(held.epoch())
            ? new Course(held.epoch(), Held.Phase.GRANTED, now)
            : before;
    Step step = from.phase == held.phase() ? Step.quiet(from) : from.to(group, held.phase(), hold.why(), now);
    if (held.phase() != Held.Phase.PROMOTED || held.isSuspended() == from.suspended) {
      return step;
    }
    // A machine that stood still notices its suspension only afterwards, and has not served meanwhile.
    Moment since = held.isSuspended() ? now.minus(hold.paused()).max(from.since) : now;
    List<HolderReason> reasons = new ArrayList<>(step.reasons());
    reasons.add(
        held.isSuspended()
            ? new HolderReason.Suspended(group, from.epoch, now.since(since))
            : new HolderReason.Resumed(group, from.epoch, now.since(from.since)));
    return new Step(new Course(from.epoch, held.phase(), since, held.isSuspended()), reasons);
  }

  private Step to(GroupName group, Held.Phase next, @Nullable GiveUp why, Moment now) {
    boolean nothingPromoted = phase == Held.Phase.GRANTED;
    return switch (next) {
      case GRANTED -> Step.quiet(this); // one service of several demoted by itself: it goes on
      case PROMOTING ->
          nothingPromoted
              ? new Step(new Course(epoch, next, now), List.of(new HolderReason.Promotes(group, epoch)))
              : Step.quiet(this);
      case PROMOTED -> {
        Duration after = now.since(since);
        yield new Step(
            new Course(epoch, next, now), List.of(new HolderReason.IsMaster(group, epoch, after)));
      }
      case DEMOTING ->
          nothingPromoted || why == null || isEnding()
              ? Step.quiet(this)
              : new Step(new Course(epoch, next, now), List.of(new HolderReason.Demotes(group, epoch, why)));
      case UNCONFIRMED -> Step.quiet(isEnding() ? this : new Course(epoch, Held.Phase.DEMOTING, now));
    };
  }

  private boolean isEnding() {
    return phase == Held.Phase.DEMOTING;
  }

  private HolderReason demoted(GroupName group, Moment now) {
    return new HolderReason.HasDemoted(group, epoch, now.since(since));
  }
}
