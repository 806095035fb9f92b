package dev.koi.core.rollout;

import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.Elector;
import dev.koi.core.elector.Preparation;
import dev.koi.core.elector.PrepareRules;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.replication.ReplicaReport;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides the next step for the services of one group: standbys one at a time, the worst first, and
 * the master last unless the standbys need it first.
 */
final class GroupRollout {

  private static final int MAX_DOUBLINGS = 10;

  private final RolloutTurn turn;
  private final RolloutRecord record;
  private final HealthChecks health;
  private final GroupName group;
  private final GroupState state;
  private final RolloutOptions options;

  GroupRollout(RolloutTurn turn, RolloutRecord record, HealthChecks health, GroupName group) {
    this.turn = turn;
    this.record = record;
    this.health = health;
    this.group = group;
    this.state = turn.at.agreed().group(group);
    this.options = turn.target.options();
  }

  /** Returns whether nothing is left to do or to wait for. */
  boolean advance() {
    List<RolloutTurn.Node> pending = turn.pending(group);
    if (turn.at.agreed().maintenance(group)) {
      health.skip(group, turn.at.now());
      return pending.isEmpty() || turn.target.mode() == Target.Mode.CATCH_UP;
    }
    boolean passed = checkChangedNodes();
    if (turn.isRunning(group) || awaitsSilentStandby(passed)) {
      return false;
    }
    if (pending.isEmpty()) {
      return passed
          && turn.holds.of(group) == null
          && hasMasterOrNone()
          && !awaitsRecovery()
          && !hasFailedEverywhere();
    }
    if (turn.nodes.stream().noneMatch(this::hasChanged)) {
      health.noteRankingChecks(turn.at, group);
    }
    if (awaitsFirstMaster(pending)) {
      return false;
    }
    if (needsAllNodes(pending) || getsFirstServices(pending)) {
      installEverywhere(pending);
    } else if (pending.stream().allMatch(node -> change(node).isPassive())
        || runsNothing(pending)) {
      pending.forEach(node -> record.install(turn, node, group, true));
    } else if (turn.holds.of(group) != null) {
      restartHeldMaster();
    } else if (repairsMasterFirst(pending)) {
      health.restart(group);
    } else if (passed && !restartsMasterFirst(pending) && !awaitsReplay(pending)) {
      pending.stream()
          .filter(node -> !state.isHeldBy(node.id()))
          .max(Comparator.comparing(node -> healthOf(node).state())) // it has least to lose
          .ifPresentOrElse(this::changeStandby, () -> changeMaster(pending.getFirst()));
    }
    return false;
  }

  /**
   * Some settings take effect on a standby only once its master has them. Returns whether that has
   * begun.
   */
  private boolean restartsMasterFirst(List<RolloutTurn.Node> pending) {
    if (!turn.procedure.honorsMasterFirst()) {
      return false;
    }
    for (RolloutTurn.Node node : pending) {
      GroupReport report = node.peer().group(group);
      ReplicaReport replica = report == null ? null : report.replica();
      if (state.isHeldBy(node.id())
          && change(node).stopsGroup()
          && replica != null
          && replica.facts().masterFirst()) {
        record.masterFirst.add(group);
        restartInPlace(node);
        return true;
      }
    }
    return false;
  }

