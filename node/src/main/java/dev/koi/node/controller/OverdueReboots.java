package dev.koi.node.controller;

import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Remembers the nodes whose agent was killed for its time. It may have switched the machine on
 * again, so that each further {@code reboot} would cycle the power and never succeed.
 */
final class OverdueReboots {
  private record Run(NodeName node, Moment deadline) {}

  private final Map<Long, Run> runs = new TreeMap<>();
  private final Set<NodeName> overdue = new TreeSet<>();

  void started(long id, NodeName node, Moment deadline) {
    runs.put(id, new Run(node, deadline));
  }

  void killed(long id, Moment now) {
    Run run = runs.remove(id);
    if (run != null && !now.isBefore(run.deadline())) {
      overdue.add(run.node());
    }
  }

  /** Also after a failure the configured action returns, because an agent may lack {@code off}. */
  void ended(long id) {
    Run run = runs.remove(id);
    if (run != null) {
      overdue.remove(run.node());
    }
  }

  boolean contains(NodeName node) {
    return overdue.contains(node);
  }
}
