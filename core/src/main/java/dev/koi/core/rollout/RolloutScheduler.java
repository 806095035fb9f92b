package dev.koi.core.rollout;

import dev.koi.core.drill.Drill;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides, on the leader, how the nodes reach one {@link Target}. It compares what each node still
 * has to do with the agreed state and the reports, so a new leader continues without a record of
 * the steps. The order is:
 *
 * <ol>
 *   <li>the services of new groups, which nothing runs yet;
 *   <li>the settings ({@link SettingsRollout});
 *   <li>the services of each group ({@link GroupRollout}), all groups side by side.
 * </ol>
 *
 * A restore, a conversion and a drill have their own order ({@link RestoreRollout}, {@link
 * ConversionRollout}, {@link DrillRollout}).
 */
public final class RolloutScheduler {

  /** How long nodes that catch up or take back wait for another one to make its plan. */
  private static final Duration PLAN_PATIENCE = Duration.ofSeconds(5);

  private static final List<Operation.Verb> ON_ONE_NODE =
      List.of(Operation.Verb.BACKUP, Operation.Verb.REINIT, Operation.Verb.PRUNE);

  private final Target target;
  final RolloutRecord record = new RolloutRecord();
  private final HealthChecks health;
  private @Nullable RolloutTurn latest;
  private boolean finished;

  public RolloutScheduler(Target target) {
    this(target, new HealthChecks(target.options(), false, new Baseline(null)));
  }

  /** With the faults that were stored when the roll-out began; null if none were. */
  public RolloutScheduler(Target target, @Nullable List<PriorFault> faults) {
    this(target, new HealthChecks(target.options(), false, new Baseline(faults)));
  }

  private RolloutScheduler(Target target, HealthChecks health) {
    this.target = target;
    this.health = health;
  }

  /** For a preview: every check passes, no wait lasts, and the user agrees to everything. */
  static RolloutScheduler assumingHealth(Target target) {
    RolloutOptions options =
        RolloutOptions.of(target.options().inPlace(), true, 0, 0)
            .withPerson(target.options().hasPerson());
    return new RolloutScheduler(
        target.with(options), new HealthChecks(options, true, new Baseline(null)));
  }

  /**
   * The next actions. Call it again only when they have taken effect.
   *
   * @param progress of every node that is heard and knows definitions
   */
  public List<RolloutAction> decide(Situation at, Holds holds, Map<NodeId, NodeProgress> progress) {
    RolloutTurn turn = new RolloutTurn(at, target, holds, progress);
    latest = turn;
    new ManualHolds(turn, record, health).advance();
    Drill drill = target.drill();
    for (RolloutTurn.Node node : turn.nodes) {
      String obstacle = node.progress().obstacle();
      if (obstacle != null
          && !withdraws()
          && (drill == null || drill.stage() != Drill.Stage.BACK)) {
        turn.fail(new RolloutFailure.Refused(node.name(), obstacle));
      }
    }
    if (turn.actions.isEmpty()
        && (drill != null
            ? new DrillRollout(turn, record, health).advance()
            : (target.converts() || hasAllPlans(turn)) && advance(turn) && mayFinish(turn))) {
      finished = true;
      Operation operation = target.operation();
      if (operation != null && operation.isRolling()) {
        record.skipAbsent(turn, operation);
      }
      turn.actions.add(new RolloutAction.Finish());
    }
    record.endTurn();
    for (RolloutAction action : turn.actions) {
      if (action instanceof RolloutAction.Fail) {
        return List.of(action);
      }
    }
    // Each was made from the same holds, so only one can be stored. The others are decided again.
    List<RolloutAction> actions = new ArrayList<>(turn.actions);
    actions.removeIf(RolloutAction.Hold.class::isInstance);
    turn.actions.stream()
        .filter(RolloutAction.Hold.class::isInstance)
        .limit(1)
        .forEach(actions::add);
    return actions;
  }

  /** As of the latest decision. */
  public List<RolloutStep> steps() {
    if (latest == null) {
      return List.of();
    }
    if (target.converts()) {
      return ConversionSteps.of(latest, finished);
    }
    return target.restores()
        ? new RestoreRollout(latest, record, health).steps(finished)
        : record.steps(latest);
  }

  /** Nothing but the agreed state decides how that ends. */
  private boolean withdraws() {
    Upgrade upgrade = target.operation() == null ? null : target.operation().upgrade();
    return upgrade != null && upgrade.stage() == Upgrade.Stage.WITHDRAW;
  }

  /** A node without a plan may be in the middle of a step that an earlier leader ordered. */
  private boolean hasAllPlans(RolloutTurn turn) {
    Duration patience = turn.isStrict() ? target.options().ready() : PLAN_PATIENCE;
    boolean all = true;
    for (Peer peer : turn.undecided) {
      boolean late = record.hasWaited("plan " + peer.id(), patience, turn.at.now());
      if (late) {
        turn.fail(new RolloutFailure.NoAnswer(peer.card().name()));
      }
      all &= late && !turn.isStrict();
    }
    return all;
  }

  /** A node without a plan may still be installing what is taken back. */
  private boolean mayFinish(RolloutTurn turn) {
    return !awaitsOnlyNode(turn)
        && turn.holds.isEmpty()
        && (turn.undecided.isEmpty()
            || record.hasWaited("last plan", target.options().ready(), turn.at.now()));
  }

  /** The others have nothing to do, so its silence would pass for the end of the work. */
  private boolean awaitsOnlyNode(RolloutTurn turn) {
    Operation operation = target.operation();
    NodeName node =
        operation != null && ON_ONE_NODE.contains(operation.verb()) ? operation.node() : null;
    if (node == null || !turn.isStrict() || turn.named(node) != null) {
      return false;
    }
    if (record.hasWaited("only node", target.options().ready(), turn.at.now())) {
      turn.fail(new RolloutFailure.NoAnswer(node));
    }
    return true;
  }

  /** Returns whether all is done. */
  private boolean advance(RolloutTurn turn) {
    if (target.handsBack()) {
      return new HandBackRollout(turn, record).advance();
    }
    health.before.take(turn);
    if (target.converts()) {
      return new ConversionRollout(turn, record, health).advance();
    }
    if (target.restores()) {
      return new RestoreRollout(turn, record, health).advance();
    }
    if (turn.at.agreed().maintenance()) {
      turn.groups().forEach(group -> health.skip(group, turn.at.now()));
      return turn.nodes.stream().allMatch(node -> node.plan().isEmpty());
    }
    boolean prepared = true;
    for (GroupName group : turn.groups()) {
      List<RolloutTurn.Node> pending = turn.pending(group);
      if (!turn.at.agreed().spec().isDeclared(group)
          && !pending.isEmpty()
          && pending.stream().allMatch(node -> addsOnly(node, group))) {
        new GroupRollout(turn, record, health, group).advance();
        prepared = false;
      }
    }
    if (!prepared || !new SettingsRollout(turn, record, health).advance()) {
      return false;
    }
    boolean done = true;
    for (GroupName group : turn.groups()) {
      done &= new GroupRollout(turn, record, health, group).advance();
    }
    return done;
  }

  private static boolean addsOnly(RolloutTurn.Node node, GroupName group) {
    return Objects.requireNonNull(node.plan().change(group)).onlyAdds();
  }
}