  /**
   * Open connections can outlast a fault of all nodes, such as an expired certificate. A standby
   * that the change has rid of its problem then cannot follow until the master has the change too.
   * Returns whether that has begun.
   */
  private boolean repairsMasterFirst(List<RolloutTurn.Node> pending) {
    RolloutTurn.Node master =
        pending.stream().filter(node -> state.isHeldBy(node.id())).findFirst().orElse(null);
    if (master == null
        || turn.target.mode() == Target.Mode.CATCH_UP
        || !wasImpaired(master)
        || change(master).runsScript()) {
      return false;
    }
    if (change(master).interrupts()
        && !options.inPlace()
        && pending.stream()
            .anyMatch(
                node -> !node.equals(master) && wasImpaired(node) && replicaState(node) != null)) {
      record.mayRestartMaster.add(group);
    }
    List<RolloutTurn.Node> rejected =
        turn.nodes.stream().filter(this::isRepairedButRejected).toList();
    if (rejected.isEmpty()
        || (change(master).interrupts() && !mayRestartForRepair())
        || !hasWaited("rejected", options.recovery())
        || rejected.stream()
            .noneMatch(node -> replicaState(node) == ReplicaReport.State.FOLLOW_FAILED)) {
      return false;
    }
    record.masterFirst.add(group);
    if (change(master).interrupts()) {
      restartInPlace(master);
    } else {
      record.install(turn, master, group, true);
    }
    return true;
  }

  /** Taking back needs no consent, since a master must not keep the failed revision. */
  private boolean mayRestartForRepair() {
    return options.inPlace() || options.hasPerson() || !turn.isStrict();
  }

  private boolean isRepairedButRejected(RolloutTurn.Node node) {
    PriorFault fault = health.before.fault(group, node.id());
    GroupReport report = node.peer().group(group);
    ReplicaReport.State replica = replicaState(node);
    return fault != null
        && report != null
        && hasChanged(node)
        && wasImpaired(node)
        && (replica == ReplicaReport.State.FOLLOW_FAILED || replica == ReplicaReport.State.JOINING)
        // One of its problems is the failure of `follow`.
        && GroupHealth.problems(report).size() - 1 < fault.problems();
  }

  private boolean wasImpaired(RolloutTurn.Node node) {
    return health.before.was(PriorFault.Severity.IMPAIRED, group, node.id());
  }

  private ReplicaReport.@Nullable State replicaState(RolloutTurn.Node node) {
    GroupReport report = node.peer().group(group);
    ReplicaReport replica = report == null ? null : report.replica();
    return replica == null ? null : replica.state();
  }

  /**
   * The master's step may have repaired the standbys, and the outcome should say whether it has.
   */
  private boolean awaitsRecovery() {
    return turn.isStrict()
        && turn.nodes.stream().anyMatch(node -> state.isHeldBy(node.id()) && hasChanged(node))
        && turn.nodes.stream()
            .anyMatch(node ->
                hasChanged(node)
                    && health.before.was(PriorFault.Severity.UNHEALTHY, group, node.id())
                    && !healthOf(node).serves())
        && !hasWaited("recovery", options.recovery().multipliedBy(2));
  }

  /** A restart has nothing to take back, and is no success if the service then runs nowhere. */
  private boolean hasFailedEverywhere() {
    List<RolloutTurn.Node> changed = turn.nodes.stream().filter(this::hasChanged).toList();
    if (turn.procedure.installsRevision()
        || changed.isEmpty()
        || changed.stream().anyMatch(node -> healthOf(node).state() != GroupHealth.State.FAILED)) {
      return false;
    }
    RolloutTurn.Node first = changed.getFirst();
    turn.fail(new RolloutFailure.ServiceFailed(first.name(), group, healthOf(first).why()));
    return true;
  }

  /** If the master was first, the standbys must follow it again before their own steps. */
  private boolean awaitsReplay(List<RolloutTurn.Node> pending) {
    if (record.masterFirst.contains(group)
        && ((GroupHealth.isPromoted(turn.at, group)
                && pending.stream()
                    .allMatch(
                        node -> healthOf(node).serves() || health.before.wasDown(group, node.id())))
            || hasWaited("replay", options.ready()))) {
      record.masterFirst.remove(group);
    }
    return record.masterFirst.contains(group);
  }

  private GroupChange change(RolloutTurn.Node node) {
    return Objects.requireNonNull(node.plan().change(group));
  }

  /** A node that a reboot has upgraded must pass its check before the next one, like any other. */
  private boolean hasChanged(RolloutTurn.Node node) {
    return node.progress().changed().contains(group)
        || turn.procedure.isReached(node.plan().upgrade());
  }

