package dev.koi.sim;

import static dev.koi.sim.GroupCluster.section;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.Command;
import dev.koi.wire.api.EventView;
import dev.koi.wire.api.EventsRequest;
import dev.koi.wire.api.FailoversView.Failover;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.KvView;
import dev.koi.wire.api.MembersView;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a user sees is the same with either store backend. test/cluster/etcd/slow_backends.py has
 * the same cases, and packages, with real daemons and a real etcd.
 */
class BackendContractTest {

  @ParameterizedTest
  @ValueSource(strings = {StatusView.Store.RAFT, StatusView.Store.ETCD})
  void keysGroupsHistoryAndTheLeadBehaveAlike(String backend) {
    Contract contract = new Contract(start(backend));
    assertThat(contract.cluster.status().store())
        .extracting(StatusView.Store::backend, StatusView.Store::trouble)
        .containsExactly(backend, null);
    contract.keysAreSetListedAndRemoved();
    contract.conditionsAndCompareAndSet();
    contract.aWatchWaitsForAChange();
    contract.aMoveIsInTheHistoryAndTheEvents();
    contract.anUpgradeAndAKeyRotationCountAllElectors();
    contract.theLeadIsTransferred();
    contract.aRetriedWriteHappensOnceAcrossLeaders();
  }

  private static GroupCluster start(String backend) {
    String web = section("web", "prefer \"a, b, c\"");
    return new GroupCluster(
        new Site(3, List.of(Distance.service("s", null, Distance.ALL)), true, false),
        world -> {
          world.configures = settings -> GroupCluster.withGroups(settings, web);
          if (backend.equals(StatusView.Store.ETCD)) {
            EtcdCluster.install(world);
          }
        });
  }

  /** The cases share one cluster, because starting it is most of their cost. */
  private record Contract(GroupCluster cluster) {

    void keysAreSetListedAndRemoved() {
      long first = set("plain/one", "1");
      assertThat(set("plain/sub/two", "2")).isGreaterThan(first);
      assertThat(code(Command.KV_IMPORT, KvRequest.importing(Map.of("plain/sub/three", "3"))))
          .isZero();
      assertThat(view(Command.KV_LIST, KvRequest.of("plain")).names())
          .containsExactly("one", "sub/");
      assertThat(view(Command.KV_EXPORT, KvRequest.of("plain/sub")).items())
          .extracting(KvView.Item::value)
          .containsExactly("3", "2");
      assertThat(view(Command.KV_GET, KvRequest.of("plain/one").staleToo()))
          .satisfies(stale -> assertThat(stale.ageMillis()).isNotNull())
          .extracting(KvView::value, KvView::revision)
          .containsExactly("1", first);
      assertThat(
              List.of(
                  code(Command.KV_UNSET, KvRequest.of("plain/one")),
                  code(Command.KV_GET, KvRequest.of("plain/one")),
                  code(Command.KV_LIST, KvRequest.of("nowhere")),
                  code(Command.KV_SET, KvRequest.set("plain/sub", "a folder")),
                  code(Command.KV_SET, KvRequest.set("koi/own", "x"))))
          .containsExactly(0, 9, 8, 1, 1);
    }

    void conditionsAndCompareAndSet() {
      long revision = set("lock", "a");
      assertThat(
              List.of(
                  code(Command.KV_CAS, KvRequest.swap("lock", 0, "b")),
                  code(Command.KV_CAS, KvRequest.swap("lock", revision, "b")),
                  code(Command.KV_CAS, KvRequest.swap("lock", revision, "c")),
                  code(Command.KV_IF, KvRequest.setIf("lock", "=", "b", "b")),
                  code(Command.KV_IF, KvRequest.setIf("lock", "=", "b", "c")),
                  code(Command.KV_IF, KvRequest.setIf("none", "=", "b", "c"))))
          .containsExactly(6, 0, 6, 5, 0, 7);
      List<Long> racing =
          List.of("a", "b", "c").stream()
              .map(n ->
                  cluster.send(n, Request.ofStore(Command.KV_CAS, KvRequest.swap("race", 0, n))))
              .toList();
      assertThat(racing).map(sent -> cluster.await(sent).code()).containsExactlyInAnyOrder(0, 6, 6);
    }

