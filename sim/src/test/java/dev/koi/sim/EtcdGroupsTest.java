package dev.koi.sim;

import static dev.koi.sim.GroupCluster.section;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.etcd.EtcdFailure.Cause;
import dev.koi.sim.etcd.Keyspace;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Named groups on etcd, with the electors a and b, and the runners c and d, which poll them. */
@Tag("slow")
class EtcdGroupsTest {

  private static final Duration TTL = EtcdSite.CONFIG.leaderTtl();
  private static final String SECTIONS =
      section("web", "runners \"c, d\"", "prefer \"c, d\"")
          + section("mail", "runners \"c, d\"", "prefer \"d, c\"")
          + "group db {\nprofile relaxed\nrunners \"c, d\"\nprefer \"c, d\"\n}\n";

  private final MessageTap tap = new MessageTap();
  private final EtcdCluster site =
      new EtcdCluster(4, 2, s -> GroupCluster.withGroups(s, SECTIONS), tap::attach);

  @Test
  void groupsOnPollingRunnersSurviveAnElectionALostLeaderALostRunnerAndARestore() {
    awaitMasters("c", "d", "c");
    runnersTalkToElectorsOnly();

    long epoch = epoch("db");
    site.etcd().stop(Cause.NO_LEADER);
    site.world.pass(Duration.ofSeconds(2));
    assertThat(site.cluster.masters("web")).as("its lease is shorter than the election").isEmpty();
    site.etcd().start();
    awaitMasters("c", "d", "c");

    SimNode leader = site.leader();
    leader.crash();
    site.world.pass(TTL.multipliedBy(2));
    leader.powerOn();
    leader.startDaemon();
    awaitMasters("c", "d", "c");
    assertThat(epoch("db")).as("profile relaxed outlasts both").isEqualTo(epoch);

    Keyspace.Snapshot snapshot = site.etcd().keyspace().snapshot();
    site.cluster.node("c").crash();
    awaitMasters("d", "d", "d");
    long lost = epoch("db");

    site.etcd().restore(snapshot);
    site.world.pass(TTL.plusSeconds(1));
    site.etcd().start();
    site.await(() -> site.cluster.masters("db").isEmpty());
    awaitMasters("d", "d", "d");
    assertThat(epoch("db")).isGreaterThan(lost);
  }

  private void runnersTalkToElectorsOnly() {
    tap.clear();
    site.world.pass(Duration.ofSeconds(1));
    assertThat(tap.datagrams)
        .filteredOn(sent -> List.of("c", "d").contains(sent.from()))
        .isNotEmpty()
        .allMatch(sent -> site.world.addresses().indexOf(sent.to()) < 2);
  }

  private void awaitMasters(String web, String mail, String db) {
    site.await(() ->
        site.cluster.masters("web").equals(List.of(web))
            && site.cluster.masters("mail").equals(List.of(mail))
            && site.cluster.masters("db").equals(List.of(db)));
  }

  private long epoch(String group) {
    return requireNonNull(site.cluster.group(group).epoch());
  }
}
