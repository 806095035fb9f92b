package dev.koi.node.status;

import dev.koi.core.event.Attendance;
import dev.koi.core.event.Course;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.Message.Report;
import dev.koi.core.name.GroupName;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.tenure.GiveUp;
import dev.koi.core.time.Moment;
import dev.koi.core.time.SweepTimer;
import dev.koi.node.base.Self;
import dev.koi.node.controller.ClusterState;
import dev.koi.node.controller.HeartbeatExchange;
import dev.koi.node.events.Diary;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Notes what no single decision says: who is heard no more or again, how long a promotion took. */
public final class Onlooker {

  private final Self self;
  private final Diary diary;
  private final Function<GroupName, @Nullable GiveUp> givingUp;
  private final ClusterState state;
  private final HeartbeatExchange heartbeats;
  private final Map<GroupName, Course> courses = new HashMap<>();
  private List<GroupReport> followed = List.of();

  /** The reason for a demotion may become known without a change of the report. */
  private boolean demoting;

  private final SweepTimer rollCalls = new SweepTimer();
  private Attendance attendance = Attendance.FULL;

  public Onlooker(
      Self self,
      Diary diary,
      Function<GroupName, @Nullable GiveUp> givingUp,
      ClusterState state,
      HeartbeatExchange heartbeats) {
    this.self = self;
    this.diary = diary;
    this.givingUp = givingUp;
    this.state = state;
    this.heartbeats = heartbeats;
  }

  /**
   * Looks around, after an event in which this node said this of itself.
   *
   * @param paused see {@link Course.Hold}
   */
  @SuppressWarnings("ReferenceEquality") // the list is replaced when a group changes
  public void step(Report own, Duration paused, Moment now) {
    if (own.groups() != followed || demoting) {
      follow(own.groups(), paused, now);
    }
    if (heartbeats.wasSentAt(now) && rollCalls.tryStart(state.heard().peers().size(), now)) {
      callTheRoll(now);
    }
  }

  /** A successor's masters were promoted long ago: that is no news. */
  public void resume(Report own, Moment now) {
    for (GroupReport group : own.groups()) {
      Course course = Course.step(group.group(), null, new Course.Hold(group.held(), null), now).next();
      if (course != null) {
        courses.put(group.group(), course);
      }
    }
  }

  private void follow(List<GroupReport> groups, Duration paused, Moment now) {
    followed = groups;
    demoting = false;
    for (GroupReport group : groups) {
      demoting |= group.held() != null && group.held().phase() == Held.Phase.DEMOTING;
      GroupName name = group.group();
      Course.Hold hold = new Course.Hold(group.held(), givingUp.apply(name), paused);
      Course.Step step = Course.step(name, courses.get(name), hold, now);
      if (step.next() == null) {
        courses.remove(name);
      } else {
        courses.put(name, step.next());
      }
      step.reasons().forEach(diary::note);
    }
  }

  private void callTheRoll(Moment now) {
    boolean leads = state.leads();
    if (!leads && !state.hearsLeader(now)) {
      return; // whoever leads next tells what happens meanwhile
    }
    // Others think of it as told when the leader has had the time to: it may be lost with the same rack. Told
    // twice is shown once.
    Duration patience = leads ? self.patience() : self.patience().multipliedBy(2);
    Attendance.Call call = attendance.call(state.heard(), patience, now);
    attendance = call.next();
    for (NodeReason reason : call.reasons()) {
      boolean told = reason instanceof NodeReason.Silent s && state.isGone(s.node());
      if (leads && !told) {
        diary.note(reason);
      }
    }
  }
}
