package dev.koi.core.rollout;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.elector.Candidates;
import dev.koi.core.elector.Preparation;
import dev.koi.core.elector.PrepareRules;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import java.time.Duration;
import java.util.Objects;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Decides the next step of an {@link Upgrade} that converts the master's data (SAFETY D12). */
final class ConversionRollout {

  /** Clients may be paused, so the old version returns soon if a node falls silent or lags. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private final RolloutTurn turn;
  private final RolloutRecord record;
  private final HealthChecks health;
  private final Operation operation;
  private final Upgrade upgrade;
  private final GroupName group;
  private final GroupState state;

  /** The master at the beginning, whose data is converted. */
  private final NodeName name;

  private final RolloutTurn.@Nullable Node node;

  ConversionRollout(RolloutTurn turn, RolloutRecord record, HealthChecks health) {
    this.turn = turn;
    this.record = record;
    this.health = health;
    this.operation = Objects.requireNonNull(turn.target.operation());
    this.upgrade = Objects.requireNonNull(operation.upgrade());
    this.group = Objects.requireNonNull(operation.group());
    this.state = turn.at.agreed().group(group);
    this.name = Objects.requireNonNull(operation.node());
    this.node = turn.named(name);
  }

  /** Returns whether all is done. */
  boolean advance() {
    if (upgrade.isBeforeGrant() && !state.epoch().equals(upgrade.epoch())) {
      if (isConversionGranted()) {
        enter(Upgrade.Stage.FOLLOW);
      } else {
        turn.fail(new RolloutFailure.UpgradeReturned(group));
      }
    } else if (upgrade.stage() == Upgrade.Stage.WITHDRAW) {
      withdraw();
    } else if (turn.at.agreed().maintenance(group)) {
      health.skip(group, turn.at.now());
    } else if (upgrade.stage() == Upgrade.Stage.FINISH) {
      return finish();
    } else if (upgrade.stage() == Upgrade.Stage.FOLLOW) {
      follow();
    } else if (node == null) {
      boolean plans = turn.undecided.stream().anyMatch(peer -> peer.card().name().equals(name));
      if ((plans || upgrade.isInFirstStage())
          ? hasWaited("plan", ready())
          : hasWaited("master", PATIENCE)) {
        turn.fail(new RolloutFailure.NoAnswer(name));
      }
    } else if (!turn.isRunning(group)) {
      switch (upgrade.stage()) {
        case PREPARE -> prepare(node);
        case STOP -> stop(node);
        case CONVERT -> convert(node);
        case GRANT -> grant(node);
        case DESCRIBE, NODES, WITHDRAW, FOLLOW, FINISH -> throw new AssertionError(upgrade);
      }
    }
    return false;
  }

  /** A node that has not prepared could not follow the new version later. */
  private void prepare(RolloutTurn.Node master) {
    SortedSet<NodeName> absent = turn.absentRunners(group);
    if (!turn.pending(group).isEmpty()) {
      turn.pending(group).forEach(each -> install(each, true));
    } else if (!absent.isEmpty()) {
      if (hasWaited("runners", ready())) {
        turn.fail(new RolloutFailure.NodeMissing(absent.first(), group));
      }
    } else if (turn.holds.of(group) == null) {
      turn.hold(
          turn.holds.with(
              new Holds.Manual(group, master.id(), state.epoch(), turn.target.token())));
    } else {
      enter(Upgrade.Stage.STOP);
    }
  }

  /** Manual mode with the holder as its target is a demotion that is prepared like a move. */
  private void stop(RolloutTurn.Node master) {
    if (!state.manual()) {
      Preparation.Cause cause = PrepareRules.failure(turn.at, group, true);
      if (!record.stopped.add(group) && cause != null) {
        turn.fail(new RolloutFailure.NotStopped(group, PrepareRules.words(turn.at, cause)));
      } else {
        turn.steer(group, true, master.id());
      }
    } else if (state.holder() == null) {
      Position all = answer(master);
      if (all == null || all.isZero() || isWiped(master)) {
        if (hasWaited("position", ready())) {
          turn.fail(
              new RolloutFailure.NotHealthy(name, group, ready(), "it has no final position"));
        }
      } else if (!upgrade.link() || hasCopy(master, all)) {
        enter(Upgrade.Stage.CONVERT);
      } else if (hasWaited("copy", PATIENCE)) {
        turn.fail(new RolloutFailure.NoCurrentStandby(group));
      }
    }
  }

  private boolean hasCopy(RolloutTurn.Node master, Position all) {
    return turn
        .at
        .heard()
        .freshReporting(group, turn.at.now(), turn.at.settings().patience())
        .stream()
        .filter(peer -> !peer.id().equals(master.id()))
        .map(peer -> replica(peer.group(group)))
        .anyMatch(replica ->
            replica != null
                && replica.lineage().equals(state.epoch())
                && !replica.wiped()
                && all.equals(answer(replica)));
  }

  private void convert(RolloutTurn.Node master) {
    if (!state.manual()) {
      turn.steer(group, true, null);
    } else if (master.plan().change(group) != null) {
      install(master, false);
    } else {
      enter(Upgrade.Stage.GRANT);
    }
  }

