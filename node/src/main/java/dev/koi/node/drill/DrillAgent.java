package dev.koi.node.drill;

import dev.koi.config.Configuration;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.drill.Drill;
import dev.koi.core.drill.DrillProgress;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.rollout.Target;
import dev.koi.core.service.DrillFault;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Component;
import dev.koi.node.base.Post;
import dev.koi.node.events.DelayRecorder;
import dev.koi.node.events.Diary;
import dev.koi.node.probe.GroupProbes;
import dev.koi.node.status.ClusterView;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Does this node's part of a drill, and causes its faults. Nothing of that outlasts this process,
 * and all but a restore ends when no leader speaks of the drill any more.
 */
public final class DrillAgent implements Component {

  /** The leader asks every second. An observer must outlast the election and the fence. */
  private static final Duration ARMED_FOR = Duration.ofSeconds(10);

  private static final Duration OBSERVES_FOR = Duration.ofMinutes(5);

  private final ClusterView cluster;
  private final GroupProbes probes;
  private final Post post;
  private final DelayRecorder delays;
  private final Diary diary;

  private @Nullable DrillPart part;
  private @Nullable DrillPart recheck;
  private Moment asked = Moment.ofMillis(0);
  private boolean armed;
  private boolean rehearses;
  private @Nullable Moment silentUntil;

  public DrillAgent(
      ClusterView cluster, GroupProbes probes, Post post, DelayRecorder delays, Diary diary) {
    this.cluster = cluster;
    this.probes = probes;
    this.post = post;
    this.delays = delays;
    this.diary = diary;
  }

  /** The leader works towards this target, which need not be a drill. */
  public void follow(Target target, Moment now) {
    asked = now;
    Drill drill = target.mode() == Target.Mode.ROLL_OUT ? target.drill() : null;
    if (part != null && drill == null) {
      part.abandon();
      part = null;
    } else if (drill != null && (part == null || !part.target.equals(target))) {
      part = new DrillPart(target, probes, name(), part, now);
    }
    Drill.Leg leg = drill == null || drill.stage() != Drill.Stage.FAILOVER ? null : drill.leg();
    boolean arms =
        drill != null
            && leg != null
            && leg.fault() != DrillFault.MOVE
            && silentUntil == null
            && state(target).isHeldBy(drill.epoch(), cluster.self().incarnation());
    if (arms && !armed) {
      DrillFault fault = Objects.requireNonNull(leg).fault();
      String order = fault.order(group(target), state(target).epoch());
      diary.note(new NodeReason.Ordered(order, "a drill", "it rehearses " + fault.words()));
    }
    armed = arms;
    // The master may fall silent a little after the last word of the drill.
    boolean expected = drill != null && drill.expectsFault();
    if (expected || rehearses) {
      delays.rehearsesUntil(now.plus(expected ? OBSERVES_FOR : ARMED_FOR));
    }
    rehearses = expected;
  }

  /** Repeats the harmless steps of a drill that has failed. */
  public void recheck(Target target, Moment now) {
    if (recheck == null || !recheck.target.equals(target)) {
      recheck = new DrillPart(target, probes, name(), recheck, now);
    }
  }

  private NodeName name() {
    return cluster.self().settings().name();
  }

  private GroupState state(Target target) {
    return cluster.agreed().group(group(target));
  }

  private static GroupName group(Target target) {
    return Objects.requireNonNull(Objects.requireNonNull(target.operation()).group());
  }

  /** Null if this node has not taken that target up. */
  public @Nullable DrillProgress progress(Target target) {
    return parts()
        .filter(each -> each.target.equals(target))
        .map(each -> each.progress(armed))
        .findFirst()
        .orElse(null);
  }

  private Stream<DrillPart> parts() {
    return Stream.concat(Stream.ofNullable(part), Stream.ofNullable(recheck));
  }

  /**
   * Causes the fault once the move is prepared and its recall is agreed. The runner must not see
   * that state first, since it would hand the group over in good order.
   */
  @Override
  public void beforeRunner(Moment now) {
    if (silentUntil != null && !now.isBefore(silentUntil)) {
      silentUntil = null;
      post.mute(false);
      diary.info("The silence of the drill is over");
    }
    armed = armed && now.since(asked).compareTo(ARMED_FOR) < 0;
    if (!armed || part == null) {
      return;
    }
    Drill drill = Objects.requireNonNull(part.target.drill());
    Drill.Leg leg = Objects.requireNonNull(drill.leg());
    GroupState state = state(part.target);
    Holder holder = state.holder();
    if (holder != null
        && state.isHeldBy(drill.epoch(), cluster.self().incarnation())
        && state.recall() != null
        && leg.toId().equals(state.target())) {
      armed = false;
      silentUntil = now.plus(silence(leg.fault(), holder.timing()));
      post.mute(true);
      if (leg.fault() == DrillFault.DAEMON) {
        probes.crash();
      }
    }
  }

  /** The node of a pair may have the second turn to fence. */
  private Duration silence(DrillFault fault, Timing lease) {
    Duration time = Drill.silence(lease);
    Configuration.Fence fence = cluster.self().configuration().fence();
    return fault == DrillFault.FENCE && fence != null
        ? time.plus(fence.timeout()).plus(fence.delay().multipliedBy(2))
        : time;
  }

  @Override
  public void step(Moment now) {
    if (part != null) {
      if (part.isObserving() && now.since(asked).compareTo(OBSERVES_FOR) > 0) {
        part.abandon();
      }
      part.step(now);
    }
    if (recheck != null) {
      recheck.step(now);
    }
  }

  @Override
  public Moment nextWake(Moment now, Moment atLatest) {
    Moment next = part == null ? null : part.nextWake();
    return next == null ? atLatest : atLatest.min(next);
  }

  @Override
  public boolean blocksHandover() {
    return silentUntil != null || (part != null && part.progress(armed).isBusy());
  }

  @Override
  public void close() {
    parts().forEach(DrillPart::abandon);
  }
}
