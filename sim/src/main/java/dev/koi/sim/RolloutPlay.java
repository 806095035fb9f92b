package dev.koi.sim;

import dev.koi.config.GroupConfig;
import dev.koi.core.agreed.Agreed;
import dev.koi.core.name.GroupName;
import dev.koi.core.rollout.DefinitionLog;
import dev.koi.core.rollout.Rollout;
import dev.koi.node.daemon.Inspection;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Rounds of changes to the cluster definition: one without faults, one with a crash, one in a
 * cluster that has a fault already, or many during the usual faults. After each round the nodes
 * must reach the current revision by themselves.
 */
final class RolloutPlay implements Play {

  /** {@link Seasons#MASTER_WITHIN}, a roll-out, and one pause before a move is tried again. */
  private static final long SETTLES_WITHIN = Duration.ofMinutes(4).toNanos();

  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final long LOOK = 500 * Stage.MILLI;

  /** A service that has failed is started again within this time. */
  private static final long SETTLED = Setup.RECOVERY.plusSeconds(1).toNanos();

  /** For so long after faults, the leader may still avoid a node or learn of an order. */
  private static final long AFTERMATH = 12 * SECOND;

  /** A round with a {@link RolloutFault} takes about a minute, which would fill a short run. */
  private static final long FIRST_FAULT = 90 * SECOND;

  /** Until the checks have found a {@link RolloutFault}. */
  private static final long FAULT_SHOWS = 12 * SECOND;

  private final Scene scene;
  private final Stage stage;
  private final Chaos chaos;
  private final Faults faults;
  private final Chance chance;
  private final RolloutClient client;
  private final RolloutOperator operator;
  private final RolloutOrder order;
  private final @Nullable SimReplication data;

  private @Nullable RolloutTrial trial;
  private @Nullable RolloutFault fault;
  private long round;
  private long calmSince;
  private long wellSince;
  private long notBefore;
  private long pardonDue;
  private long counted;
  private long mustPass;
  private int acknowledged;

  /** Whether a person may have ordered manual mode or maintenance in this round. */
  private boolean ordered;

  RolloutPlay(Scene scene, Stage stage, Chaos chaos, Faults faults, Chance chance) {
    this.scene = scene;
    this.stage = stage;
    this.chaos = chaos;
    this.faults = faults;
    this.chance = chance;
    client = new RolloutClient(stage, chance.fork());
    operator = new RolloutOperator(scene, client);
    order = new RolloutOrder(scene, stage);
    for (SimNode node : stage.nodes()) {
      node.installation().copy =
          new SimCopy(scene, node, operator.definitions, order, chance.fork());
    }
    data =
        scene.shape().isReplicated()
            ? new SimReplication(scene, stage.nodes(), stage.network(), chance.fork())
            : null;
    SimProbes probes = new SimProbes(scene, stage, data, new Chance(0));
    stage.nodes().forEach(node -> node.installation().probes = probes);
  }

  @Override
  public void begin() {
    if (data != null) {
      data.begin();
    }
    stage.nodes().forEach(node -> stage.after(chance.anyMillis(1, 500), () -> stage.start(node)));
    stage.after(5 * SECOND, this::calm);
  }

  // Rounds.

  private void round(DefinitionLog log) {
    Chance own = chance.fork();
    int kind = own.between(0, 9);
    ordered = false;
    trial = null;
    order.end();
    if (kind < 3) {
      storm(own);
      return;
    }
    if ((kind == 5 || kind == 8) && scene.now() >= FIRST_FAULT) {
      drill(log, kind == 5, own);
      return;
    }
    boolean sick = (kind == 6 || kind == 9) && scene.now() >= FIRST_FAULT;
    fault = sick ? RolloutFault.draw(stage, data != null, own) : null;
    if (fault == null) {
      List<RolloutOperator.Change> changes =
          own.once(0.15)
              ? List.of(goodChange(log, own), goodChange(log, own))
              : List.of(operator.draw(log, own));
      beginTrial(log, changes, kind < 7, own);
    } else {
      // Without a standby that can be promoted, only the master could show the flaw of a bad
      // change.
      RolloutOperator.Change change =
          fault.broken == null ? goodChange(log, own) : operator.draw(log, own);
      stage.after(FAULT_SHOWS, () -> beginTrial(log, List.of(change), kind < 7, own));
    }
  }

