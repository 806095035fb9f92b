package dev.koi.sim;

import dev.koi.core.message.Action;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.Session;
import dev.koi.node.port.Event;
import dev.koi.node.port.Scripts;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The scripts as one run of the daemon has them begun. With guards a process of its own does that, which may
 * be late: what was asked is done in its order, after the daemon's death too, unless the cells say no.
 */
final class SimLauncher implements Scripts {

  private final Scene scene;
  private final SimScripts scripts;
  private final Chance chance;
  private final Life life;
  private final @Nullable Function<Place, @Nullable String> refusal;
  private long busyUntil;

  /**
   * The launcher of a daemon.
   *
   * @param refusal why it does not begin something here and now; null: there are no guards
   */
  SimLauncher(
      Scene scene,
      SimScripts scripts,
      Chance chance,
      Life life,
      @Nullable Function<Place, @Nullable String> refusal) {
    this.scene = scene;
    this.scripts = scripts;
    this.chance = chance;
    this.life = life;
    this.refusal = refusal;
  }

  @Override
  public void launch(Launch launch) {
    if (SimLeftover.isRemovedBy(launch.command())) {
      pass(() -> scripts.remove(report -> life.ended(launch.id(), report)));
      return;
    }
    if (launch.command().equals(List.of(LAUNCHER, "vip", "probe", SimSegment.ADDRESS))) {
      // It only saves a later promote some time, so it is simulated as one that has proved nothing.
      pass(() -> life.ended(launch.id(), new Ending.Report(new Ending.Exited(1), List.of())));
      return;
    }
    SimProcess.Order order = scripts.order(life, launch);
    if (order.action() == Action.PROMOTE) {
      life.promotes(order);
      busyUntil = Math.max(busyUntil, scene.now() + scripts.ambush());
    }
    pass(() -> begin(launch, order));
  }

  private void begin(Launch launch, SimProcess.Order order) {
    Place place = launch.place();
    String why = refusal == null || place == null ? null : refusal.apply(place);
    if (why == null) {
      scripts.begin(order, launch.label());
    } else {
      scripts.say("the launcher does not begin " + launch.label() + ": " + why);
      Ending.Report report = new Ending.Report(new Ending.NotBegun(why), List.of());
      scene.timeline().after(chance.micros(20, 500), () -> life.ended(launch.id(), report));
    }
  }

  @Override
  public void terminate(long id) {
    pass(() -> scripts.terminate(life, id));
  }

  @Override
  public void kill(Set<Long> ids) {
    Set<Long> all = Set.copyOf(ids);
    pass(() -> scripts.kill(life, all));
  }

  @Override
  public void survey(Set<Long> ids, long ticket) {
    Set<Long> asked = Set.copyOf(ids);
    pass(() -> scene.timeline().after(chance.micros(50, 3_000), () -> answer(asked, ticket)));
  }

  private void answer(Set<Long> asked, long ticket) {
    Set<Long> alive = new TreeSet<>();
    scripts.of(life, asked).forEach(process -> alive.add(process.launch()));
    life.deliver(new Event.Surveyed(ticket, alive));
  }

  @Override
  public void left(GroupName group, Epoch epoch, boolean kill, long ticket) {
    if (refusal == null) {
      life.deliver(new Event.Left(ticket, true)); // there are no guards, so no trees: nobody can say
      return;
    }
    pass(() -> {
      boolean anyone = scripts.isAnyoneIn(group, place -> isIn(place, epoch));
      if (kill) {
        scripts.empty(group, place -> isIn(place, epoch));
      }
      scene
          .timeline()
          .after(chance.micros(20, 500), () -> life.deliver(new Event.Left(ticket, anyone)));
    });
  }

  @Override
  public @Nullable SortedMap<Long, Session> sessions() {
    return busyUntil >= scene.now() ? null : scripts.sessions(life);
  }

  @Override
  public void adopt(long id, Session session) {
    scripts.adopt(life, id, session);
  }

  private static boolean isIn(Place place, Epoch epoch) {
    return epoch.equals(Epoch.NONE)
        || (place.tree() == Tree.PROMOTED && place.number().equals(epoch));
  }

  private void pass(Runnable request) {
    if (refusal == null) {
      request.run();
      return;
    }
    long late = chance.once(0.002) ? chance.anyMillis(10, 2_000) : chance.micros(20, 500);
    busyUntil = Math.max(busyUntil, scene.now() + late);
    long boot = scripts.boots();
    scene.timeline().at(busyUntil, () -> {
      if (scripts.boots() == boot) {
        request.run();
      }
    });
  }
}