    void aWatchWaitsForAChange() {
      KvRequest watch = KvRequest.of("watched").since(set("watched/key", "old"));
      long sent = cluster.send(follower(), Request.ofStore(Command.KV_WATCH, watch));
      cluster.world.pass(Duration.ofMillis(500));
      assertThat(cluster.isAnswered(sent)).isFalse();
      long revision = set("watched/key", "new");
      assertThat(requireNonNull(cluster.await(sent).kv()).items())
          .containsExactly(new KvView.Item("watched/key", "new", revision));
    }

    void aMoveIsInTheHistoryAndTheEvents() {
      assertThat(cluster.masters("web")).containsExactly("a");
      cluster.move("web", "c");
      cluster.world.pass(Duration.ofMillis(300));
      assertThat(cluster.masters("web")).containsExactly("c");
      assertThat(
              requireNonNull(ask(Request.of(Command.FAILOVERS)).failovers()).failovers().getFirst())
          .extracting(Failover::cause, Failover::from, Failover::to)
          .containsExactly("move", "a", "c");
      EventsRequest which = new EventsRequest(50, 0, null);
      Request events =
          new Request(
              1, Command.EVENTS, null, null, null, false, false, 0, null, null, which, null);
      assertThat(requireNonNull(ask(events).events()).events())
          .extracting(EventView::what)
          .containsSubsequence("leader", "recalled", "demoted", "granted", "promoted");
    }

    void anUpgradeAndAKeyRotationCountAllElectors() {
      assertThat(requireNonNull(ask(Request.of(Command.UPGRADE_STATUS)).upgrade()).nodes())
          .hasSize(3);
      assertThat(cluster.order(Request.of(Command.UPGRADE_FINALIZE))).contains("level 7");
      assertThat(cluster.order(Request.of(Command.KEY_PLAN))).hasLineCount(3);
    }

    void theLeadIsTransferred() {
      String next = follower();
      assertThat(cluster.order(Request.about(Command.MEMBER_TRANSFER, next)))
          .startsWith(next + " leads");
      assertThat(requireNonNull(ask(Request.of(Command.MEMBER_LIST)).members()).members())
          .hasSize(3)
          .filteredOn(member -> member.role() == MembersView.Role.LEADER)
          .extracting(MembersView.Member::name)
          .containsExactly(next);
    }

    void aRetriedWriteHappensOnceAcrossLeaders() {
      String follower = follower();
      StatusView before = cluster.status();
      Request write =
          Request.ofStore(Command.KV_CAS, KvRequest.swap("once", 0, "x").by(new UUID(1, 2), 1));
      Response first = ask(write);
      SimNode leader = cluster.node(requireNonNull(before.leader()));
      leader.killDaemon();
      Response again = cluster.await(cluster.send(follower, write));
      assertThat(again.code()).as(again.message()).isZero();
      assertThat(again.kv()).isEqualTo(first.kv());
      leader.startDaemon();
      cluster.settle();
      assertThat(cluster.status().term()).isGreaterThan(before.term());
      assertThat(cluster.status().verdict()).as("%s", cluster.problems()).isEqualTo(Verdict.OK);
      assertThat(cluster.masters("web")).hasSize(1);
    }

    private String follower() {
      return "a".equals(cluster.status().leader()) ? "b" : "a";
    }

    private Response ask(Request request) {
      return cluster.await(cluster.send(follower(), request));
    }

    private int code(Command command, KvRequest kv) {
      return ask(Request.ofStore(command, kv)).code();
    }

    private KvView view(Command command, KvRequest kv) {
      Response response = ask(Request.ofStore(command, kv));
      return requireNonNull(response.kv(), response.message());
    }

    private long set(String key, String value) {
      return requireNonNull(view(Command.KV_SET, KvRequest.set(key, value)).revision());
    }
  }
}