  private boolean isDone(RolloutTurn.Node node) {
    return node.isAble() && node.plan().change(group) == null;
  }

  private GroupHealth healthOf(RolloutTurn.Node node) {
    return GroupHealth.of(turn.at, group, node.peer());
  }

  /** Whether all of them have passed. Where no failure stops the roll-out, one counts as passed. */
  private boolean checkChangedNodes() {
    boolean passed = true;
    for (RolloutTurn.Node node : turn.nodes) {
      boolean master = state.isHeldBy(node.id());
      if (!isDone(node)) {
        continue;
      }
      if (!hasChanged(node) && !(master && record.wasMoved(group))) {
        record.checked(node.name(), group, false, RolloutStep.State.DONE);
        continue;
      }
      HealthChecks.Result result = health.check(turn, group, node.peer(), node.progress().report());
      RolloutFailure failure = result.failure();
      // A failback would return the group to the old master before that has been changed.
      boolean enough = result.passed() || (master && result.healthy() && mayFailBack());
      if (failure != null) {
        turn.fail(failure);
      }
      record.checked(
          node.name(),
          group,
          master,
          failure != null
              ? RolloutStep.State.FAILED
              : enough ? RolloutStep.State.DONE : RolloutStep.State.CHECKING);
      record.remains(node.name(), group, result.remaining());
      passed &= enough || (failure != null && !turn.isStrict());
    }
    // While the group moves, the old master is the one to fall back on.
    return passed && !(record.wasMoved(group) && isMoving());
  }

  /** The change may be why the node has fallen silent, so no other node gets it meanwhile. */
  private boolean awaitsSilentStandby(boolean passed) {
    NodeId standby = record.unproven.get(group);
    if (standby == null || !turn.isStrict()) {
      return false;
    }
    if (turn.node(standby) != null
        || turn.at.agreed().spec().nodeMaintenance().containsKey(standby)) {
      if (passed) {
        record.unproven.remove(group);
      }
      return false;
    }
    if (hasWaited("standby", options.ready())) {
      turn.fail(new RolloutFailure.NoAnswer(turn.at.heard().nameOf(standby, turn.at.agreed())));
    }
    return true;
  }

  private boolean hasWaited(String what, Duration limit) {
    return record.hasWaited(what + " " + group, limit, turn.at.now());
  }

  private boolean mayFailBack() {
    GroupSpec spec = turn.at.agreed().spec().group(group);
    return spec != null && spec.failback() != null && !turn.pending(group).isEmpty();
  }

  private boolean isMoving() {
    NodeId target = state.target();
    boolean moving = target != null && !state.isHeldBy(target);
    // The preparation has a time-out of its own.
    return moving
        && (PrepareRules.running(turn.at, group) != null || !hasWaited("move", options.ready()));
  }

  /** Services that run on the master alone are proven only there. */
  private boolean hasMasterOrNone() {
    if (hasHeardMaster() || state.manual() || !turn.isStrict()) {
      return true;
    }
    Obstacle obstacle = Elector.obstacle(turn.at, group);
    boolean waits =
        turn.at.heard().reporting(group).stream()
            .map(peer -> peer.group(group))
            .anyMatch(report -> report != null && report.hasWaitingService());
    boolean unwanted = waits || obstacle instanceof Obstacle.NotDeclared || !turn.hasStandby(group);
    boolean late = !unwanted && hasWaited("master", options.ready());
    if (late && record.stopped.contains(group)) {
      turn.fail(new RolloutFailure.NoMaster(group, options.ready()));
    }
    return unwanted || late;
  }

  /** A holder that is silent, or has restarted, is about to be replaced. */
  private boolean hasHeardMaster() {
    Holder holder = state.holder();
    Peer peer = holder == null ? null : turn.at.heard().peer(holder.incarnation());
    return peer != null && peer.isFresh(turn.at.now(), turn.at.settings().patience());
  }

