package dev.koi.sim;

import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Datagrams;
import dev.koi.node.port.Guards;
import dev.koi.node.port.Scripts;
import dev.koi.sim.guard.Machine;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A machine as its guards have it, for one boot. */
final class SimGround implements Machine {

  private final Scene scene;
  private final SimNode node;
  private final SimClock clock;
  private final Datagrams datagrams;

  SimGround(Scene scene, SimNode node, SimClock clock, Datagrams datagrams) {
    this.scene = scene;
    this.node = node;
    this.clock = clock;
    this.datagrams = datagrams;
  }

  @Override
  public Moment now() {
    return clock.now();
  }

  @Override
  public boolean empty(GroupName group, Predicate<Scripts.Place> trees) {
    boolean anyone = node.scripts().isAnyoneIn(group, trees);
    node.scripts().empty(group, trees);
    return anyone;
  }

  @Override
  public void setFrozen(Scripts.Place tree, boolean frozen) {
    node.scripts().setFrozen(tree, frozen);
  }

  @Override
  public boolean isPromoting(GroupName group) {
    return node.scripts().isPromoting(group);
  }

  @Override
  public Runnable run(Guards.Program program, Scripts.@Nullable Place place, IntConsumer ended) {
    return node.scripts().run(program, place, ended);
  }

  @Override
  public void send(Guards.Datagram datagram) {
    datagrams.send(datagram.to(), datagram.bytes());
  }

  @Override
  public void say(Supplier<String> what) {
    scene.trace().say(node.name(), what);
  }
}
