package dev.koi.sim;

import dev.koi.wire.api.Request;
import java.time.Duration;

/** Lets the simulated services answer the script {@code impact}, as the templates do. */
final class SampleServices {

  private SampleServices() {}

  /** Call it before the daemons start. */
  static void install(Distance world) {
    var faults = new Faults(world.scene.timeline(), world.scene.trace(), null);
    var probes =
        new SimProbes(
            world.scene,
            new Stage(world.scene, world.nodes, world.network, faults),
            null,
            new Chance(3));
    world.nodes.forEach(node -> node.installation().probes = probes);
  }

  static Request asking(Request simulation) {
    return simulation.with(null, Duration.ofSeconds(1));
  }
}
