package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.etcd.EtcdFailure.Cause;
import dev.koi.sim.etcd.Keyspace;
import dev.koi.sim.etcd.SimEtcd;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replicated service across restores of etcd. Each step checks that no write is lost. */
class EtcdReplicaTest {

  private static final Duration OUTAGE = EtcdSite.CONFIG.leaderTtl().plusSeconds(1);
  private static final Duration LONG_ENOUGH_FOR_A_GRANT = Duration.ofSeconds(10);

  private final ReplicaCluster cluster =
      ReplicaCluster.onEtcd(2, new Shape.Replication(1, false, true, false));
  private final SimEtcd etcd = requireNonNull(cluster.etcd);

  @Test
  void aStandbyThatHadLeftTheSetWaitsForTheLastMaster() {
    cluster.move("b");
    Keyspace.Snapshot snapshot = etcd.keyspace().snapshot();
    cluster.node("a").crash();
    cluster.write(20);

    restoreAndStart(snapshot, "a", "c");
    assertThat(cluster.master()).isEmpty();

    cluster.node("a").killDaemon();
    cluster.node("c").killDaemon();
    start("a", "c");
    assertThat(cluster.master()).as("after a restart of the electors").isEmpty();

    cluster.heal();
    assertThat(cluster.master()).isEqualTo("b");
  }

  @Test
  @Tag("slow")
  void theLastMasterWaitsForAMemberThatMayHaveHadALostGrant() {
    cluster.move("b");
    Keyspace.Snapshot snapshot = etcd.keyspace().snapshot();
    cluster.node("b").crash();
    cluster.node("c").crash();
    cluster.write(20);

    restoreAndStart(snapshot, "b", "c");

    assertThat(cluster.master()).isEmpty();
  }

  @Test
  @Tag("slow")
  void theLastMasterWaitsForANodeThatMayHaveJoinedAndTakenOver() {
    cluster.move("b");
    cluster.node("a").crash();
    cluster.write(20);
    cluster.pass(Duration.ofSeconds(2));
    Keyspace.Snapshot snapshot = etcd.keyspace().snapshot();
    cluster.heal();
    cluster.node("b").crash();
    cluster.node("c").crash();
    cluster.write(20);

    restoreAndStart(snapshot, "b", "c");

    assertThat(cluster.master()).isEmpty();
  }

  @Test
  @Tag("slow")
  void failoverIsAutomaticAfterAnOutage() {
    etcd.stop(Cause.UNREACHABLE);
    cluster.pass(OUTAGE);
    etcd.start();
    cluster.heal();
    String master = cluster.master();

    cluster.node(master).crash();
    cluster.write(20);

    assertThat(cluster.master()).isNotEqualTo(master);
  }

  private void restoreAndStart(Keyspace.Snapshot snapshot, String... names) {
    cluster.stage.nodes().forEach(SimNode::crash);
    etcd.restore(snapshot);
    cluster.pass(OUTAGE);
    etcd.start();
    start(names);
  }

  private void start(String... names) {
    List.of(names).forEach(name -> cluster.stage.start(cluster.node(name)));
    cluster.pass(LONG_ENOUGH_FOR_A_GRANT);
    assertThat(cluster.stage.leader()).isNotNull();
  }
}
