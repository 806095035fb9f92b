package dev.koi.core.rollout;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The owner of one kind of roll-out: how it is planned, how it advances, and what its failure
 * means. It is derived from the stored {@link Operation}, has no state, and is never stored itself.
 */
public abstract sealed class Procedure permits ApplyProcedure, OperationProcedure {
  Procedure() {}

  /** The only place that classifies an operation. Without one, a revision is rolled out. */
  public static Procedure of(@Nullable Operation operation) {
    if (operation == null) {
      return new ApplyProcedure();
    }
    return switch (operation.verb()) {
      case RESTART, RELOAD -> new RollingProcedure(operation);
      case REINIT -> new ReinitProcedure(operation);
      case PRUNE -> new PruneProcedure(operation);
      case BACKUP -> new BackupProcedure(operation);
      case RESTORE -> new RestoreProcedure(operation);
      case HAND_BACK -> new HandBackProcedure(operation);
      case DRILL -> new DrillProcedure(operation);
      case UPGRADE ->
          switch (Objects.requireNonNull(operation.upgrade()).stage()) {
            case DESCRIBE -> new UpgradeInquiryProcedure(operation);
            case NODES -> new NodeUpgradeProcedure(operation);
            case PREPARE, STOP, CONVERT, GRANT, WITHDRAW, FOLLOW, FINISH ->
                new ConversionProcedure(operation);
          };
    };
  }

  public static Procedure of(Target target) {
    return of(target.operation());
  }

  /** What each node that it concerns does with the one service; null if there is no such step. */
  public abstract ServiceChange.@Nullable Kind step();

  /** What it would do. */
  abstract RolloutPreview preview(RolloutPreview.Input input);

  /** Adds the next actions to the turn, and returns whether all is done. */
  abstract boolean advance(RolloutTurn turn, RolloutRecord record, HealthChecks health);

  /** Whether it makes a new revision the current one. If not, the methods ignore their revision. */
  public abstract boolean installsRevision();

  /** What the nodes work towards while it runs. */
  public abstract Target target(long id, Revision revision, long highest, RolloutOptions options);

  /** The log once it has begun; {@code restorable} as in {@link DefinitionLog#begin}. */
  public abstract DefinitionLog begin(
      DefinitionLog log, Revision revision, Rollout.Start start, boolean restorable);

  /** The user's order, as the event log shows it. */
  public abstract String describe(Revision revision);

  /** Below this feature level the leader does not ask the nodes for their plans. */
  public int requiredLevel() {
    return FeatureLevel.DEFINITION;
  }

  /** Whether any node has something to do. */
  public boolean hasWork(Collection<NodePlan> plans) {
    return !plans.stream().allMatch(NodePlan::isEmpty);
  }

  /** Whether it is answered as unchanged, and never begins, although nodes have steps. */
  public boolean changesNothing(RolloutPreview preview) {
    return false;
  }

  /** Whether it may begin only if a failure can return to the current revision. */
  public boolean needsWayBack() {
    return false;
  }

  /** Whether the revisions before it still fit the data once it has run. */
  boolean allowsRollback() {
    return true;
  }

  /** Whether nodes without a step may explain in warnings that it was done earlier. */
  public boolean reportsEarlierRun() {
    return false;
  }

  /** Whether a node that was down before may stay down. It then repairs no replica either. */
  public boolean toleratesPriorFaults() {
    return false;
  }

  /** Whether it fails when a node says that it cannot do its step. */
  boolean failsAtObstacle() {
    return true;
  }

  /** Whether it begins and ends manual mode itself, in place of {@link ManualHolds}. */
  boolean managesHolds() {
    return false;
  }

  /** Whether the master comes first if its service asks for that. */
  boolean honorsMasterFirst() {
    return false;
  }

  /** Whether a node with this offer has no step, because it has the result already. */
  public boolean isReached(@Nullable UpgradeOffer offer) {
    return false;
  }

  /** For each group whose data it converts, the node that does so (SAFETY D12). */
  public Map<GroupName, NodeName> convertedNodes() {
    return Map.of();
  }

  /** Its steps as of this turn. */
  List<RolloutStep> steps(
      RolloutTurn turn, RolloutRecord record, HealthChecks health, boolean finished) {
    return record.steps(turn);
  }

  /** Its steps if the stored operation tells them; null if only the scheduler knows them. */
  public @Nullable List<RolloutStep> storedSteps() {
    return null;
  }

  /** The log after the scheduler has stopped it. */
  DefinitionLog onFailure(DefinitionLog log, RolloutFailure why) {
    return onStop(log, why.words());
  }

  /** The log after it has failed or was cancelled. */
  DefinitionLog onStop(DefinitionLog log, String why) {
    return log.stopped(why, installsRevision());
  }

  /** Continues "it was stopped" by what that means for the data; empty if nothing. */
  public String resultOfStopping(Agreed agreed) {
    return "";
  }

  /** Continues its name once it has stopped, up to the cause. */
  public String failureWords(boolean ended) {
    return ended ? " has failed: " : " has failed, and is being taken back: ";
  }
}
