package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Claim;
import dev.koi.core.time.Moment;
import dev.koi.node.daemon.Daemon;
import dev.koi.node.daemon.Inspection;
import dev.koi.node.port.Doze;
import dev.koi.node.port.Event;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader evaluates only the groups that an event affects. A full scan must find nothing more. */
class FullScanTest {

  /** Collected, because a world takes what its daemons throw for a violation and only ends. */
  private final Set<String> missed = new TreeSet<>();

  private long comparisons;

  @Test
  @Tag("long")
  void aLeaderSkipsNoGroupThatAFullScanWouldActOn() {
    int worlds = 0;
    for (long seed = 1; worlds < Integer.getInteger("koi.worlds", 1); seed++) {
      Chance chance = new Chance(seed);
      Shape shape = Shape.draw(Shape.Scenario.GROUPS, chance.fork());
      // Without a store every decision is a full scan; before an upgrade there is one group.
      if (shape.store() && !shape.groups().upgrade()) {
        worlds++;
        String world = "seed " + seed;
        new World(
                shape,
                chance,
                (s, ports) -> new Compared(new Daemon(s, ports, null), world),
                null,
                null)
            .run(Duration.ofMinutes(1));
      }
    }
    assertThat(missed).isEmpty();
    assertThat(comparisons).as("events on leaders of several groups").isGreaterThan(1_000);
  }

  private final class Compared implements Program {

    private final Daemon daemon;
    private final String world;

    Compared(Daemon daemon, String world) {
      this.daemon = daemon;
      this.world = world;
    }

    @Override
    public void handle(Event event, BooleanSupplier more) {
      daemon.handle(event, more);
      Inspection state = daemon.inspect();
      if (state.claim() instanceof Claim.Leading) {
        daemon.missedByLastDecision().forEach(group -> missed.add(world + ": " + group));
        comparisons += state.agreed().groups().size() > 1 ? 1 : 0;
      }
    }

    @Override
    public void start() {
      daemon.start();
    }

    @Override
    public Moment nextWake() {
      return daemon.nextWake();
    }

    @Override
    public Doze doze() {
      return daemon.doze();
    }

    @Override
    public boolean hasEnded() {
      return daemon.hasEnded();
    }

    @Override
    public Inspection inspect() {
      return daemon.inspect();
    }
  }
}
