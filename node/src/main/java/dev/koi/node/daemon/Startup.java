package dev.koi.node.daemon;

import dev.koi.core.reason.NodeReason;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Event;
import dev.koi.node.runner.GroupSupervisor;
import dev.koi.node.state.Memory;

/** Decides when a new daemon may act: once its state file says that it runs. */
final class Startup {

  private final Self self;
  private final Diary diary;
  private final Memory memory;
  private final GroupSupervisor runner;
  private boolean complete;
  private boolean failed;

  Startup(Self self, Diary diary, Memory memory, GroupSupervisor runner) {
    this.self = self;
    this.diary = diary;
    this.memory = memory;
    this.runner = runner;
  }

  boolean isComplete() {
    return complete;
  }

  /** Whether the first save has failed, so that the daemon ends without having acted. */
  boolean hasFailed() {
    return failed;
  }

  /** After a handover no save is needed: the predecessor has saved all that this daemon says. */
  void resume() {
    complete = true;
  }

  void saved(Moment now) {
    if (!complete) {
      complete = true;
      runner.begin(now);
      diary.note(new NodeReason.Begins(self.settings().name(), self.id()));
    }
  }

  void saveFailed(Event.SaveFailed failure, Moment now) {
    if (memory.failed(failure.ticket(), failure.why())) {
      diary.note(new NodeReason.StateUnsaved(failure.why()));
    }
    completeIfOverdue(now);
    failed = !complete;
  }

  /** What the earlier run held must be demoted before the electors' wait ends, disk or no disk. */
  void completeIfOverdue(Moment now) {
    if (!complete && self.isHeir() && !memory.isPrompt(now)) {
      saved(now);
    }
  }
}
