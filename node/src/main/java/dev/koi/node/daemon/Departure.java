package dev.koi.node.daemon;

import dev.koi.core.reason.NodeReason;
import dev.koi.core.time.Moment;
import dev.koi.node.admin.RequestRouter;
import dev.koi.node.base.Self;
import dev.koi.node.controller.Controller;
import dev.koi.node.events.Diary;
import dev.koi.node.pair.PairLeadership;
import dev.koi.node.move.PrepareRequests;
import dev.koi.node.runner.GroupSupervisor;
import dev.koi.node.state.Memory;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A stop in good order: demote, stop, pass the release and the leadership on, then go. */
final class Departure {

  /** A stop that takes longer than the scripts' own time-outs allow is not coming to an end. */
  private static final Duration MARGIN = Duration.ofSeconds(5);

  private final Self self;
  private final Diary diary;
  private final Memory memory;
  private final Controller controller;
  private final PairLeadership pair;
  private final GroupSupervisor runner;
  private final PrepareRequests preparation;

  /** Why the daemon stops; null until it does. */
  private @Nullable String reason;

  private @Nullable Moment by;
  private boolean left;
  private boolean ended;

  Departure(
      Self self, Diary diary, Memory memory, Controller controller, PairLeadership pair,
      GroupSupervisor runner, PrepareRequests preparation) {
    this.preparation = preparation;
    this.self = self;
    this.diary = diary;
    this.memory = memory;
    this.controller = controller;
    this.pair = pair;
    this.runner = runner;
  }

  /** Whether the others were told: from now on it only waits for its disk. */
  boolean hasLeft() {
    return left;
  }

  boolean hasBegun() {
    return reason != null;
  }

  boolean hasEnded() {
    return ended;
  }

  void begin(String why, Moment now) {
    if (reason == null) {
      reason = why;
      diary.note(new NodeReason.Stops(why));
      preparation.beginShutdown(now);
      stopServicesIfPrepared(now);
    }
  }

  void stopServicesIfPrepared(Moment now) {
    if (reason != null && by == null && preparation.finishShutdown(now)) {
      by = now.plus(runner.longestStop(MARGIN)).plus(self.electorWait());
      runner.stop(reason);
    }
  }

  private boolean mayLeave(Moment now) {
    return pair.isActive(now) ? pair.mayStop(now) : controller.mayLeave(now);
  }

  void step(RequestRouter counter, Moment now) {
    if (by == null) {
      return;
    }
    boolean late = !now.isBefore(by);
    if (!left && (late ? pair.mayStopUnfinished(now) : runner.isDone() && mayLeave(now))) {
      left = true;
      counter.leave();
      controller.leave(now);
      memory.markClean(runner.isStoppedCleanly());
      memory.flush(now);
    }
    boolean hangs = memory.waiting(now).compareTo(MARGIN) > 0;
    if (left && (memory.isSettled() || memory.failure() != null || hangs)) {
      ended = true;
      diary.info(late ? "ended, though not all has stopped" : "ended");
    }
  }
}
