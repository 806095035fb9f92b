package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.core.lease.Profile;
import dev.koi.core.message.Claim;
import dev.koi.node.base.Settings;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whole daemons with profile instant. {@link Distance#pass} fails on two masters. */
class InstantProfileTest {

  private static final Duration MILLI = Duration.ofMillis(1);

  /**
   * The lease wait, and the simulated disks and round trips from its end to the start of promote.
   */
  private static final Duration BOUND = Profile.INSTANT.lease().electorWait().plusMillis(45);

  @Test
  @Tag("slow")
  void aSilentMasterIsReplacedWithinTheLeaseWaitAlsoWhenItLed() {
    Site site = new Site(3, List.of(Distance.service("s", null, Distance.ALL)), true, true);
    GroupCluster cluster =
        new GroupCluster(site, world -> world.configures = InstantProfileTest::instant);
    Distance world = cluster.world;
    assertThat(world.said).noneMatch(line -> line.contains("expired") || line.contains("demoting"));
    for (boolean leads : List.of(false, true)) {
      SimNode master =
          world.nodes.stream()
              .filter(node -> node.inspect().claim() instanceof Claim.Leading == leads)
              .findFirst()
              .orElseThrow();
      cluster.move("default", master.name());
      world.pass(Duration.ofMillis(500));
      assertThat(world.master().name()).isEqualTo(master.name());

      world.said.clear();
      world.cut(master, true);
      Duration took = Duration.ZERO;
      while (world.said.stream().noneMatch(line -> line.contains("promoting"))) {
        world.pass(MILLI);
        took = took.plus(MILLI);
        assertThat(took).as("leads: %s, %s", leads, world.said).isLessThan(BOUND);
      }
      world.cut(master, false);
      world.pass(Duration.ofSeconds(3));
    }
    world.end();
  }

  @Test
  @Tag("slow")
  void aMasterOutlastsASilentLeaderWheneverThatFallsSilent() {
    Site site = new Site(3, List.of(Distance.service("s", null, Distance.ALL)), true, true);
    GroupCluster cluster =
        new GroupCluster(site, world -> world.configures = InstantProfileTest::instant);
    Distance world = cluster.world;
    int ties = 0;
    for (int offset = 0; offset < 35; offset++) {
      String leader = cluster.status().leader();
      String master = "a".equals(leader) ? "b" : "a";
      cluster.move("default", master);
      world.pass(Duration.ofMillis(500 + offset));
      Long epoch = cluster.group("default").epoch();

      world.said.clear();
      world.cut(cluster.node(leader), true);
      world.pass(Duration.ofMillis(500));
      world.cut(cluster.node(leader), false);
      world.pass(Duration.ofMillis(1_500));

      if (world.said.stream().anyMatch(line -> line.contains("the vote is given"))) {
        ties++; // the lease has no time for a second election
        world.pass(Duration.ofSeconds(90));
        continue;
      }
      assertThat(cluster.group("default").epoch()).as("%s", world.said).isEqualTo(epoch);
      assertThat(world.master().name()).isEqualTo(master);
    }
    assertThat(ties).as("elections with split votes").isLessThanOrEqualTo(1);
    world.end();
  }

  @Test
  @Tag("slow")
  void aRunnerThatIsNoElectorHoldsTheLease() {
    List<Shape.Service> services = List.of(Distance.service("s", null, Distance.ALL));
    Site site = new Site(4, 3, services, true, true, true, false, 0);
    GroupCluster cluster =
        new GroupCluster(site, world -> world.configures = InstantProfileTest::instant);
    for (int i = 0; i < 4; i++) {
      cluster.move("default", i % 2 == 0 ? "d" : "a");
      cluster.world.said.clear();
      cluster.world.pass(Duration.ofMillis(730));
      assertThat(cluster.world.master().name()).isEqualTo(i % 2 == 0 ? "d" : "a");
      assertThat(cluster.world.said).noneMatch(line -> line.contains("expired"));
    }
  }

  private static Settings instant(Settings s) {
    Configuration c = s.configuration();
    Configuration changed =
        new Configuration(
            c.node(), c.cluster(), c.service(), Setup.time(Profile.INSTANT), c.fence(), c.groups());
    return new Settings(
        changed, s.name(), s.keys(), s.transport(), s.boot(), s.machine(), s.version());
  }
}
