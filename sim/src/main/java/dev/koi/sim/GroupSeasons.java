package dev.koi.sim;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.name.GroupName;
import dev.koi.node.daemon.Inspection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * As {@link Seasons}, for several groups. While faults strike an administrator works too.
 * Afterwards the administrator takes back all orders; then each group must get a master and keep
 * it, and one more order must have its effect and disturb no other group.
 */
final class GroupSeasons implements Play {

  /** For the orders that bring the cluster to the wanted state; an upgrade stops daemons first. */
  private static final long REPAIRED_WITHIN = Seasons.STOPS_WITHIN.plusSeconds(30).toNanos();

  /** {@link Seasons#MASTER_WITHIN}, with the longer status interval and W of profile relaxed. */
  private static final long MASTER_WITHIN = Seasons.MASTER_WITHIN.plusSeconds(40).toNanos();

  private static final long SETTLED = Duration.ofSeconds(12).toNanos();
  private static final long WATCHED = Duration.ofSeconds(16).toNanos();
  private static final long REPEAT = Duration.ofSeconds(2).toNanos();
  private static final long LOOK = Duration.ofMillis(200).toNanos();

  private final Scene scene;
  private final Stage stage;
  private final List<SimNode> nodes;
  private final Chaos chaos;
  private final Faults faults;
  private final Chance chance;
  private final GroupOperator operator;
  private final List<GroupFault> kinds = new ArrayList<>();

  /** From then on a calm completes the upgrade. */
  private final long upgradeDue;

  private final Map<GroupName, Tenure> tenures = new TreeMap<>();
  private long season;
  private long calmSince;
  private long repairedSince;
  private long ordersDue;

  /** A group's master, since it was first seen in this calm. */
  private record Tenure(SimNode node, long since) {}

  GroupSeasons(
      Scene scene, Shape.Groups groups, Stage stage, Chaos chaos, Faults faults, Chance chance) {
    this.scene = scene;
    this.stage = stage;
    this.nodes = stage.nodes();
    this.chaos = chaos;
    this.faults = faults;
    this.chance = chance;
    operator = new GroupOperator(scene, nodes, groups, chance.fork());
    upgradeDue = groups.upgrade() ? chance.millis(30_000, 90_000) : 0;
    for (GroupFault kind : GroupFault.values()) {
      boolean ofUpgrade = kind == GroupFault.BUILD_SWAP || kind == GroupFault.FINALIZE;
      if (ofUpgrade ? groups.upgrade() : kind == GroupFault.MOVE || chance.once(0.7)) {
        kinds.add(kind);
      }
    }
  }

  /**
   * The first season is calm, so that a cluster of level 1 is founded before a node is upgraded.
   */
  @Override
  public void begin() {
    nodes.forEach(node -> stage.after(chance.anyMillis(1, 4_000), () -> stage.start(node)));
    stage.after(chance.millis(4_000, 5_000), () -> calm(true));
    stage.after(LOOK, this::watchLevels);
  }

  private void storm() {
    chaos.begin();
    operate(++season);
    stage.after(chance.anyMillis(10_000, 60_000), () -> calm(chance.once(0.5)));
  }

  private void operate(long during) {
    stage.after(
        chance.anyMillis(200, 6_000),
        () -> {
          if (season != during) {
            return;
          }
          Chance own = chance.fork();
          boolean swaps = !operator.hasOrderedFinalize() && own.once(0.6);
          GroupFault fault = swaps ? GroupFault.BUILD_SWAP : own.pick(kinds);
          SimNode node = own.pick(nodes);
          if (faults.strike("g", () -> fault.plural() + ": " + node.name())) {
            scene.tally().count(fault);
            operator.act(fault, node, own);
          }
          operate(during);
        });
  }

  private void calm(boolean settles) {
    season++;
    chaos.cease();
    chaos.mend();
    if (!settles) {
      stage.after(chance.anyMillis(100, 10_000), this::storm);
      return;
    }
    calmSince = scene.now();
    repairedSince = calmSince;
    ordersDue = calmSince;
    tenures.clear();
    look();
  }

