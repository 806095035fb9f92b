package dev.koi.core.rollout;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides the next steps of a roll-out that has no stages of its own. The order is:
 *
 * <ol>
 *   <li>the services of new groups, which nothing runs yet, unless the group has a first master:
 *       only a declared group can be held for that node;
 *   <li>the settings ({@link SettingsRollout});
 *   <li>the services of each group ({@link GroupRollout}), all groups side by side.
 * </ol>
 */
record NodeByNodeRollout(RolloutTurn turn, RolloutRecord record, HealthChecks health) {
  /** Returns whether the operation has ended, and then notes the nodes that it has left out. */
  boolean advanceSkippingAbsent(Operation operation) {
    boolean done = advance() && record.mayFinish(turn);
    if (done) {
      record.skipAbsent(turn, operation);
    }
    return done;
  }

  /** Returns whether the operation on this node, or with null on all nodes, has ended. */
  boolean advanceAwaiting(@Nullable NodeName node) {
    return advance() && !awaitsOnlyNode(node) && record.mayFinish(turn);
  }

  /** The others have nothing to do, so its silence would pass for the end of the work. */
  private boolean awaitsOnlyNode(@Nullable NodeName node) {
    if (node == null || !turn.isStrict() || turn.named(node) != null) {
      return false;
    }
    if (record.hasWaited("only node", turn.target.options().ready(), turn.at.now())) {
      turn.fail(new RolloutFailure.NoAnswer(node));
    }
    return true;
  }

  /** Returns whether the nodes that are heard have done their steps. */
  boolean advance() {
    if (!record.hasAllPlans(turn)) {
      return false;
    }
    health.before.take(turn);
    if (turn.at.agreed().maintenance()) {
      turn.groups().forEach(group -> health.skip(group, turn.at.now()));
      return turn.nodes.stream().allMatch(node -> node.plan().isEmpty());
    }
    boolean prepared = true;
    for (GroupName group : turn.groups()) {
      List<RolloutTurn.Node> pending = turn.pending(group);
      if (!turn.at.agreed().spec().isDeclared(group)
          && UnitTakeover.firstNodes(turn.target, group).isEmpty()
          && !pending.isEmpty()
          && pending.stream().allMatch(node -> addsOnly(node, group))) {
        new GroupRollout(turn, record, health, group).advance();
        prepared = false;
      }
    }
    if (!prepared || !new SettingsRollout(turn, record, health).advance()) {
      return false;
    }
    boolean done = true;
    for (GroupName group : turn.groups()) {
      done &= new GroupRollout(turn, record, health, group).advance();
    }
    return done;
  }

  private static boolean addsOnly(RolloutTurn.Node node, GroupName group) {
    return Objects.requireNonNull(node.plan().change(group)).onlyAdds();
  }
}
