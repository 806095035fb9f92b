package dev.koi.sim;

import dev.koi.core.lease.Profile;
import dev.koi.core.message.Action;
import dev.koi.node.base.Settings;
import dev.koi.node.port.Ports;
import dev.koi.wire.api.Command;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Faults of three nodes with {@code fence_scsi}. They have no guards, so a paused or killed daemon
 * leaves its service promoted, as a paused virtual machine does. At most one promoted node may be
 * able to write (SAFETY E13, R9), and after the faults a master and every standby must be.
 */
final class DiskPlay implements Play {
  private static final long POLL = 5 * Stage.MILLI;
  private static final long RECOVERY = 40_000 * Stage.MILLI;

  private final Scene scene;
  private final Stage stage;
  private final Chance chance;
  private final SimScsiDisk disk = new SimScsiDisk("a", "b", "c");

  DiskPlay(Scene scene, Stage stage, Chance chance) {
    this.scene = scene;
    this.stage = stage;
    this.chance = chance;
    Chance delays = chance.fork();
    disk.later = effect -> stage.after(delays.millis(1, delays.once(0.2) ? 2_000 : 50), effect);
  }

  static Shape shape(Chance chance) {
    List<Shape.Machine> machines =
        Stream.of("a", "b", "c")
            .map(name ->
                new Shape.Machine(
                    name, true, true, 0, chance.between(-Shape.MOST_DRIFT, Shape.MOST_DRIFT)))
            .toList();
    Shape.Service service =
        new Shape.Service("s", null, false, EnumSet.allOf(Action.class), Shape.Carrier.PROMOTE);
    return new Shape(
        machines,
        2,
        Profile.FAST,
        1,
        false,
        List.of(service),
        true,
        true,
        false,
        false,
        Set.of(),
        null);
  }

  Program daemon(Settings settings, Ports ports) throws IOException {
    SimNode node = stage.nodes().get(settings.name().text().charAt(0) - 'a');
    return Program.daemon(disk.configured(settings), disk.connected(node, ports));
  }

  @Override
  public void begin() {
    judge();
    recover(RECOVERY);
  }

  private List<SimNode> writers() {
    return stage.nodes().stream()
        .filter(node -> node.scripts().isMaster() && disk.mayWrite(node))
        .toList();
  }

  private void judge() {
    if (writers().size() > 1) {
      violated("two promoted nodes can write to the disk");
    } else if (!disk.registeredAsMaster.isEmpty()) {
      violated(disk.registeredAsMaster.getFirst() + " registered while it was promoted");
    } else {
      stage.after(POLL, this::judge);
    }
  }

  private void recover(long left) {
    stage.heal();
    disk.unplugged.clear();
    disk.refusesFences = false;
    if (writers().size() == 1 && stage.nodes().stream().allMatch(disk::mayWrite)) {
      stage.after(chance.millis(0, 1_500), this::episode);
    } else if (left <= 0) {
      violated("after the last fault there is no master, or a node cannot write");
    } else {
      stage.after(10 * POLL, () -> recover(left - 10 * POLL));
    }
  }

  private void episode() {
    Chance own = chance.fork();
    disk.refusesFences = own.once(0.3);
    long at = 0;
    for (int faults = own.between(1, 3); faults > 0; faults--) {
      Chance each = own.fork();
      stage.after(at, () -> strike(each));
      at += own.millis(100, 3_000);
    }
    stage.after(at, () -> recover(RECOVERY));
  }

  private void strike(Chance own) {
    SimNode master = stage.master();
    SimNode any = stage.nodes().get(own.between(0, 2));
    SimNode node = master != null && own.once(0.7) ? master : any;
    String name = node.name();
    switch (own.between(0, 7)) {
      case 0, 1 -> stage.strike(0, name + " is paused", node::pause);
      case 2 -> stage.strike(0, "the daemon of " + name + " is killed", node::killDaemon);
      case 3 -> stage.strike(0, name + " loses power", node::crash);
      case 4 -> stage.strike(0, name + " is cut off", () -> stage.cut(stage.around(node.index())));
      case 5 -> stage.strike(0, "the key of " + name + " is removed", () -> disk.removeKey(node));
      case 6 -> stage.strike(0, name + " loses the device", () -> disk.unplugged.add(name));
      default ->
          stage.strike(
              0, any.name() + " is promoted", () -> stage.order(any, Command.PROMOTE, any.name()));
    }
  }

  private void violated(String what) {
    scene.oracle().violated(scene.now(), what + Seasons.beliefs(stage.nodes()));
  }
}
