package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.core.delay.DistanceFit;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import dev.koi.node.base.Settings;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The limits of {@link DistanceFit}: a is master, and the zone of the leader c is lost. */
@Tag("slow")
class ZoneDistanceTest {

  private static final String ZONES = "eewwn";
  private static final int SEEDS = Integer.getInteger("koi.seeds", 8);

  /** The limit leaves time for two elections with split votes. */
  private static final int ALLOWED_ELECTIONS = 3;

  private record Loss(int seed, boolean demoted, long elections) {}

  @Test
  void atItsLimitEachLeaseOfTheStartPageKeepsItsMaster() {
    Profile normal = Profile.NORMAL;
    Timing lease = normal.lease();
    Profile longer =
        new Profile(
            normal.name(),
            Timing.of(
                lease.renew(), Duration.ofMillis(1800), Duration.ofMillis(2600), lease.budget()),
            normal.heartbeat(),
            normal.statusInterval(),
            normal.firstPromotionWait(),
            normal.election());
    for (Profile profile : List.of(normal, longer, Profile.RELAXED)) {
      List<Loss> demotions =
          seeds()
              .mapToObj(seed -> loseZone(seed, profile, DistanceFit.limit(profile)))
              .filter(Loss::demoted)
              .toList();
      assertThat(demotions)
          .as("with %s", profile.lease())
          .allMatch(loss -> loss.elections() > ALLOWED_ELECTIONS)
          .hasSizeLessThanOrEqualTo(Math.max(1, SEEDS / 20));
    }
  }

  @Test
  void beyondItsLimitProfileNormalLosesItsMaster() {
    assertThat(seeds().mapToObj(seed -> loseZone(seed, Profile.NORMAL, Duration.ofMillis(50))))
        .anyMatch(Loss::demoted);
  }

  private static IntStream seeds() {
    return IntStream.rangeClosed(1, SEEDS);
  }

  private static Loss loseZone(int seed, Profile profile, Duration roundTrip) {
    Site site =
        new Site(ZONES.length(), List.of(Distance.service("s", null, Distance.ALL)), true, false);
    Distance world = new Distance(seed, site, null, settings -> configured(settings, profile));
    for (int from = 0; from < ZONES.length(); from++) {
      for (int to = 0; to < ZONES.length(); to++) {
        if (ZONES.charAt(from) != ZONES.charAt(to)) {
          world.network.slow(from, to, roundTrip.toNanos() / 2);
        }
      }
    }
    world.pass(profile.lease().electorWait());
    var transfer = Request.about(Command.MEMBER_TRANSFER, "c");
    assertThat(Members.answer(world, transfer, List.of(world.address(0))).code()).isZero();
    world.pass(Duration.ofMillis(1000 + 37L * seed));
    assertThat(world.master().name()).isEqualTo("a");
    world.said.clear();
    world.cut(world.nodes.subList(2, 4), true);
    world.pass(profile.lease().hard());
    return new Loss(
        seed,
        world.said.stream().anyMatch(line -> line.contains("demoting")),
        world.said.stream()
            .filter(line -> line.startsWith("candidate in term"))
            .distinct()
            .count());
  }

  private static Settings configured(Settings s, Profile profile) {
    Configuration c = s.configuration();
    var node = DistantWitnessTest.inRole(c.node(), !s.name().text().equals("a"), 0);
    return s.with(
        new Configuration(
            node, c.cluster(), c.service(), Setup.time(profile), c.fence(), c.groups()),
        s.keys());
  }
}
