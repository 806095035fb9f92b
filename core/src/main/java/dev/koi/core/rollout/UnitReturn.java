package dev.koi.core.rollout;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Starts the units again that ran before a change which has been taken back. They then run without
 * a lease, so no node may still run koi's copy, or be able to start it later.
 */
record UnitReturn(RolloutTurn turn, RolloutRecord record, UnitTakeover takeover) {

  /** Once the nodes have the former revision: stores which units may be started. */
  void begin() {
    List<RunningUnit> free = new ArrayList<>();
    List<String> outcomes = new ArrayList<>();
    for (RunningUnit unit : takeover.units()) {
      SortedSet<NodeName> doubtful = doubtfulNodes(unit.group());
      if (!unit.masterOnly() || doubtful.isEmpty()) {
        free.add(unit);
      } else {
        outcomes.add(
            ("%s is left stopped, because koi may still run it on %s. Once that node has the"
                    + " former revision and the unit runs nowhere, %s")
                .formatted(unit.name(), doubtful.first(), unit.startAdvice()));
      }
    }
    if (outcomes.isEmpty() || hasWaited()) {
      turn.actions.add(new RolloutAction.ReturnUnits(takeover.startingAgain(free), outcomes));
    }
  }

  private SortedSet<NodeName> doubtfulNodes(GroupName group) {
    SortedSet<NodeName> names = new TreeSet<>(takeover.runners());
    turn.nodes.forEach(node -> names.remove(node.name()));
    turn.nodes.stream()
        .filter(node -> !isClear(node, group))
        .forEach(node -> names.add(node.name()));
    GroupState state = turn.at.agreed().group(group);
    Holder holder = state.holder();
    if (holder != null
        && (state.unconfirmed()
            || turn.node(holder.node()) == null
            || turn.at.heard().peer(holder.incarnation()) == null
            || !turn.at.agreed().spec().isDeclared(group))) {
      names.add(turn.at.heard().nameOf(holder.node(), turn.at.agreed()));
    }
    return names;
  }

  /** A node removes a service only after a confirmed demotion (SAFETY R5). */
  private static boolean isClear(RolloutTurn.Node node, GroupName group) {
    Message.Report latest = node.peer().report();
    GroupReport report = node.peer().group(group);
    return !node.peer().card().runner()
        || (node.isAble()
            && node.plan().change(group) == null
            && latest != null
            && latest.sequence() >= node.progress().report()
            && (report == null || (!report.stray() && !report.cleaning())));
  }

  /** Has the stored units started. Returns whether the outcome of all is stored. */
  boolean advance() {
    if (takeover.units().isEmpty()) {
      return true;
    }
    boolean busy = false;
    for (GroupName group : turn.groups()) {
      for (RolloutTurn.Node node : turn.pending(group)) {
        busy = true;
        if (!node.progress().running().contains(group)) {
          record.install(turn, node, group, true);
        }
      }
    }
    boolean heard = takeover.units().stream().allMatch(unit -> turn.named(unit.node()) != null);
    if (!busy && (heard || hasWaited())) {
      List<String> outcomes = takeover.units().stream().map(this::outcome).toList();
      turn.actions.add(new RolloutAction.ReturnUnits(takeover.startingAgain(List.of()), outcomes));
    }
    return false;
  }

  private String outcome(RunningUnit unit) {
    RolloutTurn.Node node = turn.named(unit.node());
    String obstacle = node == null ? "the node does not answer" : node.progress().obstacle();
    return obstacle == null
        ? "%s runs on %s again, without koi".formatted(unit.name(), unit.node())
        : "%s may be stopped, so %s (%s)".formatted(unit.name(), unit.startAdvice(), obstacle);
  }

  private boolean hasWaited() {
    return record.hasWaited("units", turn.target.options().recovery(), turn.at.now());
  }
}
