package dev.koi.sim;

import dev.koi.core.lease.Profile;
import dev.koi.core.message.Action;
import dev.koi.core.name.GroupName;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.node.daemon.Inspection;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Each round has a storm of the usual faults, or none, and then keeps some faults for good. {@link
 * ProgressOracle} requires the healthy part of the cluster to go on.
 */
final class ProgressPlay implements Play {

  private static final long SECOND = 1_000 * Stage.MILLI;
  private static final long LOOK = 50 * Stage.MILLI;

  /**
   * As in {@link ReplicaSeasons}: after a storm, scripts that have failed wait for their next
   * attempt.
   */
  private static final long RECOVERS_WITHIN = 90 * SECOND;

  private static final long FAULTS_BEGIN_WITHIN = 8 * SECOND;

  /**
   * Orders and a lost journal would change who may serve or vote, and no lease covers lost guards.
   */
  private static final Set<Fault> STORM =
      EnumSet.of(
          Fault.CUT,
          Fault.ONE_WAY_CUT,
          Fault.ISOLATION,
          Fault.SPLIT,
          Fault.BAD_NETWORK,
          Fault.MACHINE_CRASH,
          Fault.DAEMON_KILLED,
          Fault.PAUSE,
          Fault.SLOW_DISK,
          Fault.SERVICE_DEATH);

  private final Scene scene;
  private final Stage stage;
  private final Chaos chaos;
  private final Chance chance;
  private final SimReplication data;

  ProgressPlay(Scene scene, Stage stage, Chaos chaos, Chance chance) {
    this.scene = scene;
    this.stage = stage;
    this.chaos = chaos;
    this.chance = chance;
    this.data = new SimReplication(scene, stage.nodes(), stage.network(), chance.fork());
  }

  /**
   * The voters of the scenarios {@code replicas} and {@code zones}, mostly with a group that is
   * suspended.
   */
  static Shape shape(Chance chance) {
    Shape voters = chance.once(0.25) ? ReplicaShape.drawZones(chance) : ReplicaShape.draw(chance);
    Shape.Replication replication =
        chance.once(0.8) ? voters.services().getFirst().replication() : null;
    Shape.Suspendable kind =
        replication == null ? Shape.Suspendable.DECLARED : Shape.Suspendable.DATABASE;
    List<Shape.Service> services = new ArrayList<>();
    services.add(
        new Shape.Service(
            "db",
            10,
            false,
            EnumSet.allOf(Action.class),
            Shape.Carrier.START,
            replication,
            chance.once(0.8) ? kind : null));
    if (chance.once(0.5)) {
      services.add(SuspensionShape.ADDRESS);
    }
    if (chance.once(0.5)) {
      services.add(SuspensionShape.POOLER);
    }
    Profile profile = chance.once(0.75) ? Profile.NORMAL : Profile.FAST;
    return new Shape(
        voters.machines(),
        voters.quorum(),
        profile,
        1,
        false,
        services,
        true,
        true,
        true,
        false,
        STORM,
        null);
  }

  @Override
  public void begin() {
    data.begin();
    calm();
  }

  private void calm() {
    chaos.cease();
    chaos.mend();
    int acknowledged = data.acknowledged();
    long deadline = scene.now() + RECOVERS_WITHIN;
    stage.after(2 * SECOND, () -> settle(acknowledged, deadline));
  }

  private void settle(int acknowledged, long deadline) {
    chaos.mend();
    if (stage.master() != null && (data.replicas().isEmpty() || isWhole(acknowledged))) {
      scene.tally().settled++;
      round(chance.fork());
    } else if (scene.now() < deadline) {
      stage.after(LOOK, () -> settle(acknowledged, deadline));
    } else {
      String text = "the cluster does not settle after the faults have ended: " + data.replicas();
      scene.oracle().violated(scene.now(), text + Seasons.beliefs(stage.nodes()));
    }
  }

  private boolean isWhole(int acknowledged) {
    SimNode leader = stage.leader();
    Inspection seen = leader == null ? null : leader.inspect();
    ReplicaSet set = seen == null ? null : seen.agreed().group(GroupName.DEFAULT).replicas();
    SimReplica master = data.master();
    return set != null
        && !set.isChanging()
        && set.required() > 0
        && data.acknowledged() > acknowledged
        && data.replicas().stream()
            .allMatch(
                each -> Objects.equals(each, master) || (each.streams() && each.hasFollowed()));
  }

  private void round(Chance own) {
    if (own.once(0.6)) {
      stage.after(own.anyMillis(10, 5_000), () -> keepFaults(ProgressOracle.BOUND, own));
      return;
    }
    chaos.begin();
    stage.after(
        own.anyMillis(1_000, 20_000),
        () -> {
          chaos.cease();
          chaos.mend();
          keepFaults(RECOVERS_WITHIN, own);
        });
  }

  private void keepFaults(long firstBound, Chance own) {
    LastingFaults faults = new LastingFaults(stage);
    faults.draw(FAULTS_BEGIN_WITHIN, own);
    long judgedFrom = scene.now() + FAULTS_BEGIN_WITHIN + firstBound;
    ProgressOracle oracle = new ProgressOracle(scene, stage, data, faults, judgedFrom);
    watch(oracle, faults, judgedFrom + own.anyMillis(10_000, 90_000));
  }

  private void watch(ProgressOracle oracle, LastingFaults faults, long until) {
    oracle.look();
    if (scene.now() < until) {
      stage.after(LOOK, () -> watch(oracle, faults, until));
    } else {
      faults.end();
      calm();
    }
  }
}
