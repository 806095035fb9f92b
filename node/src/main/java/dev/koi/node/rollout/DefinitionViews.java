package dev.koi.node.rollout;

import dev.koi.core.elector.MoveCancellation;
import dev.koi.core.elector.Situation;
import dev.koi.core.rollout.DefinitionLog;
import dev.koi.core.rollout.NodePlan;
import dev.koi.core.rollout.NodeProgress;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.Procedure;
import dev.koi.core.rollout.Revision;
import dev.koi.core.rollout.Rollout;
import dev.koi.core.rollout.RolloutStep;
import dev.koi.core.rollout.Target;
import dev.koi.core.time.Moment;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.MoveProblems;
import dev.koi.node.status.ReplicaProblems;
import dev.koi.wire.api.DefinitionView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Words the state of the definition and its roll-out. */
final class DefinitionViews {

  /** A status must not grow with nodes times groups. */
  private static final int MAX_STEPS = 500;

  private DefinitionViews() {}

  static DefinitionView view(
      DefinitionLog log,
      @Nullable List<String> lines,
      RolloutDriver driver,
      ClusterView cluster,
      Moment now) {
    List<DefinitionView.Revision> history =
        log.revisions().stream()
            .map(r ->
                new DefinitionView.Revision(
                    r.number(),
                    state(log, r),
                    r.timeMillis(),
                    r.by(),
                    r.reason(),
                    r.summary(),
                    r.failure()))
            .toList();
    List<DefinitionView.Behind> behind = new ArrayList<>();
    Target target = log.target();
    driver
        .catchingUp()
        .forEach((id, progress) -> {
          String why = target == null ? null : whyBehind(target, progress);
          if (why != null) {
            behind.add(new DefinitionView.Behind(cluster.nameOf(id).text(), why));
          }
        });
    behind.sort(Comparator.comparing(DefinitionView.Behind::node));
    Situation at = cluster.situation(now);
    List<String> moves =
        at == null
            ? List.of()
            : MoveCancellation.all(at).stream().map(move -> move.words(at)).toList();
    Rollout rollout = log.rollout();
    return new DefinitionView(
        DefinitionView.VERSION,
        log.current(),
        lines,
        history,
        rollout == null ? null : rollout(rollout, driver.steps(rollout), cluster, now),
        behind,
        moves.isEmpty() ? null : moves);
  }

  private static String state(DefinitionLog log, Revision revision) {
    Rollout rollout = log.rollout();
    if (revision.number() != log.current()) {
      // Of an earlier one, the log does not say whether it was taken back or only stopped.
      String failed = revision.number() > log.current() ? "taken-back" : "failed";
      return revision.failure() == null ? "replaced" : failed;
    }
    boolean rolling =
        rollout != null
            && rollout.phase() == Rollout.Phase.RUNNING
            && log.procedure().installsRevision();
    return revision.failure() != null ? "failed" : rolling ? "rolling-out" : "current";
  }

  private static DefinitionView.Rollout rollout(
      Rollout rollout, List<RolloutStep> steps, ClusterView cluster, Moment now) {
    Operation operation = rollout.operation();
    List<RolloutStep> shown =
        steps.size() <= MAX_STEPS
            ? steps
            : steps.stream()
                .filter(step -> step.state() != RolloutStep.State.DONE)
                .limit(MAX_STEPS)
                .toList();
    return new DefinitionView.Rollout(
        rollout.id(),
        operation == null ? "apply" : operation.verb().word(),
        rollout.phase().word(),
        rollout.revision(),
        operation == null ? null : operation.subject(),
        rollout.startedMillis(),
        rollout.by(),
        rollout.failure(),
        steps(shown),
        rollout.isUnderWay()
            ? waiting(steps, Procedure.of(operation).toleratesPriorFaults(), cluster, now)
            : null);
  }

  private static @Nullable String waiting(
      List<RolloutStep> steps, boolean rolling, ClusterView cluster, Moment now) {
    return steps.stream()
        .flatMap(step -> Stream.ofNullable(step.group()))
        .distinct()
        .flatMap(group ->
            Stream.concat(
                MoveProblems.of(cluster, List.of(group), now).stream()
                    .map(problem -> problem.text() + " (next: " + problem.next() + ")"),
                Stream.ofNullable(
                    rolling ? ReplicaProblems.awaitedOrder(cluster, group, now) : null)))
        .findFirst()
        .orElse(null);
  }

  static List<DefinitionView.Step> steps(List<RolloutStep> steps) {
    return steps.stream()
        .map(step ->
            new DefinitionView.Step(
                step.node().text(),
                step.group() == null ? null : step.group().text(),
                step.action(),
                step.state().word(),
                step.note()))
        .toList();
  }

  /** Why a node does not have the target's revision; null if it has, or does not know yet. */
  static @Nullable String whyBehind(Target target, NodeProgress progress) {
    NodePlan plan = progress.plan();
    if (plan != null && target.isBehind(plan)) {
      return "this node has revision %d, and the store only knows %d, as after a restore"
          .formatted(plan.revision(), target.highest());
    }
    if (progress.obstacle() != null) {
      return "revision %d cannot be installed: %s"
          .formatted(target.revision(), progress.obstacle());
    }
    return plan == null || plan.isEmpty()
        ? null
        : "revision %d is not installed yet".formatted(target.revision());
  }

  /** How the latest operation stands, in a sentence. */
  static String outcome(DefinitionLog log) {
    Rollout rollout = Objects.requireNonNull(log.rollout());
    return rollout.words()
        + switch (rollout.phase()) {
          case RUNNING -> " is under way";
          case DONE -> " is done";
          case TAKING_BACK -> log.procedure().failureWords(false) + rollout.failure();
          case TAKEN_BACK -> " was taken back, and revision " + log.current() + " counts";
          case FAILED -> log.procedure().failureWords(true) + rollout.failure();
        };
  }
}
