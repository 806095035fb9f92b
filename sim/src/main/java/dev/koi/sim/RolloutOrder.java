package dev.koi.sim;

import dev.koi.core.name.GroupName;
import dev.koi.core.rollout.GroupChange;
import dev.koi.core.rollout.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Judges the order in which a user's roll-out changes the nodes, by what their services do. A
 * leader must go on without a node that it does not hear, so nothing is judged while links fail or
 * daemons pause, and a node is left out once its daemon has ended.
 */
final class RolloutOrder {

  private record Step(SimNode node, Life daemon, GroupName group) {}

  private final Scene scene;
  private final Stage stage;
  private final List<Step> steps = new ArrayList<>();

  /** The runners that have been up since the round began. */
  private final List<SimNode> steady = new ArrayList<>();

  /** Those of the round's beginning, as long as no fault or failback can have moved them. */
  private final Map<GroupName, SimNode> masters = new TreeMap<>();

  RolloutOrder(Scene scene, Stage stage) {
    this.scene = scene;
    this.stage = stage;
  }

  /** A round begins in a settled cluster. */
  void begin(Map<GroupName, SimNode> itsMasters) {
    end();
    stage.nodes().stream().filter(SimNode::isRunner).forEach(steady::add);
    masters.putAll(itsMasters);
  }

  void end() {
    steps.clear();
    steady.clear();
    masters.clear();
  }

  void lost(SimNode node) {
    steady.remove(node);
    masters.clear();
  }

  /** The node has stopped what it must, and replaces the group's files. */
  void changes(SimNode node, Life daemon, Target target, GroupChange change) {
    if (steady.isEmpty() || target.mode() != Target.Mode.ROLL_OUT) {
      return;
    }
    GroupName group = change.group();
    List<SimNode> waiting = new ArrayList<>(steady);
    waiting.remove(node);
    for (Step before : steps) {
      SimNode other = before.node();
      if (before.group().equals(group) && other != node && other.runs(before.daemon())) {
        waiting.remove(other);
        SimCopy copy = Objects.requireNonNull(other.installation().copy);
        if (!other.scripts().isStarted(group) && !group.equals(copy.broken)) {
          complain(node, group, "while it is down on " + other.name());
        }
      }
    }
    boolean master = node.scripts().isPromoted(group) || masters.get(group) == node;
    if (master && !waiting.isEmpty()) {
      complain(node, group, "as master, before " + waiting.getFirst().name());
    }
    steps.add(new Step(node, daemon, group));
  }

  private void complain(SimNode node, GroupName group, String when) {
    scene.oracle().violated(scene.now(), node.name() + " changes " + group + " " + when);
  }
}
