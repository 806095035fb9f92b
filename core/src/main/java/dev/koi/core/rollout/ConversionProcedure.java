package dev.koi.core.rollout;

import dev.koi.core.elector.Situation;
import dev.koi.core.impact.ImpactScope;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An upgrade that converts the master's data, and rolls out a revision with that. {@link
 * ConversionRollout} decides its stages.
 */
public final class ConversionProcedure extends OperationProcedure {
  ConversionProcedure(Operation operation) {
    super(operation);
  }

  public Upgrade upgrade() {
    return Objects.requireNonNull(operation.upgrade());
  }

  @Override
  public ReplicaOperations.Outcome admit(Situation at, Supplier<DrillAdmission.Facts> facts) {
    return ReplicaOperations.resolve(operation, at, false, this::admitIn);
  }

  private ReplicaOperations.Outcome admitIn(ReplicaOperations replicas) {
    Epoch epoch = replicas.at.agreed().group(replicas.group).epoch();
    boolean link =
        replicas.heard.reports().values().stream()
            .anyMatch(report -> report.follows(epoch) && !report.wiped());
    return UpgradeAdmission.resolve(
        operation, replicas, link, () -> missingNode(replicas.at, replicas.group));
  }

  private static @Nullable String missingNode(Situation at, GroupName group) {
    SortedSet<NodeName> absent = RolloutTurn.runners(at, group);
    at.heard().fresh(at.now(), at.settings().patience()).stream()
        .filter(peer -> !at.agreed().spec().nodeMaintenance().containsKey(peer.id()))
        .forEach(peer -> absent.remove(peer.card().name()));
    return absent.isEmpty() ? null : new RolloutFailure.NodeMissing(absent.first(), group).words();
  }

  @Override
  boolean allowsRollback() {
    return false;
  }

  @Override
  public boolean needsWayBack() {
    return true;
  }

  @Override
  public ServiceChange.@Nullable Kind step() {
    return upgrade().step();
  }

  @Override
  RolloutPreview preview(RolloutPreview.Input input) {
    return new RolloutPreview(
        ConversionSteps.plan(operation),
        ConversionSteps.interruptions(input.at(), operation, input.plans().values()),
        List.of(),
        null,
        new ImpactScope()
            .restart(
                Objects.requireNonNull(operation.group()),
                Objects.requireNonNull(operation.node()),
                true,
                _ -> true));
  }

  @Override
  public boolean installsRevision() {
    return true;
  }

  @Override
  public Target target(long id, Revision revision, long highest, RolloutOptions options) {
    return Target.of(Target.Mode.ROLL_OUT, id, revision, highest, options).with(operation);
  }

  @Override
  public DefinitionLog begin(
      DefinitionLog log, Revision revision, Rollout.Start start, boolean restorable) {
    return log.begin(revision, operation, start);
  }

  @Override
  boolean advance(RolloutTurn turn, RolloutRecord record, HealthChecks health) {
    health.before.take(turn);
    return new ConversionRollout(turn, record, health).advance() && record.mayFinish(turn);
  }

  /** Nothing but the agreed state decides how a withdrawal ends. */
  @Override
  boolean failsAtObstacle() {
    return upgrade().stage() != Upgrade.Stage.WITHDRAW;
  }

  @Override
  boolean managesHolds() {
    return true;
  }

  @Override
  public Map<GroupName, NodeName> convertedNodes() {
    return operation.node() == null
        ? Map.of()
        : Map.of(Objects.requireNonNull(operation.group()), operation.node());
  }

  @Override
  List<RolloutStep> steps(
      RolloutTurn turn, RolloutRecord record, HealthChecks health, boolean finished) {
    return ConversionSteps.of(turn, finished);
  }

  @Override
  DefinitionLog onFailure(DefinitionLog log, RolloutFailure why) {
    String earlier = Objects.requireNonNull(log.rollout()).failure();
    return why instanceof RolloutFailure.UpgradeReturned
        ? log.stopped(Objects.requireNonNullElse(earlier, why.words()), true)
        : onStop(log, why.words());
  }

  @Override
  DefinitionLog onStop(DefinitionLog log, String why) {
    return switch (upgrade().stage()) {
      // SAFETY D12: only the scheduler can tell whether the grant has been made.
      case GRANT -> log.continuing(operation.in(Upgrade.Stage.WITHDRAW), why);
      case WITHDRAW -> log;
      case FOLLOW, FINISH ->
          log.stopped(
              ("version %s counts, and the standbys get it by themselves, but its statistics and"
                      + " its backup may be missing, so run `koi replica backup`: %s")
                  .formatted(upgrade().to(), why),
              false);
      case DESCRIBE, NODES, PREPARE, STOP, CONVERT -> log.stopped(why, true);
    };
  }
}
