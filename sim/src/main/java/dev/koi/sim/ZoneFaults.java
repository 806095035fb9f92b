package dev.koi.sim;

import dev.koi.core.name.ZoneName;
import dev.koi.core.replication.OtherZone;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rounds of {@link ReplicaSeasons} in which a whole zone loses its power or its network. Each
 * begins in a settled cluster, and returns how long it takes.
 */
final class ZoneFaults {

  private static final long SECOND = 1_000 * Stage.MILLI;

  /** By then a write that was under way at a fault has been acknowledged, or never will be. */
  private static final long WRITES_END = 3 * SECOND;

  /** A failover, a standby's grace, and a {@code follow} that copies. */
  private static final long RESUMES_WITHIN = 25 * SECOND;

  private final Scene scene;
  private final Stage stage;
  private final SimReplication data;
  private final Shape.Replication settings;

  private ZoneFaults(Scene scene, Stage stage, SimReplication data, Shape.Replication settings) {
    this.scene = scene;
    this.stage = stage;
    this.data = data;
    this.settings = settings;
  }

  /** Returns null in a world without zones. */
  static @Nullable ZoneFaults of(Scene scene, Stage stage, SimReplication data) {
    Shape.Replication settings = scene.shape().services().getFirst().replication();
    return settings == null || scene.shape().machines().getFirst().zone() == null
        ? null
        : new ZoneFaults(scene, stage, data, settings);
  }

  long round(SimReplica master, SimReplica standby, Chance own) {
    return switch (own.between(0, 3)) {
      case 0 -> loseZone(zone(master), own);
      case 1 -> loseZone(zone(own.pick(stage.nodes())), own);
      case 2 -> loseZoneAfterMove(master, standby, own);
      default -> loseMasterAfterOtherZones(master, own);
    };
  }

  /** Whether the master counts on each remote standby, and on too few others for a write. */
  boolean isSettled(SimReplica master, ReplicaSet set) {
    List<SimReplica> local =
        data.replicas().stream().filter(each -> zone(each).equals(zone(master))).toList();
    return data.replicas().stream().allMatch(each -> local.contains(each) || master.counts(each))
        && local.stream().filter(master::counts).count() < settings.syncReplicas()
        && set.members().size() == data.replicas().stream().filter(master::counts).count() + 1
        && set.required() == settings.syncReplicas();
  }

  /** SAFETY Z3, Z4: the other zones go on unaided, unless {@code require} forbids it. */
  private long loseZone(ZoneName lost, Chance own) {
    long at = own.anyMillis(100, 2_000);
    strike(at, lost, own, () -> stage.after(WRITES_END, () -> expectWritesWithout(lost)));
    return at + RESUMES_WITHIN + SECOND;
  }

  private void expectWritesWithout(ZoneName lost) {
    List<ZoneName> left =
        data.replicas().stream().map(this::zone).filter(zone -> !zone.equals(lost)).toList();
    boolean expected =
        settings.otherZone() != OtherZone.REQUIRE
            || (left.stream().distinct().count() > 1 && left.size() > settings.syncReplicas());
    int before = data.acknowledged();
    stage.after(
        RESUMES_WITHIN - WRITES_END,
        () -> {
          if ((data.acknowledged() > before) != expected) {
            String text = expected ? "no write is acknowledged" : "writes are acknowledged";
            scene
                .oracle()
                .violated(scene.now(), text + " without zone " + lost + "; " + data.replicas());
          }
        });
  }

  /** The set may not have shrunk yet, so koi may have to wait for the zone. */
  private long loseZoneAfterMove(SimReplica master, SimReplica target, Chance own) {
    stage.strike(
        0,
        "promote " + target.name(),
        () -> stage.ask(data.node(master), Request.about(Command.PROMOTE, target.name())));
    long at = own.anyMillis(20, 4_000);
    strike(at, zone(own.once(0.7) ? target : master), own, () -> {});
    return at + own.millis(4_000, 9_000);
  }

  /**
   * The master goes on in its zone alone, and then the data nodes that lack its writes are left.
   */
  private long loseMasterAfterOtherZones(SimReplica master, Chance own) {
    List<SimNode> inside = nodes(zone(master));
    List<SimNode> remote =
        data.replicas().stream().map(data::node).filter(node -> !inside.contains(node)).toList();
    stage.strike(
        0, "cut from the other data nodes: zone " + zone(master), () -> cut(inside, remote));
    long at = own.anyMillis(1_000, 9_000);
    strike(at, zone(master), own, () -> {});
    return at + 6 * SECOND;
  }

  private void strike(long after, ZoneName zone, Chance own, Runnable then) {
    List<SimNode> inside = nodes(zone);
    boolean power = own.once(0.5);
    stage.strike(
        after,
        (power ? "power loss: zone " : "cut off: zone ") + zone,
        () -> {
          if (power) {
            inside.forEach(SimNode::crash);
          } else {
            cut(inside, stage.nodes().stream().filter(node -> !inside.contains(node)).toList());
          }
          then.run();
        });
  }

  private void cut(List<SimNode> side, List<SimNode> others) {
    for (SimNode one : side) {
      for (SimNode other : others) {
        stage.network().cut(one.index(), other.index(), 0, true);
        stage.network().cut(other.index(), one.index(), 0, true);
      }
    }
  }

  private List<SimNode> nodes(ZoneName zone) {
    return stage.nodes().stream().filter(node -> zone(node).equals(zone)).toList();
  }

  private ZoneName zone(SimReplica replica) {
    return zone(data.node(replica));
  }

  private ZoneName zone(SimNode node) {
    return Objects.requireNonNull(scene.shape().machines().get(node.index()).zone());
  }
}
