package dev.koi.node.drill;

import dev.koi.core.drill.Drill;
import dev.koi.core.drill.DrillProgress;
import dev.koi.core.drill.DrillResult;
import dev.koi.core.drill.DrillStep;
import dev.koi.core.drill.ProbeCall;
import dev.koi.core.drill.ProbeCall.Step;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.rollout.Target;
import dev.koi.core.service.DrillFault;
import dev.koi.core.time.Moment;
import dev.koi.node.probe.GroupProbes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** This node's part in one stage of a drill: some calls in turn, and the watch of an observer. */
final class DrillPart {

  private static final Duration ASK_AGAIN = Duration.ofSeconds(5);

  final Target target;

  private final GroupProbes probes;
  private final NodeName self;
  private final Drill drill;
  private final GroupName group;
  private final Deque<Step> steps = new ArrayDeque<>();
  private final Moment began;

  /** Null unless this node observes the present failover. */
  private @Nullable DrillObserver observer;

  /** What has failed if no probe succeeds in this stage; null unless one is awaited. */
  private @Nullable DrillStep awaited;

  /** The dumps and transactions for which a scheduled drill waits; null if there are none. */
  private DrillResult.@Nullable Failure work;

  private Moment due;
  private @Nullable Long ticket;
  private DrillResult.@Nullable Measure measure;
  private DrillResult.@Nullable Failure failure;
  private boolean idle;
  private boolean refused;
  private boolean forgotten;

  /** Takes over the observer of the stage before, or stops that. */
  DrillPart(
      Target target, GroupProbes probes, NodeName self, @Nullable DrillPart before, Moment now) {
    this.target = target;
    this.probes = probes;
    this.self = self;
    this.drill = Objects.requireNonNull(target.drill());
    this.group = Objects.requireNonNull(Objects.requireNonNull(target.operation()).group());
    this.began = now;
    this.due = now;
    switch (drill.stage()) {
      case SETUP -> addIf(drill.home(), Step.SETUP);
      case INSPECT -> {
        addIf(leg().to(), Step.INSPECT);
        if (!isRecheck()) {
          addIf(leg().from(), Step.ALLOW);
          observeIf(leg().observer(), DrillStep.PROBE, now);
        }
        addIf(leg().from(), Step.REACH);
      }
      case FAILOVER, VERIFY -> inherit(before);
      case CONFIRM -> observeIf(leg().from(), DrillStep.USE, now);
      case RESTORE -> addIf(drill.restorer(), Step.VERIFY);
      case BACK -> addIf(drill.leg() == null ? null : leg().from(), Step.ALLOW_RETURN);
      case NEXT -> {
        if (drill.schedule() != null) {
          addIf(drill.masterBeforeNextLeg(), Step.ALLOW);
          addIf(drill.willPromote(self) ? self : null, Step.INSPECT);
        }
      }
      case RECOVER -> {}
    }
    if (before != null) {
      before.abandon();
    }
  }

  private Drill.Leg leg() {
    return Objects.requireNonNull(drill.leg());
  }

  private boolean isRecheck() {
    return drill.leg() != null && leg().isRecheck();
  }

  private void addIf(@Nullable NodeName node, Step step) {
    if (self.equals(node)) {
      steps.add(step);
    }
  }

  private void observeIf(NodeName node, DrillStep step, Moment now) {
    if (self.equals(node)) {
      observer = new DrillObserver(probes, group, seriesName(), now);
      awaited = step;
    }
  }

  private String seriesName() {
    boolean confirms = drill.stage() == Drill.Stage.CONFIRM;
    return target.token() + "-" + leg().number() + (confirms ? "-confirm" : "");
  }

  private void inherit(@Nullable DrillPart before) {
    if (!self.equals(leg().observer())) {
      return;
    }
    DrillObserver earlier = before == null ? null : before.observer;
    if (before == null
        || earlier == null
        || earlier.isStopped()
        || !earlier.name.equals(seriesName())) {
      forgotten = true;
      return;
    }
    before.observer = null;
    observer = earlier;
    if (drill.stage() == Drill.Stage.VERIFY) {
      awaited = DrillStep.USE;
    } else {
      earlier.startMeasuring(leg().fault() == DrillFault.MOVE ? null : leg().from());
    }
  }

  void step(Moment now) {
    DrillObserver watch = observer;
    if (watch != null) {
      judge(watch, now);
      watch.step(now);
    }
    if (ticket == null
        && failure == null
        && !steps.isEmpty()
        && !now.isBefore(due)
        && probes.knowsServices(group)) {
      launch(steps.getFirst(), now);
    }
  }

  private void judge(DrillObserver watch, Moment now) {
    DrillStep step = awaited;
    if (step == null) {
      return;
    }
    boolean usable = watch.series.hasSucceededSince(began);
    boolean late = now.since(began).compareTo(watch.patience()) > 0;
    String unpooled =
        drill.stage() == Drill.Stage.VERIFY ? watch.poolers.failureSince(began).orElse(null) : null;
    boolean awaitsPoolers = step == DrillStep.PROBE && !late && !watch.poolers.haveAnswered();
    if (usable && unpooled == null && !awaitsPoolers) {
      awaited = null;
      if (step == DrillStep.USE) {
        watch.stop();
      }
      if (drill.stage() == Drill.Stage.VERIFY) {
        measure = watch.poolers.addTo(watch.series.measure());
        addIf(measure.writes() > 0 ? self : null, Step.COUNT);
      }
    } else if (late) {
      fail(step, "from " + self + ", " + (usable ? unpooled : watch.series.lastFailure()));
    }
  }