  /** The plans count too, since a daemon that has just started reports no services yet. */
  private boolean runsNothing(List<RolloutTurn.Node> pending) {
    boolean newOrRemoved =
        !turn.at.agreed().spec().isDeclared(group)
            || pending.stream().allMatch(node -> change(node).onlyAdds());
    return newOrRemoved
        && turn.at.heard().reporting(group).stream()
            .map(peer -> peer.group(group))
            .allMatch(report -> report == null || report.services().isEmpty());
  }

  /** The master of an empty group would give it up while they start, and so would the next one. */
  private boolean getsFirstServices(List<RolloutTurn.Node> pending) {
    return turn.isStrict()
        && turn.holds.of(group) == null
        && turn.at.agreed().spec().isDeclared(group)
        && pending.stream().anyMatch(node -> state.isHeldBy(node.id()))
        && runsNothing(pending);
  }

  /**
   * Once the master has what needs all nodes, a node that has missed that is just another standby.
   */
  private boolean needsAllNodes(List<RolloutTurn.Node> pending) {
    Holds.Manual hold = turn.holds.of(group);
    if (hold != null) {
      return hold.node() == null;
    }
    return pending.stream().anyMatch(node -> change(node).needsAllNodes())
        && turn.nodes.stream()
            .filter(node -> state.isHeldBy(node.id()))
            .noneMatch(
                node -> isDone(node) || (pending.contains(node) && !change(node).needsAllNodes()));
  }

  /** The first master of a replicated service is chosen among the nodes that have it by then. */
  private void installEverywhere(List<RolloutTurn.Node> pending) {
    if (!state.manual() && turn.holds.of(group) == null) {
      if (hasHeardMaster()) {
        record.stopped.add(group);
      }
      turn.hold(turn.holds.with(new Holds.Manual(group, null, state.epoch(), turn.target.token())));
    } else if (state.holder() == null) {
      pending.forEach(node -> record.install(turn, node, group, true));
    }
  }

  /**
   * The nodes that run the group's units come first, so that no other node starts a second copy.
   */
  private boolean awaitsFirstMaster(List<RolloutTurn.Node> pending) {
    List<NodeName> first = UnitTakeover.firstNodes(turn.target, group);
    for (NodeName name : first) {
      if (turn.named(name) == null) {
        if (hasWaited("first master", options.ready())) {
          turn.fail(new RolloutFailure.NoAnswer(name));
        }
        return true;
      }
    }
    List<RolloutTurn.Node> due =
        pending.stream().filter(node -> first.contains(node.name())).toList();
    if (due.isEmpty()) {
      return !first.isEmpty() && turn.holds.of(group) != null;
    }
    if (turn.holds.of(group) == null) {
      NodeId master = Objects.requireNonNull(turn.named(first.getFirst())).id();
      turn.hold(
          turn.holds.with(new Holds.Manual(group, master, state.epoch(), turn.target.token())));
    } else if (state.holder() == null) {
      due.forEach(node -> record.install(turn, node, group, true));
    }
    return true;
  }

  private void restartHeldMaster() {
    Holds.Manual hold = Objects.requireNonNull(turn.holds.of(group));
    RolloutTurn.Node master = turn.node(hold.node());
    if (master != null && turn.pending(group).contains(master) && state.holder() == null) {
      record.install(turn, master, group, true);
    }
  }

  private void changeStandby(RolloutTurn.Node standby) {
    record.unproven.put(group, standby.id());
    record.install(turn, standby, group, false);
  }

