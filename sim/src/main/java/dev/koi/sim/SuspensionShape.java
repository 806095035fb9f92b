package dev.koi.sim;

import dev.koi.core.lease.Profile;
import dev.koi.core.message.Action;
import dev.koi.sim.Shape.Carrier;
import dev.koi.sim.Shape.Service;
import dev.koi.sim.Shape.Suspendable;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The worlds of the scenario {@code suspensions}: three voters, guards and a suspendable group. */
final class SuspensionShape {

  private static final Set<Action> ALL = EnumSet.allOf(Action.class);

  static final Service ADDRESS =
      new Service("address", 80, false, ALL, Carrier.NONE, null, Suspendable.ADDRESS);

  /** It serves on every node, so it is neither frozen nor killed. */
  static final Service POOLER =
      new Service(
          "pooler", 50, false, EnumSet.of(Action.START, Action.STOP, Action.STATUS), Carrier.START);

  private SuspensionShape() {}

  static Service replicated(Suspendable kind) {
    Shape.Replication replication = new Shape.Replication(1, false, true, false);
    return new Service("db", 10, false, ALL, Carrier.START, replication, kind);
  }

  static Shape draw(Chance chance) {
    List<Service> services = new ArrayList<>();
    if (chance.once(0.5)) {
      services.add(replicated(chance.once(0.7) ? Suspendable.DATABASE : Suspendable.DECLARED));
    } else if (chance.once(0.6)) {
      Carrier carrier = chance.once(0.5) ? Carrier.START : Carrier.PROMOTE;
      services.add(new Service("app", 10, false, ALL, carrier, null, Suspendable.DECLARED));
    }
    if (services.isEmpty() || chance.once(0.7)) {
      services.add(ADDRESS);
    }
    if (chance.once(0.5)) {
      services.add(POOLER);
    }
    Profile profile = chance.once(0.7) ? Profile.NORMAL : Profile.FAST;
    return of(chance.between(2, 3), profile, services, chance);
  }

  /** The first {@code runners} machines run the services. */
  static Shape of(int runners, Profile profile, List<Service> services, Chance chance) {
    List<Shape.Machine> machines = new ArrayList<>();
    for (String name : List.of("a", "b", "c")) {
      int drift = chance.between(-Shape.MOST_DRIFT, Shape.MOST_DRIFT);
      machines.add(new Shape.Machine(name, true, machines.size() < runners, 0, drift));
    }
    return new Shape(
        machines, 2, profile, 1, false, services, true, true, true, false, Set.of(), null);
  }
}