  private void launch(Step step, Moment now) {
    boolean reaches = step == Step.REACH;
    boolean counts = step == Step.COUNT;
    List<ProbeCall.Service> services = probes.services(group);
    String address =
        reaches
            ? probes.addressOf(leg().toId(), now)
            : counts
                ? probes.address(group, now)
                : Objects.requireNonNullElse(ProbeCall.addressOf(services), "");
    if (address == null
        && services.stream().allMatch(s -> s.options().replication() == null)
        && reaches) {
      steps.removeFirst(); // only replicas must reach each other
    } else if (address == null) {
      fail(drillStep(step), self + " knows no address of " + leg().to());
    } else {
      ProbeCall call =
          new ProbeCall(
              group,
              services,
              step,
              address,
              counts ? seriesName() : series(step),
              counts ? Objects.requireNonNull(measure).writes() : 0,
              reaches ? leg().to().text() : step.asksConsent() ? fault().word() : "");
      ticket = probes.run(call, this::probed);
    }
  }

  /** Without a series, an inspection does not wait for what the setup has written. */
  private String series(Step step) {
    boolean asksForWork = step == Step.INSPECT && drill.stage() == Drill.Stage.NEXT;
    return isRecheck() || asksForWork ? "" : Long.toString(target.token());
  }

  private DrillFault fault() {
    return drill.stage() == Drill.Stage.NEXT ? DrillFault.MOVE : leg().fault();
  }

  private static DrillStep drillStep(Step step) {
    return switch (step) {
      case SETUP, ALLOW, ALLOW_RETURN -> DrillStep.SETUP;
      case INSPECT -> DrillStep.INSPECT;
      case REACH -> DrillStep.REACH;
      case USE, POOLER -> DrillStep.USE;
      case COUNT -> DrillStep.COUNT;
      case CHECK, VERIFY -> DrillStep.RESTORE;
      case SUCCESSOR, ROUTINE, ROUTINE_REACH, MASTER, CANCEL, RESUME ->
          throw new IllegalArgumentException("no step of a drill: " + step);
    };
  }

  private void probed(ProbeCall.Result result, Moment now) {
    ticket = null;
    if (drill.stage() == Drill.Stage.NEXT) {
      noteWork(result.awaited(), now); // A refusal counts in the next stage, which knows the fault.
      return;
    }
    Step step = steps.removeFirst();
    String why = result.failure();
    if (why == null && step == Step.COUNT) {
      why = loss(result.found(), Objects.requireNonNull(measure).writes());
    }
    if (why != null) {
      refused = step.asksConsent();
      fail(drillStep(step), (step == Step.REACH ? "from " + self + ", " : "") + why);
    } else if (step == Step.VERIFY) {
      long millis = now.since(began).toMillis();
      measure = new DrillResult.Measure(millis, result.probed(), 0, result.newestCommit());
    }
  }

  /** It goes on asking, since the leader may wait in this stage for other reasons. */
  private void noteWork(List<String> named, Moment now) {
    String text = String.join(", ", named) + (drill.willPromote(self) ? " on " + self : "");
    work = named.isEmpty() ? null : new DrillResult.Failure(DrillStep.SETUP, text);
    idle = work == null;
    due = now.plus(ASK_AGAIN);
  }

  private static @Nullable String loss(@Nullable Long found, long written) {
    if (found == null) {
      return "the probe has printed KOI_WRITTEN, but no KOI_FOUND";
    }
    return found >= written
        ? null
        : "%d of %d acknowledged test writes are lost".formatted(written - found, written);
  }

  private void fail(DrillStep step, String why) {
    failure = failure == null ? new DrillResult.Failure(step, why) : failure;
    abandon();
  }

  /** Ends what runs. */
  void abandon() {
    if (ticket != null) {
      probes.cancel(ticket);
    }
    if (observer != null) {
      observer.stop();
    }
    forgotten |= failure == null && (awaited != null || !steps.isEmpty() || observer != null);
    ticket = null;
    awaited = null;
    steps.clear();
  }

  boolean isObserving() {
    return observer != null && !observer.isStopped();
  }

  @Nullable Moment nextWake() {
    return observer == null ? null : observer.nextWake();
  }

  DrillProgress progress(boolean armed) {
    DrillProgress.State state;
    if (failure != null) {
      state = refused ? DrillProgress.State.REFUSED : DrillProgress.State.FAILED;
    } else if (forgotten) {
      state = DrillProgress.State.FORGOTTEN;
    } else {
      boolean working = awaited != null || (!steps.isEmpty() && !idle);
      state = working ? DrillProgress.State.WORKING : DrillProgress.State.DONE;
    }
    return new DrillProgress(
        state, armed || idle || isObserving(), measure, failure == null ? work : failure);
  }
}
