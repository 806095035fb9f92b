package dev.koi.sim;

import dev.koi.core.lease.Profile;
import dev.koi.core.message.Action;
import dev.koi.core.name.ZoneName;
import dev.koi.core.replication.OtherZone;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The worlds of the scenarios {@code replicas} and {@code zones}: a store, guards and one
 * replicated service.
 */
final class ReplicaShape {

  private static final List<String> NAMES = List.of("a", "b", "c", "d", "e");

  /** With a daemon and both of its guards out at once, no lease can stop the old master. */
  private static final Set<Fault> EXCLUDED =
      EnumSet.of(Fault.ALL_KILLED, Fault.ALL_PAUSED, Fault.GUARD_KILLED, Fault.GUARD_PAUSE);

  private ReplicaShape() {}

  /**
   * Three data nodes; two with a witness; or three with two witnesses, so that the store outlives
   * two.
   */
  static Shape draw(Chance chance) {
    int layout = chance.between(0, 3);
    int data = layout == 1 ? 2 : 3;
    Shape.Replication replication =
        new Shape.Replication(
            data == 3 && chance.once(0.2) ? 2 : 1,
            chance.once(0.3),
            chance.once(0.7),
            chance.once(0.3));
    return of(data, layout <= 1 ? 3 : 5, replication, faults(chance), chance);
  }

  /** Five voters, of which no zone has more than two. Three, four or all of them have the data. */
  static Shape drawZones(Chance chance) {
    int data = chance.once(0.6) ? 4 : chance.pick(List.of(3, 5));
    List<String> zones = List.of("east", "east", "west", data == 3 ? "south" : "west", "north");
    Shape.Replication replication =
        new Shape.Replication(
            chance.once(0.2) ? 2 : 1,
            false,
            true,
            chance.once(0.3),
            false,
            chance.once(0.25) ? OtherZone.REQUIRE : OtherZone.PREFER);
    return of(data, zones.size(), zones, replication, faults(chance), chance);
  }

  private static Set<Fault> faults(Chance chance) {
    EnumSet<Fault> faults = EnumSet.noneOf(Fault.class);
    for (Fault fault : Fault.values()) {
      if (!EXCLUDED.contains(fault) && chance.once(fault == Fault.BAD_DISK ? 0.1 : 0.7)) {
        faults.add(fault);
      }
    }
    return faults;
  }

  /** The first {@code data} machines run the service; all are electors. */
  static Shape of(
      int data, int size, Shape.Replication replication, Set<Fault> faults, Chance chance) {
    return of(data, size, List.of(), replication, faults, chance);
  }

  private static Shape of(
      int data,
      int size,
      List<String> zones,
      Shape.Replication replication,
      Set<Fault> faults,
      Chance chance) {
    List<Shape.Machine> machines = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      int priority = chance.once(0.3) ? chance.between(1, 3) : 0;
      int drift = chance.between(-Shape.MOST_DRIFT, Shape.MOST_DRIFT);
      ZoneName zone = zones.isEmpty() ? null : new ZoneName(zones.get(i));
      machines.add(new Shape.Machine(NAMES.get(i), true, i < data, priority, drift, zone));
    }
    Shape.Service service =
        new Shape.Service(
            "db", null, false, EnumSet.allOf(Action.class), Shape.Carrier.START, replication);
    Profile profile = chance.once(0.7) ? Profile.FAST : Profile.NORMAL;
    return new Shape(
        machines,
        size / 2 + 1,
        profile,
        1,
        false,
        List.of(service),
        true,
        true,
        true,
        false,
        faults,
        null);
  }
}
