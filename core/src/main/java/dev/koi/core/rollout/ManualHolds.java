package dev.koi.core.rollout;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.elector.PrepareRules;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;

/** Keeps groups in manual mode while their {@link Holds.Manual} needs that, and then ends it. */
final class ManualHolds {

  private final RolloutTurn turn;
  private final RolloutRecord record;
  private final HealthChecks health;

  ManualHolds(RolloutTurn turn, RolloutRecord record, HealthChecks health) {
    this.health = health;
    this.turn = turn;
    this.record = record;
  }

  void advance() {
    for (Holds.Manual hold : turn.holds.groups()) {
      GroupName group = hold.group();
      GroupState state = turn.at.agreed().group(group);
      if (turn.procedure.managesHolds() && servesTarget(hold)) {
        continue;
      }
      if (!state.epoch().equals(hold.epoch()) && !state.manual()) {
        turn.hold(turn.holds.without(hold));
      } else if (servesTarget(hold) && isNeeded(hold)) {
        if (!state.manual() && turn.at.agreed().spec().isDeclared(group)) {
          turn.steer(group, true, isPreparedFirst(hold) ? hold.node() : null);
        }
      } else if (state.manual()) {
        RolloutTurn.Node master = turn.node(hold.node());
        boolean returns = master != null && isHealthy(group, master);
        turn.steer(group, false, returns ? hold.node() : null);
      } else {
        turn.hold(turn.holds.without(hold));
      }
    }
  }

  /**
   * Whether the master pauses its clients before it stops, as for a move. If that is given up, it
   * stops without. Only after a restart is it certain that a master resumes the same poolers.
   */
  private boolean isPreparedFirst(Holds.Manual hold) {
    GroupName group = hold.group();
    RolloutTurn.Node master = turn.node(hold.node());
    return turn.procedure instanceof RollingProcedure
        && master != null
        && turn.at.agreed().group(group).isHeldBy(master.id())
        && isHealthy(group, master)
        && !record.withoutStandby.contains(group)
        && (record.prepared.add(group) || PrepareRules.failure(turn.at, group, true) == null);
  }

  /**
   * While some nodes lack a replicated service, one without the data could be granted the group. So
   * that hold lasts until the change is taken back.
   */
  private boolean servesTarget(Holds.Manual hold) {
    long token = turn.target.token();
    return hold.token() == token || (hold.node() == null && hold.token() == -token);
  }

  private boolean isNeeded(Holds.Manual hold) {
    for (NodeName name : UnitTakeover.firstNodes(turn.target, hold.group())) {
      RolloutTurn.Node node = turn.named(name);
      if (node == null ? !hasWaited(hold) : isAwaited(hold, node)) {
        return true;
      }
    }
    NodeId master = hold.node();
    if (master != null) {
      RolloutTurn.Node node = turn.node(master);
      return node == null
          ? turn.isUndecided(master) && !hasWaited(hold)
          : node.isAble() && isAwaited(hold, node);
    }
    return (!turn.undecided.isEmpty() && !hasWaited(hold))
        || turn.nodes.stream().anyMatch(node -> node.isAble() && isAwaited(hold, node));
  }

  private boolean isAwaited(Holds.Manual hold, RolloutTurn.Node node) {
    if (node.plan().change(hold.group()) != null
        || node.plan().settings() != NodePlan.Reload.NONE) {
      return true;
    }
    if (!node.progress().changed().contains(hold.group())) {
      return false;
    }
    Message.Report report = node.peer().report();
    if (report == null || report.sequence() < node.progress().report()) {
      return true;
    }
    if (hold.node() == null
        && health.before.wasDown(hold.group(), node.id())
        && health.check(turn, hold.group(), node.peer(), node.progress().report()).remaining()
            != null) {
      return false;
    }
    // This node may be the one with the data. Its health check stops the roll-out.
    boolean indispensable = hold.node() == null && turn.isStrict();
    GroupHealth now = GroupHealth.of(turn.at, hold.group(), node.peer());
    return switch (now.state()) {
      case WORKING -> !now.equals(GroupHealth.WAITING) || !hasWaited(hold);
      case UNHEALTHY -> indispensable || !hasWaited(hold);
      case FAILED -> indispensable;
      // Without a master a replica counts as healthy before it is ready to be promoted.
      case HEALTHY, IMPAIRED -> hold.node() != null && !isReady(hold, node) && !hasWaited(hold);
    };
  }

  private boolean isReady(Holds.Manual hold, RolloutTurn.Node node) {
    GroupReport report = node.peer().group(hold.group());
    boolean stopped = turn.at.agreed().wish(hold.group(), node.id()).stopped();
    return report == null || report.ready() || stopped;
  }

  private boolean isHealthy(GroupName group, RolloutTurn.Node node) {
    return GroupHealth.of(turn.at, group, node.peer()).serves();
  }

  private boolean hasWaited(Holds.Manual hold) {
    return record.hasWaited("hold " + hold.group(), turn.target.options().ready(), turn.at.now());
  }
}
