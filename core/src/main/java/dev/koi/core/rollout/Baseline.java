package dev.koi.core.rollout;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** How the nodes were before a roll-out, to tell whether it has made one worse. */
final class Baseline {

  private final Map<GroupName, Map<NodeId, PriorFault>> faults = new TreeMap<>();

  /** The groups that an earlier leader began to change, without a record of their faults. */
  private final Set<GroupName> unknown = new TreeSet<>();

  private boolean taken;

  /** With null, it is taken when there is first something to do. */
  Baseline(@Nullable List<PriorFault> stored) {
    if (stored != null) {
      stored.forEach(this::add);
      taken = true;
    }
  }

  private void add(PriorFault fault) {
    faults.computeIfAbsent(fault.group(), _ -> new TreeMap<>()).put(fault.node(), fault);
  }

  /**
   * Call it before each decision. The fault of a node that is changed already may be due to that.
   */
  void take(RolloutTurn turn) {
    if (taken
        || (turn.holds.isEmpty()
            && turn.nodes.stream()
                .allMatch(n -> n.plan().isEmpty() && n.progress().changed().isEmpty()))) {
      return;
    }
    taken = true;
    Holds.NodeRestart restart = turn.holds.restart();
    turn.nodes.forEach(node -> unknown.addAll(node.progress().changed()));
    for (PriorFault fault : PriorFault.observe(turn.at)) {
      RolloutTurn.Node node = turn.node(fault.node());
      boolean touched =
          node == null
              || node.progress().changed().contains(fault.group())
              || node.progress().running().contains(fault.group())
              || turn.holds.of(fault.group()) != null
              || (restart != null && restart.node().equals(fault.node()));
      if (touched && turn.isStrict()) {
        unknown.add(fault.group());
      } else {
        add(fault);
      }
    }
  }

  @Nullable PriorFault fault(GroupName group, NodeId node) {
    return faults.getOrDefault(group, Map.of()).get(node);
  }

  boolean was(PriorFault.Severity severity, GroupName group, NodeId node) {
    PriorFault fault = fault(group, node);
    return fault != null && fault.severity() == severity;
  }

  /** Whether the node did not serve in its role. */
  boolean wasDown(GroupName group, NodeId node) {
    return fault(group, node) != null && !was(PriorFault.Severity.IMPAIRED, group, node);
  }

  /** Whether this state is no worse. Any node's problem counts, since some move with the master. */
  boolean allows(GroupHealth.State state, GroupName group, NodeId node) {
    return switch (state) {
      case HEALTHY -> true;
      case IMPAIRED ->
          fault(group, node) != null
              || unknown.contains(group)
              || faults.getOrDefault(group, Map.of()).values().stream()
                  .anyMatch(fault -> fault.severity() == PriorFault.Severity.IMPAIRED);
      case WORKING, UNHEALTHY -> wasDown(group, node);
      case FAILED -> was(PriorFault.Severity.FAILED, group, node);
    };
  }
}