  /** A drill that nothing disturbs must pass, unless it is refused. */
  private void drill(DefinitionLog log, boolean crashes, Chance own) {
    RolloutOperator.Change change = operator.drill(log, own);
    mustPass = crashes ? 0 : change.request().id();
    operator.run(change, _ -> {});
    if (crashes) {
      long at = own.millis(100, 10_000);
      stage.strike(at, "a node is lost in a drill", () -> crash(own));
      stage.after(at + own.anyMillis(100, 8_000), this::calm);
    } else {
      calm();
    }
  }

  private RolloutOperator.Change goodChange(DefinitionLog log, Chance own) {
    return operator.apply(log, SimDefinition.Flaw.NONE, own);
  }

  private void beginTrial(
      DefinitionLog log, List<RolloutOperator.Change> changes, boolean crashes, Chance own) {
    RolloutTrial next = new RolloutTrial(stage, operator, log, changes);
    trial = next;
    order.begin(next.masters());
    changes.forEach(change -> operator.run(change, answer -> next.answered(change, answer)));
    watch(next);
    if (crashes) {
      long at = own.once(0.3) ? own.anyMillis(10, 1_000) : own.millis(500, 4_000);
      stage.strike(at, "a node is lost in a roll-out", () -> crash(next, own));
      stage.after(at + own.anyMillis(100, 8_000), this::calm);
    } else {
      calm();
    }
  }

  private void watch(RolloutTrial which) {
    if (which.equals(trial)) {
      which.watch();
      stage.after(20 * Stage.MILLI, () -> watch(which));
    }
  }

  private void crash(RolloutTrial during, Chance own) {
    during.disturbed = true;
    crash(own);
  }

  private void crash(Chance own) {
    SimNode chosen = own.once(0.5) ? stage.leader() : own.once(0.5) ? stage.master() : null;
    SimNode node = chosen == null ? own.pick(stage.nodes()) : chosen;
    order.lost(node);
    if (own.once(0.5)) {
      node.crash();
    } else {
      node.killDaemon();
    }
  }

  private void storm(Chance own) {
    ordered =
        scene.shape().faults().contains(Fault.ORDER)
            || scene.shape().faults().contains(Fault.MAINTENANCE);
    chaos.begin();
    operate(++round, own.fork());
    long length = own.millis(5_000, 30_000);
    notBefore = scene.now() + length + AFTERMATH;
    stage.after(length, this::calm);
  }

  private void operate(long during, Chance draws) {
    if (round != during) {
      return;
    }
    Chance own = draws.fork();
    if (faults.strike("g", () -> "a command about the definition")) {
      boolean drills = scene.now() >= FIRST_FAULT && own.once(0.3);
      client.readLog(log ->
          operator.run(drills ? operator.drill(log, own) : operator.draw(log, own), _ -> {}));
    }
    stage.after(draws.anyMillis(100, 8_000), () -> operate(during, draws));
  }

  // Recovery.

  private void calm() {
    round++;
    chaos.cease();
    calmSince = scene.now();
    wellSince = calmSince;
    acknowledged = data == null ? 0 : data.acknowledged();
    look(round);
  }

  private void look(long during) {
    if (round != during) {
      return;
    }
    chaos.mend();
    if (client.isIdle()) {
      client.readLog(this::judge);
    } else if (scene.now() - calmSince > SETTLES_WITHIN) {
      complain("a command is not answered");
    }
    stage.after(LOOK, () -> look(during));
  }

