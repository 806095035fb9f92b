package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.core.etcd.EtcdFailure.Cause;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.node.base.Settings;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What status and commands say when etcd fails, or when electors differ in their backend. */
@Tag("long")
class BackendStatusTest {

  @Test
  void theCauseIsInTheStatusTheLogAndTheAnswers() {
    EtcdCluster site = new EtcdCluster(2, 1, UnaryOperator.identity());
    SimNode elector = site.leader();
    assertThat(site.ask(elector, Request.about(Command.MEMBER_ADD, "b")).message())
        .contains("the store is etcd", "cluster.electors");

    site.etcd().stop(Cause.NO_LEADER);
    site.world.pass(EtcdSite.CONFIG.leaderTtl().plusSeconds(2));
    StatusView status = status(site.cluster, "a");
    assertThat(status.verdict()).isEqualTo(Verdict.NO_QUORUM);
    assertThat(requireNonNull(status.store()).trouble()).isEqualTo("no-leader");
    assertThat(status.problems())
        .anyMatch(problem -> problem.text().startsWith("etcd has no leader"));
    assertThat(site.problems(site.other(elector))).contains("`koi status` on an elector");
    Response read = site.ask(elector, Request.ofStore(Command.KV_GET, KvRequest.of("k")));
    assertThat(read.refusal()).isEqualTo(Refusal.NO_LEADER);
    assertThat(read.message()).contains("etcd has no leader", "next: ");

    site.etcd().start();
    site.await(() -> site.world.said.contains("the store in etcd works again"));
    assertThat(site.world.said)
        .filteredOn(line -> line.startsWith("etcd has no leader"))
        .hasSize(1);
  }

  @Test
  @Tag("slow")
  void neitherBackendGrantsWhileItHearsTheOtherAtWork() {
    // Not judged by the oracle, which objects to the two leaders that two stores have.
    var services = List.of(Distance.service("s", null, Distance.ALL));
    Site three = new Site(3, 3, services, true, true, false, false, 0);
    GroupCluster cluster = new GroupCluster(three, _ -> {});
    cluster.move("default", "c");
    SimNode stray = cluster.node("c");
    stray.crash();
    cluster.settle();
    SimNode master = cluster.world.master();
    cluster.world.configures = BackendStatusTest::onlyElector;
    EtcdCluster.install(cluster.world);
    stray.powerOn();
    stray.startDaemon();
    cluster.settle();
    assertThat(cluster.masters("default")).containsExactly(master.name());
    assertThat(cluster.problems())
        .anyMatch(text -> text.startsWith("c: this elector has store.backend etcd"));
    assertThat(status(cluster, "c").problems().toString()).contains("has store.backend raft");

    cluster.send("a", Request.about(Command.STOP, master.name()));
    cluster.settle();
    assertThat(cluster.masters("default")).isEmpty();
    assertThat(cluster.problems())
        .anyMatch(text -> text.contains("elector c has another store.backend"));

    stray.crash();
    cluster.settle();
    assertThat(cluster.masters("default")).hasSize(1);
  }

  @Test
  void anElectorOfTheOtherBackendThatWouldBlockAFailoverIsDegraded() {
    var services = List.of(Distance.service("s", null, Distance.ALL));
    Site four = new Site(4, 4, services, true, true, false, false, 0);
    GroupCluster cluster = new GroupCluster(four, _ -> {});
    cluster.move("default", "a");
    cluster.order(Request.about(Command.MEMBER_REMOVE, "d"));
    cluster.node("d").crash();
    cluster.world.configures = BackendStatusTest::onlyElector;
    EtcdCluster.install(cluster.world);
    cluster.node("d").powerOn();
    cluster.node("d").startDaemon();
    cluster.settle();
    assertThat(cluster.status().verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(cluster.problems()).anyMatch(text -> text.startsWith("A failover of default would"));
  }

  /** It lists itself alone, and so founds a store of its own. */
  private static Settings onlyElector(Settings s) {
    Configuration.Cluster was = s.configuration().cluster();
    List<NodeName> alone = List.of(s.name());
    var cluster =
        new Configuration.Cluster(
            was.id(),
            0,
            was.password(),
            null,
            was.transport(),
            alone,
            50,
            null,
            Tiebreak.NONE,
            null);
    return s.with(s.configuration().with(cluster), s.keys());
  }

  private static StatusView status(GroupCluster cluster, String node) {
    return requireNonNull(cluster.await(cluster.send(node, Request.of(Command.STATUS))).status());
  }
}
