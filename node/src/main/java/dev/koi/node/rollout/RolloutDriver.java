package dev.koi.node.rollout;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.elector.Situation;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.rollout.DefinitionLog;
import dev.koi.core.rollout.DrillAdmission;
import dev.koi.core.rollout.DrillProcedure;
import dev.koi.core.rollout.DrillSteps;
import dev.koi.core.rollout.Holds;
import dev.koi.core.rollout.NodeProgress;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.PriorFault;
import dev.koi.core.rollout.Procedure;
import dev.koi.core.rollout.Rollout;
import dev.koi.core.rollout.RolloutAction;
import dev.koi.core.rollout.RolloutFailure;
import dev.koi.core.rollout.RolloutScheduler;
import dev.koi.core.rollout.RolloutStep;
import dev.koi.core.rollout.Target;
import dev.koi.core.rollout.UnitTakeover;
import dev.koi.core.time.Moment;
import dev.koi.node.controller.ClusterState;
import dev.koi.node.controller.Controller;
import dev.koi.node.events.Diary;
import dev.koi.wire.api.Bundle;
import dev.koi.wire.api.DefinitionView;
import dev.koi.wire.api.NodeRequest;
import dev.koi.wire.api.Request;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Carries out what the {@link RolloutScheduler} decides, for one term of the leader. */
final class RolloutDriver {

  private final ClusterState state;
  private final Controller controller;
  private final DefinitionStore store;
  private final NodeChannels.Sender sender;
  private final Diary diary;
  private final DrillArchive archive;
  private final Set<GroupName> steered = new TreeSet<>();

  private @Nullable Work work;

  /** Tells the nodes that an operation is over, if no other target does. */
  private @Nullable NodeChannels ending;

  /** Those of the user's latest operation, which stay on display when it has ended. */
  private List<RolloutStep> steps = List.of();

  private long stepsOf;

  private static final class Work {
    private final Target target;
    private final NodeChannels channels;
    private RolloutScheduler scheduler;

    Work(Target target, NodeChannels channels, @Nullable List<PriorFault> faults) {
      this.target = target;
      this.channels = channels;
      this.scheduler = new RolloutScheduler(target, faults);
    }
  }

  RolloutDriver(
      ClusterState state,
      Controller controller,
      DefinitionStore store,
      DrillArchive archive,
      NodeChannels.Sender sender,
      Diary diary) {
    this.archive = archive;
    this.state = state;
    this.controller = controller;
    this.store = store;
    this.sender = sender;
    this.diary = diary;
  }

  /** Returns whether there is work under way. */
  boolean step(Situation at) {
    DefinitionLog log = store.log();
    Target target = log.target();
    Map<GroupName, NodeName> converted =
        target == null ? Map.of() : Procedure.of(target).convertedNodes();
    controller.converted(converted);
    if (target == null) {
      boolean busy = endOperation(at);
      return releaseHolds(log, at) || busy;
    }
    ending = null;
    if (work == null || !work.target.equals(target)) {
      Bundle bundle = store.bundle(target.bundle(), target.pieces());
      Rollout rollout = log.rollout();
      work =
          new Work(
              target,
              new NodeChannels(NodeRequest.Kind.SYNC, target, bundle, sender),
              rollout == null ? null : rollout.faults());
    }
    Work current = work;
    current.channels.update(at.heard(), at.now());
    boolean finished = false;
    // SAFETY D12: a grant that is proposed must be seen before the next consent is decided.
    steered.addAll(converted.keySet());
    if (store.isFree(at.now()) && !isSteering()) {
      for (RolloutAction action :
          current.scheduler.decide(at, log.holds(), current.channels.progress())) {
        finished |= action instanceof RolloutAction.Finish;
        act(current, log, action, at);
      }
      if (target.mode() != Target.Mode.CATCH_UP && UnitTakeover.returnedBy(target) == null) {
        steps = current.scheduler.steps();
        stepsOf = Math.abs(target.token());
      }
    }
    return current.channels.send(at.now()) || !finished || log.isRollingOut();
  }

  /**
   * A node interrupts a script, such as a backup, when it hears of another target. Returns whether
   * a node has yet to answer.
   */
  private boolean endOperation(Situation at) {
    if (work != null && work.target.operation() != null) {
      ending = new NodeChannels(NodeRequest.Kind.SYNC, work.target.ended(), Bundle.EMPTY, sender);
    }
    work = null;
    NodeChannels channels = ending;
    if (channels != null) {
      channels.update(at.heard(), at.now());
      ending = channels.send(at.now()) ? channels : null;
    }
    return ending != null;
  }

  /** The scheduler must see its orders in the agreed state before it decides again. */
  private boolean isSteering() {
    steered.removeIf(group -> !state.pending().blocks(group));
    return !steered.isEmpty();
  }

  private void steer(Change.OfGroup change, Moment now) {
    controller.propose(change, now);
    steered.add(change.group());
  }

