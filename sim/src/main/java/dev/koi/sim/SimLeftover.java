package dev.koi.sim;

import dev.koi.core.guard.Leftover;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.Ending;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An address of a machine that every promote adds and no script takes away. While it is there the group is
 * promoted there, for whoever asks at the address. It is judged like a service.
 */
final class SimLeftover {

  static final Leftover ADDRESS = new Leftover(Leftover.Kind.ADDRESS, "10.0.0.9");

  /** To the oracle the address is a group of its own too, for it may change its group (SAFETY E10). */
  private static final GroupName ANY_GROUP = new GroupName("the-address");

  private final Scene scene;
  private final String node;
  private final Chance chance;
  private Oracle.@Nullable Master master;
  private GroupName group = GroupName.DEFAULT;

  SimLeftover(Scene scene, String node, Chance chance) {
    this.scene = scene;
    this.node = node;
    this.chance = chance;
  }

  /** Whether a program is the one that removes it. */
  static boolean isRemovedBy(List<String> command) {
    return command.size() == 3 && command.get(1).equals("remove");
  }

  boolean isOf(GroupName of) {
    return master != null && group.equals(of);
  }

  /** A promote begins. */
  void added(SimProcess.Order by) {
    if (master == null || master.epoch() != by.epoch() || !group.equals(by.group())) {
      comes(by.group(), by.epoch());
    }
  }

  private void comes(GroupName of, long epoch) {
    goes();
    Oracle.Master now = new Oracle.Master(node, ADDRESS.name(), epoch);
    master = now;
    group = of;
    scene.oracle().promoted(scene.now(), group, now);
    if (scene.shape().groups() != null) {
      scene.oracle().promoted(scene.now(), ANY_GROUP, now);
    }
  }

  /** A person adds it, or takes it away. */
  void byHand(boolean there) {
    if (there) {
      comes(GroupName.DEFAULT, 0);
    } else {
      goes();
    }
  }

  /** It is removed, or its machine loses power. */
  void goes() {
    Oracle.Master was = master;
    if (was != null) {
      master = null;
      scene.oracle().demoted(scene.now(), group, was);
      if (scene.shape().groups() != null) {
        scene.oracle().demoted(scene.now(), ANY_GROUP, was);
      }
      scene.trace().say(node, () -> "address " + was + " is gone");
    }
  }

  /**
   * The program begins. At times it fails.
   *
   * @return what kills it
   */
  Runnable remove(Consumer<Ending.Report> ended) {
    AtomicBoolean killed = new AtomicBoolean();
    boolean fails = chance.once(0.05);
    scene
        .timeline()
        .after(
            chance.micros(500, 20_000),
            () -> {
              if (!killed.get()) {
                end(fails, ended);
              }
            });
    return () -> killed.set(true);
  }

  private void end(boolean fails, Consumer<Ending.Report> ended) {
    if (!fails) {
      goes();
    }
    ended.accept(new Ending.Report(new Ending.Exited(fails ? 1 : 0), List.of()));
  }
}
