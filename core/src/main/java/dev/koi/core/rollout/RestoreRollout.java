package dev.koi.core.rollout;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.elector.Candidates;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides the next step of a restore (SAFETY D8). Until the group has stopped, a failure changes
 * nothing. From then on it waits for the restoring node, since no other may become master.
 */
final class RestoreRollout {
  private final RolloutTurn turn;
  private final RolloutRecord record;
  private final HealthChecks health;
  private final Operation operation;
  private final Operation.Restore restore;
  private final GroupName group;
  private final NodeName name;
  private final GroupState state;
  private final RolloutTurn.@Nullable Node node;

  RestoreRollout(RolloutTurn turn, RolloutRecord record, HealthChecks health) {
    this.turn = turn;
    this.record = record;
    this.health = health;
    this.operation = Objects.requireNonNull(turn.target.operation());
    this.restore = Objects.requireNonNull(operation.restore());
    this.group = Objects.requireNonNull(operation.group());
    NodeName chosen = Objects.requireNonNull(operation.node());
    this.name = chosen;
    this.state = turn.at.agreed().group(group);
    this.node =
        turn.nodes.stream().filter(each -> each.name().equals(chosen)).findFirst().orElse(null);
  }

  /** Returns whether all is done. */
  boolean advance() {
    if (turn.at.agreed().maintenance(group)) {
      health.skip(group, turn.at.now());
      return false;
    }
    boolean granted = !state.epoch().equals(restore.epoch());
    if (granted && restore.stage() == Operation.Stage.PROMOTE) {
      if (node != null && hasMissedItsGrant(node)) {
        promote(node);
        return false;
      }
      return awaitStandbys();
    }
    if (granted) {
      turn.fail(new RolloutFailure.RestoreOvertaken(group));
    } else if (node == null) {
      if (restore.stage() == Operation.Stage.PREPARE
          && record.hasWaited("restore", turn.target.options().ready(), turn.at.now())) {
        turn.fail(new RolloutFailure.NoAnswer(name));
      }
    } else if (!turn.isRunning(group)) {
      switch (restore.stage()) {
        case PREPARE -> prepare(node);
        case INSTALL -> install(node);
        case PROMOTE -> promote(node);
      }
    }
    return false;
  }

  private void prepare(RolloutTurn.Node on) {
    if (on.plan().change(group) != null) {
      turn.actions.add(new RolloutAction.Install(on.id(), group, true));
    } else if (turn.holds.of(group) == null) {
      turn.hold(
          turn.holds.with(new Holds.Manual(group, on.id(), state.epoch(), turn.target.token())));
    } else if (!state.manual()) {
      turn.steer(group, true, null);
    } else if (state.holder() == null) {
      turn.actions.add(new RolloutAction.Advance(operation.in(Operation.Stage.INSTALL)));
    }
  }

  private void install(RolloutTurn.Node on) {
    ReplicaSet set = state.replicas();
    if (set != null && !set.awaitsRestore()) {
      turn.actions.add(
          new RolloutAction.Outdate(
              new Change.ReplicasChanged(group, state.epoch(), set.beforeRestore())));
    } else if (on.plan().change(group) != null) {
      turn.actions.add(new RolloutAction.Install(on.id(), group, false));
    } else {
      turn.actions.add(new RolloutAction.Advance(operation.in(Operation.Stage.PROMOTE)));
    }
  }

  /** The elector drops the order if the node is not ready after all, and it is then given again. */
  private void promote(RolloutTurn.Node on) {
    Message.Report latest = on.peer().report();
    GroupReport report = on.peer().group(group);
    if (latest == null || latest.sequence() < on.progress().report() || report == null) {
      return;
    }
    ReplicaReport replica = report.replica();
    boolean ready =
        replica != null
            && replica.answer() != null
            && Candidates.mayServe(
                Candidates.forOrder(turn.at).fitnessApartFromData(on.peer(), group));
    GroupHealth found = GroupHealth.of(turn.at, group, on.peer());
    if (found.state() == GroupHealth.State.FAILED) {
      turn.fail(new RolloutFailure.ServiceFailed(name, group, found.why()));
    } else if (ready
        && (state.manual() || !on.id().equals(state.target()) || !state.acceptsLoss())) {
      turn.actions.add(new RolloutAction.Steer(new Change.Steered(group, false, on.id(), true)));
    }
  }

