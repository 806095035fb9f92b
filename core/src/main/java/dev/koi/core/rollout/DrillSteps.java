package dev.koi.core.rollout;

import dev.koi.core.drill.Drill;
import dev.koi.core.drill.DrillResult;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.rollout.RolloutStep.State;
import dev.koi.core.service.DrillFault;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Words a drill's plan and progress, from what is stored of it. */
public final class DrillSteps {

  private static final String RESTORE = "restore the latest backup, check it, and remove the copy";

  private DrillSteps() {}

  /** Those that have ended, the present one, and those that wait. */
  public static List<RolloutStep> of(Operation operation) {
    Drill drill = Objects.requireNonNull(operation.drill());
    GroupName group = operation.group();
    List<RolloutStep> steps = new ArrayList<>();
    for (DrillResult result : drill.results()) {
      DrillResult.Failure failure = result.failure();
      String subject = result.isOfBackup() ? "the backup: " : "take over as master: ";
      steps.add(
          failure == null
              ? new RolloutStep(result.node(), group, subject + result.words(), State.DONE)
              : new RolloutStep(result.node(), group, failure.step().words(), State.FAILED));
    }
    if (drill.stage() == Drill.Stage.BACK) {
      return steps;
    }
    Drill.Leg leg = drill.leg();
    boolean moving =
        List.of(Drill.Stage.INSPECT, Drill.Stage.FAILOVER, Drill.Stage.VERIFY)
            .contains(drill.stage());
    List<NodeName> waiting = new ArrayList<>(drill.standbys());
    if (leg != null && moving) {
      waiting.remove(leg.to());
      steps.add(new RolloutStep(leg.to(), group, takeOver(leg.fault()), State.RUNNING));
    }
    waiting.forEach(
        node -> steps.add(new RolloutStep(node, group, takeOver(drill.fault()), State.WAITING)));
    NodeName home = drill.home();
    if (home != null && (leg == null || !leg.to().equals(home) || !waiting.isEmpty())) {
      steps.add(new RolloutStep(home, group, takeOver(DrillFault.MOVE), State.WAITING));
    }
    if (drill.restorer() != null) {
      State state = drill.stage() == Drill.Stage.RESTORE ? State.RUNNING : State.WAITING;
      steps.add(new RolloutStep(drill.restorer(), group, RESTORE, state));
    }
    return steps;
  }

  private static String takeOver(DrillFault fault) {
    return "take over as master after " + fault.words();
  }

  /** The work for which a scheduled drill puts off its next failover; else null. */
  public static @Nullable String awaitedWork(
      Situation at, Target target, Collection<NodeProgress> nodes) {
    Drill drill = target.drill();
    if (drill == null
        || drill.schedule() == null
        || drill.stage() != Drill.Stage.NEXT
        || drill.masterBeforeNextLeg() == null) {
      return null;
    }
    GroupName group = Objects.requireNonNull(Objects.requireNonNull(target.operation()).group());
    return nodes.stream()
        .flatMap(node -> Stream.ofNullable(node.drill()))
        .flatMap(part -> Stream.ofNullable(part.failure()))
        .map(DrillResult.Failure::why)
        .findFirst()
        .orElse(DrillAdmission.runningBackup(at, group));
  }

  /** What the user must agree to. */
  static List<String> interruptions(Situation at, Operation operation) {
    Drill drill = Objects.requireNonNull(operation.drill());
    if (drill.standbys().isEmpty()) {
      return List.of();
    }
    String moves =
        "group %s changes its master %d times, and clients without a pooler lose their connections each time"
            .formatted(operation.group(), drill.standbys().size() + 1);
    String backup = DrillAdmission.runningBackup(at, Objects.requireNonNull(operation.group()));
    moves += backup == null ? "" : "; " + DrillAdmission.interrupts(backup);
    if (drill.fault() == DrillFault.SILENCE) {
      long wait = at.timing(Objects.requireNonNull(operation.group())).electorWait().toMillis();
      return List.of(
          moves,
          "after each silence, the next master waits about %d s"
              .formatted(Math.max(1, Math.round(wait / 1000.0))));
    }
    return drill.fault() == DrillFault.FENCE
        ? List.of(moves, "each machine that is master before a failover is really fenced")
        : List.of(moves);
  }

  /** Continues the cause of a drill's failure by where the group is now. */
  public static String whereabouts(Situation at, Operation operation) {
    GroupName group = Objects.requireNonNull(operation.group());
    NodeName home = Objects.requireNonNull(operation.drill()).home();
    Peer master = new DrillAdmission(at, group).master();
    if (home == null) {
      return "";
    }
    if (master == null) {
      return "; %s has no master, see `koi why %1$s`".formatted(group);
    }
    return master.card().name().equals(home)
        ? "; the master is " + home
        : "; the master is %s, since %s could not take the group back"
            .formatted(master.card().name(), home);
  }
}
