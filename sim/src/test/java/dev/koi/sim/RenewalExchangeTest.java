package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message;
import dev.koi.node.base.Settings;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Three electors with profile normal: a renewal every 150 ms, a regular heartbeat every 50 ms. */
class RenewalExchangeTest {
  private static final int RENEWALS = 10;

  private final MessageTap tap = new MessageTap();

  @Test
  void aQuietClusterHasOneExchangeForEachRenewalWhoeverIsMaster() {
    GroupCluster cluster = cluster(3, settings -> settings);
    for (String master : List.of("a", "b", "c")) {
      cluster.move("default", master);
      observe(cluster);

      for (String node : List.of("a", "b", "c")) {
        assertThat(heartbeatsOf(node)).as(node).isBetween(RENEWALS - 1L, RENEWALS + 1L);
      }
      // Only those beside a whole heartbeat, which each node sends once a second.
      assertThat(tap.of(Message.Letter.class)).hasSizeLessThanOrEqualTo(10);
      assertThat(cluster.world.said).isEmpty();
    }
  }

  @Test
  void aNodeOfAnEarlierReleaseGetsEveryHeartbeat() {
    GroupCluster cluster = cluster(3, s -> s.name().text().equals("c") ? s.supporting(3) : s);
    observe(cluster);

    assertThat(heartbeatsOf(leader(cluster).name())).isGreaterThan(2 * RENEWALS);
  }

  @Test
  void aLostExchangeIsMadeUpForBeforeAnybodyIsMissed() {
    GroupCluster cluster = cluster(3, settings -> settings);
    SimNode leader = leader(cluster);
    SimNode follower = cluster.node(leader.name().equals("a") ? "b" : "a");
    cluster.move("default", leader.name());
    observe(cluster);

    cluster.world.cut(follower, true);
    awaitHeartbeat(cluster, leader);
    cluster.world.pass(Duration.ofMillis(20));
    cluster.world.cut(follower, false);
    cluster.world.pass(Duration.ofMillis(40));

    assertThat(heartbeatsOf(leader.name())).isEqualTo(2);
    cluster.world.pass(Duration.ofSeconds(1));
    assertThat(cluster.world.said).isEmpty();
  }

  @Test
  void aLeaderDoesNotCountTheFollowersPauseAsSilence() {
    GroupCluster cluster = cluster(3, settings -> settings);
    SimNode leader = leader(cluster);
    cluster.move("default", leader.name());
    observe(cluster);
    List<SimNode> followers = cluster.world.nodes.stream().filter(n -> !n.equals(leader)).toList();

    followers.forEach(SimNode::pause);
    awaitHeartbeat(cluster, leader);
    cluster.world.pass(Profile.NORMAL.election().longest().minusMillis(20));
    assertThat(leader.inspect().claim()).isInstanceOf(Claim.Leading.class);
    cluster.world.pass(Duration.ofMillis(40));
    assertThat(leader.inspect().claim()).isNotInstanceOf(Claim.Leading.class);
  }

  @Test
  void aNewLeaderAnswersTheHolderBeforeItTellsAnybodyThatItLeads() {
    GroupCluster cluster = cluster(4, settings -> settings);
    cluster.move("default", "d");
    observe(cluster);
    var groups = cluster.node("d").inspect().agreed().groups();
    leader(cluster).crash();
    tap.clear();
    cluster.world.pass(Duration.ofSeconds(1));

    assertThat(tap.sent)
        .extracting(MessageTap.Sent::message)
        .filteredOn(message ->
            message instanceof Message.Lease
                || (message instanceof Message.Heartbeat whole
                    && whole.claim() instanceof Claim.Leading))
        .first()
        .isInstanceOf(Message.Lease.class);
    assertThat(cluster.node("d").inspect().agreed().groups()).isEqualTo(groups);
  }

  private GroupCluster withSlowHeartbeats() {
    Duration heartbeat = Duration.ofMillis(1_500);
    Timing lease =
        Timing.of(
            heartbeat.multipliedBy(3), Duration.ofSeconds(40), Duration.ofSeconds(41), heartbeat);
    var election = Profile.Patience.of(Duration.ofSeconds(9));
    Profile slow =
        new Profile("relaxed", lease, heartbeat, Duration.ofSeconds(10), heartbeat, election);
    GroupCluster cluster = cluster(3, slow, settings -> settings);
    cluster.world.pass(Duration.ofSeconds(90));
    return cluster;
  }

  @Test
  void aNewLeaderDoesNotBlameTheDiskOfADeadNode() {
    GroupCluster cluster = withSlowHeartbeats();
    cluster.world.said.clear();
    leader(cluster).crash();
    cluster.world.pass(Duration.ofSeconds(40));

    assertThat(cluster.world.said)
        .anyMatch(line -> line.startsWith("leads term"))
        .noneMatch(line -> line.contains("answers heartbeats"));
  }

  @Test
  void theStatusCountsEveryElectorThroughoutAPauseOfSeconds() {
    GroupCluster cluster = withSlowHeartbeats();

    for (int i = 0; i < 40; i++) {
      cluster.world.pass(Duration.ofMillis(250));
      assertThat(cluster.status().electors().heard()).isEqualTo(3);
    }
  }

  private void awaitHeartbeat(GroupCluster cluster, SimNode leader) {
    tap.clear();
    while (heartbeatsOf(leader.name()) == 0) {
      cluster.world.pass(Duration.ofMillis(1));
    }
  }

  private void observe(GroupCluster cluster) {
    cluster.world.pass(Duration.ofMillis(600));
    cluster.world.said.clear();
    tap.clear();
    cluster.world.pass(Profile.NORMAL.lease().renew().multipliedBy(RENEWALS));
  }

  private long heartbeatsOf(String node) {
    return tap.sent.stream()
        .filter(sent -> sent.from().equals(node))
        .mapToLong(sent ->
            sent.message() instanceof Message.Heartbeat whole
                ? whole.pulse()
                : sent.message() instanceof Message.Pulse pulse ? pulse.pulse() : 0)
        .filter(number -> number != 0)
        .distinct()
        .count();
  }

  private static SimNode leader(GroupCluster cluster) {
    return cluster.node(requireNonNull(cluster.status().leader()));
  }

  private GroupCluster cluster(int nodes, UnaryOperator<Settings> settings) {
    return cluster(nodes, Profile.NORMAL, settings);
  }

  private GroupCluster cluster(int nodes, Profile profile, UnaryOperator<Settings> settings) {
    var services = List.of(Distance.service("s", null, Distance.ALL));
    Site site = new Site(nodes, 3, services, true, false, true, false, 0, null, profile);
    return new GroupCluster(site, tap::attach, world -> world.configures = settings::apply);
  }
}