  /**
   * Without manual mode, a grant to a standby could come before the consent, which would then move
   * the group to the converted node and lose that standby's writes.
   */
  private void grant(RolloutTurn.Node master) {
    if (!state.manual() && !hasConsent(master)) {
      turn.steer(group, true, null);
    } else {
      consent(master);
    }
    if (hasWaited("grant", ready())) {
      turn.fail(new RolloutFailure.NoMaster(group, ready()));
    }
  }

  private boolean hasConsent(RolloutTurn.Node master) {
    return !state.manual() && state.acceptsLoss() && master.id().equals(state.target());
  }

  /** Only the position 0 shows that the answer is about converted data which was never promoted. */
  private void consent(RolloutTurn.Node master) {
    Message.Report latest = master.peer().report();
    if (latest == null || latest.sequence() < master.progress().report()) {
      return;
    }
    GroupHealth found = GroupHealth.of(turn.at, group, master.peer());
    if (found.state() == GroupHealth.State.FAILED) {
      turn.fail(new RolloutFailure.ServiceFailed(name, group, found.why()));
    } else if (Position.ZERO.equals(answer(master))
        && !hasConsent(master)
        && Candidates.mayServe(
            Candidates.forOrder(turn.at).fitnessApartFromData(master.peer(), group))) {
      turn.actions.add(
          new RolloutAction.Steer(new Change.Steered(group, false, master.id(), true)));
    }
  }

  private void withdraw() {
    if (!state.manual() || state.acceptsLoss()) {
      turn.steer(group, true, null);
    } else {
      turn.fail(new RolloutFailure.UpgradeReturned(group));
    }
  }

  private boolean isConversionGranted() {
    ReplicaSet set = state.replicas();
    return set != null
        && set.master().name().equals(name)
        && set.history().stream()
            .anyMatch(
                branch -> branch.epoch().isAfter(upgrade.epoch()) && branch.position().isZero());
  }

  /**
   * The standbys keep the old version until the new one serves, as the way back from a lost node.
   */
  private void follow() {
    Holds.Manual hold = turn.holds.of(group);
    ReplicaSet set = state.replicas();
    RolloutTurn.Node master = set == null ? null : turn.named(set.master().name());
    if (hold != null) {
      turn.hold(turn.holds.without(hold));
    } else if (set == null || master == null) {
      return;
    } else if (master.plan().change(group) != null) {
      turn.fail(new RolloutFailure.UpgradeReturned(group));
    } else if (set.promoted()) {
      enter(Upgrade.Stage.FINISH);
    } else if (state.holder() == null && master.name().equals(name) && !state.manual()) {
      consent(master);
    }
  }

  /** A standby that returns meanwhile gets the new revision too. */
  private boolean finish() {
    boolean done = turn.undecided.isEmpty() && GroupHealth.isPromoted(turn.at, group);
    for (RolloutTurn.Node each : turn.pending(group)) {
      boolean restarts = Objects.requireNonNull(each.plan().change(group)).stopsGroup();
      boolean isMaster = state.isHeldBy(each.id());
      if (restarts && isMaster) {
        turn.fail(new RolloutFailure.BecameMaster(each.name(), group));
      } else if (restarts || isMaster) {
        done = false;
        if (!each.progress().running().contains(group)
            && (restarts || GroupHealth.isPromoted(turn.at, group))) {
          install(each, isMaster);
        }
      }
    }
    if (!done || turn.isRunning(group)) {
      return false;
    }
    for (RolloutTurn.Node each : turn.nodes) {
      if (replica(each.peer().group(group)) != null) {
        HealthChecks.Result result =
            health.check(turn, group, each.peer(), each.progress().report());
        if (result.failure() != null) {
          turn.fail(result.failure());
        }
        done &= result.passed();
      }
    }
    return done;
  }

  private void install(RolloutTurn.Node on, boolean onMaster) {
    turn.actions.add(new RolloutAction.Install(on.id(), group, onMaster));
  }

  private void enter(Upgrade.Stage next) {
    turn.actions.add(new RolloutAction.Advance(operation.in(next)));
  }

  private Duration ready() {
    return turn.target.options().ready();
  }

  private boolean hasWaited(String what, Duration limit) {
    return record.hasWaited(what, limit, turn.at.now());
  }

  private boolean isWiped(RolloutTurn.Node on) {
    ReplicaReport replica = replica(on.peer().group(group));
    return replica != null && replica.wiped();
  }

  private static @Nullable ReplicaReport replica(@Nullable GroupReport report) {
    return report == null ? null : report.replica();
  }

  private @Nullable Position answer(RolloutTurn.Node on) {
    ReplicaReport replica = replica(on.peer().group(group));
    return replica == null ? null : answer(replica);
  }

  /** Its final position for the present vacancy; null if it has given none. */
  private @Nullable Position answer(ReplicaReport replica) {
    ReplicaReport.FinalAnswer answer = replica.answer();
    return answer != null && answer.vacancy().equals(state.epoch()) ? answer.position() : null;
  }
}