  private void act(Work current, DefinitionLog log, RolloutAction action, Situation at) {
    Moment now = at.now();
    switch (action) {
      case RolloutAction.Install install -> current.channels.start(install);
      case RolloutAction.Steer(Change.Steered change) -> steer(change, now);
      case RolloutAction.Outdate(Change.ReplicasChanged change) -> steer(change, now);
      case RolloutAction.Advance(Operation next) -> replace(log.with(next), () -> {});
      case RolloutAction.Hold(Holds holds) -> replace(log.with(holds), () -> {});
      case RolloutAction.ReturnUnits units -> replace(log.with(units), () -> {});
      case RolloutAction.Fail(RolloutFailure why) -> fail(log, why);
      case RolloutAction.Finish _ -> {
        if (log.isRollingOut() && log.procedure() instanceof DrillProcedure) {
          endDrill(log, at);
        } else if (log.isRollingOut()) {
          DefinitionLog next = log.finished();
          replace(next, () -> note(next));
        } else {
          current.scheduler =
              new RolloutScheduler(current.target); // the next node may move a group again
        }
      }
    }
  }

  /** Stops the roll-out of this id as soon as the store is free. Returns whether it still runs. */
  boolean cancel(long id, Request order, Agreed agreed, Moment now) {
    DefinitionLog log = store.log();
    Rollout rollout = log.rollout();
    if (rollout == null || rollout.id() != id || rollout.phase() != Rollout.Phase.RUNNING) {
      return false;
    }
    if (store.isFree(now)) {
      String by = order.by() == null ? "" : " by " + order.by();
      DefinitionLog next =
          log.failed("it was stopped" + by + log.procedure().resultOfStopping(agreed));
      if (next.equals(log)) {
        return true; // A conversion is withdrawing its grant already.
      }
      replace(
          next,
          () -> {
            diary.note(new NodeReason.Ordered("cancel", order.by(), order.reason()));
            note(next);
          });
    }
    return true;
  }

  /** Its results are stored first, since the next roll-out replaces them in the log. */
  private void endDrill(DefinitionLog log, Situation at) {
    Rollout rollout = Objects.requireNonNull(log.rollout());
    String whereabouts = DrillSteps.whereabouts(at, Objects.requireNonNull(rollout.operation()));
    if (!archive.writeNext(rollout, whereabouts, at.wallMillis())) {
      DefinitionLog next = log.drilled(whereabouts);
      replace(next, () -> note(next));
    }
  }

  private void fail(DefinitionLog log, RolloutFailure why) {
    DefinitionLog next = log.failed(why);
    replace(next, () -> note(next));
  }

  private void replace(DefinitionLog next, Runnable done) {
    store.replace(next, done, why -> diary.warn("The roll-out cannot store its state: " + why));
  }

  private void note(DefinitionLog log) {
    Rollout rollout = Objects.requireNonNull(log.rollout());
    if (rollout.phase() == Rollout.Phase.RUNNING) {
      return; // The outcome of a conversion is still open.
    }
    diary.note(
        new NodeReason.RolledOut(
            DefinitionViews.outcome(log)
                + DefinitionView.Step.exceptSkipped(DefinitionViews.steps(steps(rollout))),
            rollout.failure() != null));
  }

  /** Without a target nothing else would end the manual mode that a failed roll-out has begun. */
  private boolean releaseHolds(DefinitionLog log, Situation at) {
    if (log.holds().isEmpty() || !store.isFree(at.now()) || isSteering()) {
      return !log.holds().isEmpty();
    }
    for (Holds.Manual hold : log.holds().groups()) {
      if (at.agreed().group(hold.group()).manual()) {
        steer(new Change.Steered(hold.group(), false, null), at.now());
      }
    }
    if (steered.isEmpty()) {
      replace(log.with(Holds.NONE), () -> {});
    }
    return true;
  }

  /** Of a roll-out that has stopped, only those that have ended: the others never will. */
  List<RolloutStep> steps(Rollout rollout) {
    List<RolloutStep> stored = Procedure.of(rollout.operation()).storedSteps();
    if (stored != null) {
      return stored;
    }
    if (rollout.id() != stepsOf) {
      return List.of();
    }
    return rollout.phase() == Rollout.Phase.FAILED
        ? steps.stream().filter(RolloutStep::hasEnded).toList()
        : steps;
  }

  /** Continues "is under way" by what a scheduled drill waits for; otherwise it is empty. */
  String awaitedWork(Moment now) {
    Situation at = state.situation(now);
    String what =
        at == null || work == null
            ? null
            : DrillSteps.awaitedWork(at, work.target, work.channels.progress().values());
    return what == null ? "" : "; " + DrillAdmission.waitsFor(what);
  }

  /** How far each node is with the current revision; empty during a user's operation. */
  Map<NodeId, NodeProgress> catchingUp() {
    return work == null || work.target.mode() != Target.Mode.CATCH_UP
        ? Map.of()
        : work.channels.progress();
  }
}