  private void look() {
    chaos.mend();
    for (SimNode node : nodes) {
      if (node.isStoppingFor(Seasons.STOPS_WITHIN)) {
        complain(node.name() + " does not stop");
      }
    }
    Agreed agreed = agreed();
    if (!isRepaired(agreed) || agreed == null) {
      repairedSince = scene.now();
      tenures.clear();
    } else if (isSettled(agreed)) {
      scene.tally().settled++;
      afterSettling(agreed);
      return;
    }
    stage.after(LOOK, this::look);
  }

  private @Nullable Agreed agreed() {
    SimNode leader = stage.leader();
    Inspection inspection = leader == null ? null : leader.inspect();
    return inspection == null ? null : inspection.agreed();
  }

  private boolean isRepaired(@Nullable Agreed agreed) {
    long now = scene.now();
    List<GroupOperator.Repair> repairs =
        agreed == null
            ? List.of(new GroupOperator.Repair("there is no leader", () -> {}))
            : operator.repairs(agreed, calmSince >= upgradeDue);
    if (!repairs.isEmpty() && now - calmSince > REPAIRED_WITHIN) {
      complain(
          "orders have no effect: " + repairs.stream().map(GroupOperator.Repair::what).toList());
    }
    if (!repairs.isEmpty() && now >= ordersDue) {
      repairs.forEach(repair -> repair.step().run());
      ordersDue = now + REPEAT;
    }
    return repairs.isEmpty();
  }

  private boolean isSettled(Agreed agreed) {
    long now = scene.now();
    GroupLayout layout = operator.wanted();
    List<GroupName> running =
        agreed.level() >= FeatureLevel.GROUPS ? layout.groups() : List.of(GroupName.DEFAULT);
    List<String> missing = new ArrayList<>();
    boolean settled = true;
    for (GroupName group : running) {
      SimNode master = stage.master(group);
      Tenure tenure = tenures.get(group);
      if (tenure != null && tenure.node != master) {
        // Failback and late guards (SAFETY G6) move a healthy master.
        boolean mayMove =
            layout.failsBack(group) || nodes.stream().anyMatch(SimNode::hadLateGuards);
        if (now - tenure.since > SETTLED && !mayMove) {
          complain("the settled master of " + group + " was lost without a fault");
        }
        tenures.remove(group);
      }
      if (master == null || !layout.allows(group, master)) {
        missing.add(group + " has no master among its runners");
      } else {
        settled &=
            now - tenures.computeIfAbsent(group, _ -> new Tenure(master, now)).since > WATCHED;
      }
    }
    for (GroupName group : GroupLayout.NAMES) {
      if (!running.contains(group) && stage.isPromotedAnywhere(group)) {
        missing.add(group + " is promoted though it is not declared");
      }
    }
    if (!missing.isEmpty() && now - repairedSince > MASTER_WITHIN) {
      complain(String.join(", ", missing) + ", long after the last fault");
    }
    return settled && missing.isEmpty();
  }

  private void afterSettling(Agreed agreed) {
    if (agreed.level() < FeatureLevel.GROUPS || nodes.stream().anyMatch(SimNode::hadLateGuards)) {
      storm();
      return;
    }
    GroupTrial trial = GroupTrial.begin(scene.shape(), stage, operator, chance.fork());
    scene.trace().say("operator", trial::toString);
    follow(trial, scene.now());
  }

  private void follow(GroupTrial trial, long since) {
    chaos.mend();
    GroupName disturbed = trial.disturbed();
    if (disturbed != null) {
      complain(trial + " has disturbed " + disturbed);
    } else if (trial.isDone()) {
      scene.tally().trials++;
      storm();
    } else if (scene.now() - since > MASTER_WITHIN) {
      complain(trial + " has no effect");
    } else {
      stage.after(LOOK / 10, () -> follow(trial, since));
    }
  }

  /**
   * No named group runs on a daemon of level 1, nor anywhere before the level was ordered to rise.
   */
  private void watchLevels() {
    for (SimNode node : nodes) {
      if (!operator.hasOrderedFinalize()
          || node.installation().runningLevel() < FeatureLevel.GROUPS) {
        for (GroupName group : GroupLayout.NAMES) {
          if (node.scripts().isPromoted(group)) {
            complain(group + " is promoted on " + node.name() + " at feature level 1");
          }
        }
      }
    }
    stage.after(LOOK, this::watchLevels);
  }

  private void complain(String what) {
    scene.oracle().violated(scene.now(), what + Seasons.beliefs(nodes));
  }
}
