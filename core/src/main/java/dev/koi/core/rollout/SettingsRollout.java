package dev.koi.core.rollout;

import dev.koi.core.elector.Forecast;
import dev.koi.core.elector.Situation;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message;
import dev.koi.core.name.GroupName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Decides the next step for the nodes' settings. They come before the services of known groups. */
final class SettingsRollout {

  /** A restarted runner that reports no group for so long has none. */
  private static final Duration FIRST_REPORT = Duration.ofSeconds(5);

  private final RolloutTurn turn;
  private final RolloutRecord record;
  private final HealthChecks health;

  SettingsRollout(RolloutTurn turn, RolloutRecord record, HealthChecks health) {
    this.turn = turn;
    this.record = record;
    this.health = health;
  }

  /** Returns whether every node has its settings. */
  boolean advance() {
    Holds.NodeRestart restart = turn.holds.restart();
    if (restart != null) {
      awaitRestart(restart);
      return false;
    }
    List<RolloutTurn.Node> pending = new ArrayList<>();
    for (RolloutTurn.Node node : turn.nodes) {
      if (node.plan().settings() == NodePlan.Reload.NONE) {
        record.checked(node.name(), null, false, RolloutStep.State.DONE);
      } else if (node.isAble()) {
        pending.add(node);
      }
    }
    if (pending.isEmpty() || pending.stream().anyMatch(node -> node.progress().settingsRunning())) {
      return pending.isEmpty();
    }
    if (pending.stream().allMatch(node -> node.plan().settings() == NodePlan.Reload.GROUPS)) {
      pending.forEach(node -> record.install(turn, node, null, true));
      return false;
    }
    RolloutTurn.Node next =
        Collections.min(pending, Comparator.comparingInt(node -> held(node).size()));
    if (next.plan().settings() == NodePlan.Reload.RESTART) {
      beginRestart(next);
    } else {
      record.install(turn, next, null, true);
    }
    return false;
  }

  private List<GroupName> held(RolloutTurn.Node node) {
    return Forecast.heldBy(turn.at, node.id());
  }

  private boolean hasWaited(String what) {
    return record.hasWaited(what, turn.target.options().ready(), turn.at.now());
  }

  /** Its groups go first to nodes that have restarted, so that they move only once. */
  private void beginRestart(RolloutTurn.Node node) {
    Situation at = turn.at;
    int electors = at.heard().electors().size();
    if (node.peer().card().elector()
        && at.heard().freshElectors(at.now(), at.settings().patience()).size() < electors) {
      if (hasWaited("electors")) {
        turn.fail(new RolloutFailure.QuorumAtRisk(node.name()));
      }
      return;
    }
    boolean moving = false;
    for (GroupName group : held(node)) {
      RolloutTurn.Node successor =
          turn.successor(group, other -> other.plan().settings() == NodePlan.Reload.NONE);
      if (successor != null && !record.wasMoved(group)) {
        record.move(turn, group, node, successor);
        moving = true;
      }
      moving |= at.agreed().group(group).target() != null;
    }
    if (!moving || hasWaited("moves")) {
      long start = node.peer().card().incarnation().start();
      turn.hold(turn.holds.with(new Holds.NodeRestart(node.id(), start, turn.target.token())));
    }
  }

  private void awaitRestart(Holds.NodeRestart restart) {
    RolloutTurn.Node node = turn.node(restart.node());
    Holds ended = turn.holds.with((Holds.NodeRestart) null);
    if (node == null) {
      if (hasWaited("restart")) {
        turn.fail(
            new RolloutFailure.NoAnswer(turn.at.heard().nameOf(restart.node(), turn.at.agreed())));
        turn.hold(ended);
      }
      return;
    }
    boolean pending = node.isAble() && node.plan().settings() == NodePlan.Reload.RESTART;
    boolean restarted = node.peer().card().incarnation().start() != restart.start();
    if (node.progress().settingsRunning()) {
      return;
    }
    if (pending && !restarted) {
      record.install(turn, node, null, true);
    } else if (pending && restart.token() != turn.target.token()) {
      turn.hold(ended); // it has restarted for the settings that are now taken back
    } else if (pending) {
      turn.fail(new RolloutFailure.Refused(node.name(), "it restarted with its former settings"));
      if (hasWaited("retry")) {
        turn.hold(ended);
      }
    } else if (!restarted || isHealthy(node)) {
      turn.hold(ended);
    }
  }

  private boolean isHealthy(RolloutTurn.Node node) {
    Message.Report report = node.peer().report();
    if (report == null || node.peer().isStarting()) {
      return record.hasWaited("report", FIRST_REPORT, turn.at.now());
    }
    boolean passed = true;
    for (GroupReport group : report.groups()) {
      HealthChecks.Result result = health.check(turn, group.group(), node.peer(), 0);
      if (result.failure() != null) {
        turn.fail(result.failure());
      }
      passed &= result.passed() || (result.failure() != null && !turn.isStrict());
    }
    return passed;
  }
}