  private void changeMaster(RolloutTurn.Node master) {
    if (!change(master).names(kind -> kind == ServiceChange.Kind.REINIT).isEmpty()) {
      turn.fail(new RolloutFailure.BecameMaster(master.name(), group));
      return;
    }
    if (!change(master).interrupts()) {
      record.install(turn, master, group, true);
      return;
    }
    if (options.inPlace() || (options.mayInterrupt() && !turn.hasStandby(group))) {
      restartInPlace(master);
      return;
    }
    // A user's roll-out asks a dropped move again only until this time is over.
    boolean late = hasWaited("successor", options.ready());
    if (state.recall() != null || isMoving()) {
      return;
    }
    int moves = record.movesBefore(group, state.epoch());
    Preparation.Cause unprepared =
        record.wasMoved(group) ? PrepareRules.failure(turn.at, group, true) : null;
    if (unprepared != null) {
      record.unprepared(group).add(unprepared.node());
    }
    RolloutTurn.Node successor =
        turn.successor(
            group, node -> isDone(node) && !record.unprepared(group).contains(node.id()));
    if (turn.target.mode() == Target.Mode.CATCH_UP) {
      successor = successor == null ? turn.successor(group, this::isDone) : successor;
      // Each move that comes back has interrupted the clients, so the pauses double.
      Duration pause = options.ready().multipliedBy((1L << Math.min(moves, MAX_DOUBLINGS)) / 2);
      boolean rests = unprepared != null && !hasWaited("prepare", options.ready());
      if (hasWaited("retry " + moves, pause) && successor != null && !rests) {
        record.move(turn, group, master, successor);
      }
    } else if (unprepared != null && (successor == null || unprepared.node().equals(master.id()))) {
      giveUpMove(
          master,
          new RolloutFailure.NotPrepared(
              master.name(), group, PrepareRules.words(turn.at, unprepared)));
    } else if (moves > 0 || (late && record.wasMoved(group) && unprepared == null)) {
      giveUpMove(master, new RolloutFailure.MoveFailed(master.name(), group));
    } else if (successor != null) {
      record.move(turn, group, master, successor);
    } else if (options.mayInterrupt()
        // A group that fails on each node in turn has no working master to protect.
        && (mayRestartForRepair() || HealthChecks.isUnconfirmed(turn.at, group, master.peer()))
        && standbysStayDown(late)) {
      record.withoutStandby.add(group);
      restartInPlace(master);
    } else if (late) {
      giveUpMove(master, new RolloutFailure.NoSuccessor(master.name(), group));
    }
  }

  /**
   * Whether all standbys were down before and have not recovered, perhaps because of the master. A
   * user's change must have started on one of them, since the master is the last node that works.
   */
  private boolean standbysStayDown(boolean late) {
    List<Peer> standbys = turn.standbys(group);
    if (!standbys.stream().allMatch(peer -> health.before.wasDown(group, peer.id()))
        || !hasWaited("standbys", options.recovery())) {
      return false;
    }
    List<GroupHealth.State> states =
        standbys.stream().map(peer -> GroupHealth.of(turn.at, group, peer).state()).toList();
    if (health.assumed) {
      return standbys.stream()
          .anyMatch(peer ->
              record.hasStep(peer.card().name(), group)
                  || health.before.was(PriorFault.Severity.UNHEALTHY, group, peer.id()));
    }
    boolean started = states.contains(GroupHealth.State.UNHEALTHY) || !turn.isStrict();
    return started && (late || !states.contains(GroupHealth.State.WORKING));
  }

  /** A master must not keep a revision that is taken back. */
  private void giveUpMove(RolloutTurn.Node master, RolloutFailure why) {
    turn.fail(why);
    if (turn.target.mode() == Target.Mode.TAKE_BACK) {
      restartInPlace(master);
    }
  }

  /** A master with nothing promoted gives up its lease, and a standby would get the group. */
  private boolean stopsEverything(RolloutTurn.Node master) {
    GroupReport report = master.peer().group(group);
    Set<ServiceName> stopped = change(master).stopped();
    return change(master).stopsGroup()
        || (report != null && report.services().stream().allMatch(s -> stopped.contains(s.name())));
  }

  private void restartInPlace(RolloutTurn.Node master) {
    if (stopsEverything(master) && !state.manual()) {
      var hold = new Holds.Manual(group, master.id(), state.epoch(), turn.target.token());
      turn.hold(turn.holds.with(hold));
    } else {
      record.install(turn, master, group, true);
    }
  }
}