  private void judge(DefinitionLog log) {
    long now = scene.now();
    count(log.rollout());
    if (fault != null && !log.isRollingOut()) {
      fault.end();
      fault = null;
    }
    SimDefinition current = operator.definition(log.currentRevision());
    boolean stuck =
        !log.isRollingOut() && (current.isBad() || log.currentRevision().failure() != null);
    if (stuck && trial == null) {
      operator.run(goodChange(log, chance.fork()), _ -> {});
    }
    // A manual mode that a roll-out has begun is the roll-out's to end.
    if (ordered
        && log.holds().isEmpty()
        && now >= pardonDue
        && stage.nodes().stream().anyMatch(Seasons::isBound)) {
      chaos.pardon();
      pardonDue = now + 2 * SECOND;
    }
    String missing = missing(log, current);
    if (missing != null) {
      wellSince = now;
    }
    if (trial != null && (stuck || now - wellSince > SETTLED)) {
      String mistake = trial.mistake(log);
      if (mistake != null) {
        complain(trial + ": " + mistake);
      }
      scene.tally().trials += trial.disturbed ? 0 : 1;
    }
    if (now - wellSince > SETTLED && now >= notBefore) {
      scene.tally().settled++;
      round++;
      round(log);
    } else if (missing != null && now - calmSince > SETTLES_WITHIN) {
      complain(missing + ", long after the last fault; " + log);
    }
  }

  private void count(@Nullable Rollout rollout) {
    if (rollout != null && !rollout.isUnderWay() && rollout.id() != counted) {
      counted = rollout.id();
      if (rollout.id() == mustPass && rollout.phase() != Rollout.Phase.DONE) {
        complain("a drill without faults came to " + rollout);
      }
      scene.tally().rolledOut += rollout.phase() == Rollout.Phase.DONE ? 1 : 0;
      scene.tally().takenBack += rollout.phase() == Rollout.Phase.TAKEN_BACK ? 1 : 0;
    }
  }

  /** What is not well yet; null if all is. */
  private @Nullable String missing(DefinitionLog log, SimDefinition current) {
    SimNode leader = stage.leader();
    Inspection inspection = leader == null ? null : leader.inspect();
    if (inspection == null || log.isRollingOut() || !log.holds().isEmpty() || current.isBad()) {
      return "the roll-out has not ended";
    }
    List<SimNode> nodes = stage.nodes();
    for (SimNode node : nodes) {
      if (node.inspect() == null
          || !Objects.requireNonNull(node.installation().copy).has(current)) {
        return node.name() + " lacks the current revision";
      }
    }
    if (nodes.stream().anyMatch(Seasons::isBound)) {
      return "manual mode, maintenance or a stop is in force";
    }
    for (GroupName group : current.groups().keySet()) {
      // A simulated service that has died can be promoted, and then works without a start.
      SimNode master = stage.master(group);
      if (master == null
          || nodes.stream()
              .filter(node -> node != master && node.isRunner())
              .anyMatch(standby -> !standby.scripts().isStarted(group))) {
        return group + " lacks its master or a standby";
      }
    }
    return data == null ? missingSettings(inspection.agreed(), current) : missingReplica(data);
  }

  private static @Nullable String missingSettings(Agreed agreed, SimDefinition current) {
    GroupConfig section =
        Objects.requireNonNull(current.layout())
            .parse()
            .configuration()
            .groups()
            .sections()
            .get(RolloutShape.NAMED);
    return Objects.requireNonNull(section).spec().equals(agreed.spec().group(RolloutShape.NAMED))
        ? null
        : "the agreed settings are not those of the current revision";
  }

  private @Nullable String missingReplica(SimReplication replicas) {
    SimReplica master = replicas.master();
    for (SimReplica replica : replicas.replicas()) {
      if (replica != master && !(replica.streams() && replica.hasFollowed())) {
        return replica.name() + " does not replicate";
      }
    }
    return replicas.acknowledged() > acknowledged ? null : "no writes are acknowledged";
  }

  private void complain(String what) {
    scene.oracle().violated(scene.now(), what + Seasons.beliefs(stage.nodes()));
  }
}
