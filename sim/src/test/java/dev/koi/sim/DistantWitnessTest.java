package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.core.lease.Profile;
import dev.koi.core.message.Claim;
import dev.koi.node.base.Settings;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes a and b run the service; c is a witness far away. {@link Distance#pass} fails on two
 * masters.
 */
class DistantWitnessTest {

  private static final int SEEDS = 5;

  @Test
  void theWitnessPassesTheLeadOnAndTheMasterStays() {
    Pair pair = new Pair(1, Profile.NORMAL, 25);
    pair.order(Command.MEMBER_TRANSFER, pair.witness);
    assertThat(pair.world.said).anyMatch(line -> line.contains("this node is only a witness"));
    assertThat(leads(pair.witness)).isFalse();
    assertThat(leads(pair.master) || leads(pair.standby)).isTrue();
    pair.assertMasterStayed();
  }

  @Test
  @Tag("slow")
  void theWitnessLeadsOnlyWhileTheNodesAreCutOffFromEachOther() {
    Pair pair = new Pair(1, Profile.NORMAL, 25);
    pair.order(Command.MEMBER_TRANSFER, pair.master);
    pair.world.cut(pair.master, pair.standby, true);
    pair.world.pass(Duration.ofSeconds(2));
    pair.order(Command.MEMBER_TRANSFER, pair.witness);
    assertThat(leads(pair.witness)).isTrue();
    pair.world.cut(pair.master, pair.standby, false);
    pair.world.pass(Duration.ofSeconds(3));
    assertThat(leads(pair.witness)).isFalse();
    pair.assertMasterStayed();
  }

  @Test
  @Tag("slow")
  void aWitnessWithTheOnlyCompleteLogLeadsUntilTheOtherNodeHasIt() {
    Pair pair = new Pair(1, Profile.NORMAL, 25);
    pair.order(Command.MEMBER_TRANSFER, pair.master);
    pair.world.cut(pair.standby, true);
    pair.order(Command.DRAIN, pair.standby);
    pair.order(Command.UNDRAIN, pair.standby);
    pair.world.cut(pair.standby, false);
    pair.world.cut(pair.master, true);
    pair.world.pass(Duration.ofSeconds(8));
    assertThat(pair.world.said).anyMatch(line -> line.contains("this node is only a witness"));
    assertThat(leads(pair.standby)).isTrue();
    assertThat(pair.world.master()).isSameAs(pair.standby);
    pair.world.end();
  }

  @Test
  @Tag("slow")
  void theMasterStaysWhenTheLostLeadersLastEntryReachedOnlyTheWitness() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      Pair pair = new Pair(seed, Profile.NORMAL, 1);
      pair.order(Command.MEMBER_TRANSFER, pair.standby);
      pair.world.cut(pair.master, pair.standby, true);
      Members.answer(
          pair.world,
          Request.about(Command.DRAIN, pair.standby.name()),
          List.of(pair.world.address(pair.standby.index())));
      pair.world.cut(pair.standby, true);
      pair.world.pass(Duration.ofSeconds(4));
      pair.assertMasterStayed();
      assertThat(pair.world.said).anyMatch(line -> line.contains("this node is only a witness"));
    }
  }

  @Test
  @Tag("slow")
  void profileNormalSurvivesEitherLossWithARoundTripOf50Millis() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      assertSurvivesEitherLoss(seed, Profile.NORMAL, 25);
    }
  }

  @Test
  @Tag("slow")
  void profileRelaxedSurvivesEitherLossWith50MillisEachWay() {
    assertSurvivesEitherLoss(1, Profile.RELAXED, 50);
  }

  /** The node that is lost leads, which is the worst case: the election needs the witness too. */
  private static void assertSurvivesEitherLoss(long seed, Profile profile, int oneWayMillis) {
    Pair pair = new Pair(seed, profile, oneWayMillis);
    Distance world = pair.world;
    Duration failover =
        profile.lease().electorWait().plus(profile.election().longest()).plusSeconds(1);

    pair.order(Command.MEMBER_TRANSFER, pair.standby);
    world.cut(pair.standby, true);
    world.pass(failover);
    pair.assertMasterStayed();
    assertThat(leads(pair.master)).as("the master leads").isTrue();

    world.cut(pair.standby, false);
    world.pass(Duration.ofSeconds(3));
    world.cut(pair.master, true);
    world.pass(failover);
    assertThat(world.master()).as("the new master").isSameAs(pair.standby);
    assertThat(leads(pair.standby)).as("the new master leads").isTrue();
    world.end();
  }

  private static boolean leads(SimNode node) {
    return node.inspect().claim() instanceof Claim.Leading;
  }

  private static final class Pair {
    final Distance world;
    final SimNode master;
    final SimNode standby;
    final SimNode witness;

    Pair(long seed, Profile profile, int oneWayMillis) {
      Site site = new Site(3, List.of(Distance.service("s", null, Distance.ALL)), true, false);
      world = new Distance(seed, site, null, settings -> configured(settings, profile));
      for (int node = 0; node < 2; node++) {
        world.network.slow(node, 2, Duration.ofMillis(oneWayMillis).toNanos());
        world.network.slow(2, node, Duration.ofMillis(oneWayMillis).toNanos());
      }
      world.pass(profile.lease().electorWait().plusSeconds(1));
      master = world.master();
      standby = world.nodes.get(1 - master.index());
      witness = world.nodes.get(2);
      world.said.clear();
    }

    void order(Command command, SimNode node) {
      var response =
          Members.answer(
              world, Request.about(command, node.name()), List.of(world.address(master.index())));
      assertThat(response.code()).as(response.message()).isZero();
      world.pass(Duration.ofMillis(1500));
    }

    void assertMasterStayed() {
      assertThat(world.said.stream().filter(line -> line.contains("demoting")))
          .as("demotions")
          .isEmpty();
      assertThat(world.master()).isSameAs(master);
    }
  }

  private static Settings configured(Settings s, Profile profile) {
    Configuration c = s.configuration();
    Configuration.Node node = inRole(c.node(), s.name().text().equals("c"));
    return s.with(
        new Configuration(
            node, c.cluster(), c.service(), Setup.time(profile), c.fence(), c.groups()),
        s.keys());
  }

  static Configuration.Node inRole(Configuration.Node n, boolean witness) {
    return inRole(n, witness, witness ? Configuration.Node.LOWEST_PRIORITY : 0);
  }

  static Configuration.Node inRole(Configuration.Node n, boolean witness, int priority) {
    return new Configuration.Node(
        n.name(),
        true,
        !witness,
        n.port(),
        n.maintenance(),
        n.reuseAddress(),
        n.incrementPort(),
        n.logLevel(),
        n.forceRestart(),
        priority,
        n.stateDir(),
        n.runDir(),
        n.logfile(),
        n.guards(),
        null,
        false);
  }
}