  /**
   * A node stores a grant before it promotes. Without that, nothing was written since the restore,
   * and its high-water mark from before makes it count as wiped.
   */
  private boolean hasMissedItsGrant(RolloutTurn.Node on) {
    ReplicaSet set = state.replicas();
    GroupReport report = on.peer().group(group);
    ReplicaReport replica = report == null ? null : report.replica();
    return state.holder() == null
        && set != null
        && set.master().name().equals(name)
        && beginsHistory(set)
        && !set.promoted()
        && replica != null
        && replica.answer() != null
        && replica.answer().vacancy().equals(state.epoch())
        && set.epoch().isAfter(replica.lineage());
  }

  /** Only a grant with consent to a loss of data begins a history anew. */
  private static boolean beginsHistory(ReplicaSet set) {
    return set.history().equals(List.of(new ReplicaSet.Branch(set.epoch(), Position.ZERO)));
  }

  private boolean awaitStandbys() {
    ReplicaSet set = state.replicas();
    if (set != null && !set.master().name().equals(name) && beginsHistory(set)) {
      turn.fail(new RolloutFailure.RestoreOvertaken(group));
      return false;
    }
    Holds.Manual hold = turn.holds.of(group);
    if (hold != null) {
      turn.hold(turn.holds.without(hold));
      return false;
    }
    boolean passed = GroupHealth.isPromoted(turn.at, group);
    for (RolloutTurn.Node each : turn.nodes) {
      GroupReport report = each.peer().group(group);
      if (report != null && report.replica() != null) {
        HealthChecks.Result result = health.check(turn, group, each.peer(), 0);
        if (result.failure() != null) {
          turn.fail(new RolloutFailure.AfterRestore(name, result.failure()));
        }
        passed &= result.passed();
      }
    }
    return passed;
  }

  /** The steps, as far as they are. */
  List<RolloutStep> steps(boolean finished) {
    int current =
        switch (restore.stage()) {
          case PREPARE -> turn.holds.of(group) == null ? 0 : 1;
          case INSTALL -> 2;
          case PROMOTE -> GroupHealth.isPromoted(turn.at, group) ? 4 : 3;
        };
    String own = node == null ? "waiting for " + name : node.progress().note();
    String note = current == 4 ? turn.problemBeside(name, group).orElse(own) : own;
    return RolloutStep.asFarAs(plan(operation), finished ? Integer.MAX_VALUE : current, note);
  }

  static List<RolloutStep> plan(Operation operation) {
    NodeName node = Objects.requireNonNull(operation.node());
    return Stream.of(
            "recover a copy to " + goal(operation) + ", beside the present data",
            "stop the group",
            "set the present data aside, and put the copy in its place",
            "promote",
            "wait until the standbys have the restored data")
        .map(action -> new RolloutStep(node, operation.group(), action, RolloutStep.State.WAITING))
        .toList();
  }

  static String goal(Operation operation) {
    Operation.Restore restore = Objects.requireNonNull(operation.restore());
    if (restore.to().equals("backup")) {
      return "the backup " + restore.backup();
    }
    return (restore.isAtMark() ? "the " : "")
        + (restore.to().equals("latest") ? "the end of the archive" : restore.to())
        + (restore.backup() == null ? "" : " (from the backup " + restore.backup() + ")")
        + (restore.timeline() == null ? "" : " (timeline " + restore.timeline() + ")");
  }
}
