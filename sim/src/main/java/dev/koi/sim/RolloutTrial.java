package dev.koi.sim;

import dev.koi.core.name.GroupName;
import dev.koi.core.rollout.DefinitionLog;
import dev.koi.core.rollout.Rollout;
import dev.koi.sim.SimDefinition.Flaw;
import dev.koi.wire.api.ChangeAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One command to a settled cluster, or two at once, and what must come of them. */
final class RolloutTrial {

  private final Stage stage;
  private final DefinitionLog before;

  /** Of the groups that only the roll-out may move. */
  private final Map<GroupName, SimNode> masters = new TreeMap<>();

  private final Map<GroupName, SimNode> latest = new TreeMap<>();
  private final Map<GroupName, Integer> moves = new TreeMap<>();
  private final List<RolloutOperator.Change> changes;
  private final List<RolloutOperator.Change> started = new ArrayList<>();
  private boolean unchanged;

  /** Whether a node was lost meanwhile, which may fail any roll-out and move any group. */
  boolean disturbed;

  RolloutTrial(
      Stage stage,
      RolloutOperator operator,
      DefinitionLog log,
      List<RolloutOperator.Change> changes) {
    this.stage = stage;
    this.before = log;
    this.changes = changes;
    SimDefinition current = operator.definition(log.currentRevision());
    for (GroupName group : current.groups().keySet()) {
      if (!failsBack(current, group)
          && changes.stream().noneMatch(change -> failsBack(change.definition(), group))) {
        masters.put(group, Objects.requireNonNull(stage.master(group)));
      }
    }
    latest.putAll(masters);
  }

  private static boolean failsBack(SimDefinition definition, GroupName group) {
    return definition.layout() != null && definition.layout().failsBack(group);
  }

  Map<GroupName, SimNode> masters() {
    return masters;
  }

  void answered(RolloutOperator.Change change, ChangeAnswer answer) {
    if (answer.state() == ChangeAnswer.State.STARTED) {
      started.add(change);
    }
    unchanged |= answer.state() == ChangeAnswer.State.UNCHANGED;
  }

  /** Counts the moves since the last call. */
  void watch() {
    for (GroupName group : masters.keySet()) {
      SimNode master = stage.master(group);
      if (master != null && latest.put(group, master) != master) {
        moves.merge(group, 1, Integer::sum);
      }
    }
  }

  /** What is wrong with the outcome; null if nothing is. */
  @Nullable String mistake(DefinitionLog log) {
    if (started.isEmpty()) {
      boolean refusable = disturbed || unchanged || has(changes.getFirst(), Flaw.CHECK);
      return refusable && log.highest() == before.highest() ? null : "it was refused";
    }
    RolloutOperator.Change change = started.getFirst();
    Rollout rollout = Objects.requireNonNull(log.rollout());
    if (started.size() > 1 && !disturbed) {
      return "both were started";
    }
    if (change.definition().isBad()) {
      if (has(change, Flaw.CHECK)
          || rollout.phase() != Rollout.Phase.TAKEN_BACK
          || log.current() != before.current()) {
        return "a bad revision came to " + rollout;
      }
    } else if (rollout.phase() != Rollout.Phase.DONE && !disturbed) {
      return "it came to " + rollout;
    }
    for (Map.Entry<GroupName, Integer> moved : moves.entrySet()) {
      if (!disturbed && moved.getValue() > allowedMoves(change, moved.getKey())) {
        return moved.getKey() + " has moved " + moved.getValue() + " times";
      }
    }
    return null;
  }

  private static int allowedMoves(RolloutOperator.Change change, GroupName group) {
    boolean inPlace = change.request().options().inPlace();
    return switch (change.definition().files(group).flaw()) {
      // The failure of another group takes this one back too. In place, it moves if its master is
      // down then.
      case NONE -> (inPlace ? 0 : 1) + (change.definition().isBad() ? 1 : 0);
      case CHECK, WRITE, START, RELOAD -> 0;
      case PROMOTE -> Integer.MAX_VALUE;
    };
  }

  private static boolean has(RolloutOperator.Change change, Flaw flaw) {
    return change.definition().groups().values().stream().anyMatch(files -> files.flaw() == flaw);
  }

  @Override
  public String toString() {
    return changes.toString();
  }
}
