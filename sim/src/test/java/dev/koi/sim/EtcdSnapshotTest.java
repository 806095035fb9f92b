package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.collect.Bytes;
import dev.koi.core.etcd.EtcdFailure.Cause;
import dev.koi.core.store.Store;
import dev.koi.node.port.Etcd;
import dev.koi.node.port.Ledger;
import dev.koi.node.port.Ports;
import dev.koi.sim.etcd.Keyspace;
import dev.koi.wire.store.Image;
import dev.koi.wire.store.SnapshotCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A snapshot in etcd replaces only what it may: that of the leader, and that of a restore. */
@Tag("slow")
class EtcdSnapshotTest {

  private static final String SNAPSHOT = "/koi/state/snapshot";
  private static final String PARTS = "/koi/snapshot/";

  private final EtcdCluster site = new EtcdCluster(2, 1, UnaryOperator.identity());
  private final BiFunction<SimNode, Ports, Ports> usual = site.world.gives;

  @Test
  void aLateDeletionSparesTheSnapshotThatIsBeingUploaded() {
    List<Runnable> held = new ArrayList<>();
    restartElector(ports -> ports.withEtcd(new LateDeletions(requireNonNull(ports.etcd()), held)));
    site.set("k", "first");
    snapshot();
    assertThat(held).hasSize(1);
    site.set("k", "second");
    snapshot();
    restartElector(UnaryOperator.identity());

    assertThat(site.get("k")).isEqualTo("second");
    snapshot();
    assertThat(site.etcd().keyspace().keys()).filteredOn(key -> key.startsWith(PARTS)).hasSize(1);
  }

  @Test
  void aRestoreOverwritesTheStoreWhileItIsPermitted() {
    restoreDuringAnOutage(Duration.ofSeconds(20));

    assertThat(site.get("k")).isNull();
    site.set("k", "new");
    assertThat(site.get("k")).isEqualTo("new");
  }

  @Test
  void thePermissionToOverwriteExpiresWhileTheDaemonRuns() {
    restoreDuringAnOutage(Duration.ofSeconds(5));

    assertThat(site.problems(elector())).contains("the backup was not restored");
    restartElector(UnaryOperator.identity());
    assertThat(site.get("k")).isEqualTo("live");
  }

  /** Begins to restore an empty backup while etcd is down for 10 s. */
  private void restoreDuringAnOutage(Duration permitted) {
    site.set("k", "live");
    site.etcd().stop(Cause.UNREACHABLE);
    Bytes empty = SnapshotCodec.encode(new Image(new Store(), Agreed.EMPTY));
    restartElector(ports -> {
      var seed = new Ledger.Seed(new UUID(1, 2), 1, empty, ports.clock().wall().plus(permitted));
      Ledger restored =
          new ForwardingLedger(requireNonNull(ports.ledger())) {
            @Override
            public EtcdStart etcd() {
              return new EtcdStart(null, false, seed);
            }
          };
      return Exchanged.ledger(ports, restored).withEtcd(ports.etcd());
    });
    site.world.pass(Duration.ofSeconds(10));
    site.etcd().start();
    site.world.pass(Duration.ofSeconds(3));
  }

  private SimNode elector() {
    return site.world.nodes.getFirst();
  }

  private void restartElector(UnaryOperator<Ports> change) {
    site.world.gives = (node, ports) -> change.apply(usual.apply(node, ports));
    elector().killDaemon();
    elector().startDaemon();
  }

  /** Makes the leader write one. */
  private void snapshot() {
    Keyspace keyspace = site.etcd().keyspace();
    keyspace.put("/koi/state/repair", Bytes.NONE);
    site.await(() -> !keyspace.keys().contains("/koi/state/repair"));
    site.world.pass(Duration.ofMillis(100));
  }

  /** Delays the deletion of old snapshots until just before the next snapshot is committed. */
  private final class LateDeletions implements Etcd {
    private final Etcd real;
    private final List<Runnable> held;

    LateDeletions(Etcd real, List<Runnable> held) {
      this.real = real;
      this.held = held;
    }

    @Override
    public void send(long ticket, Request request, Duration timeout) {
      List<Op> ops = request instanceof Request.Txn txn ? txn.then() : List.of();
      Runnable send = () -> real.send(ticket, request, timeout);
      if (ops.stream().anyMatch(op -> op instanceof Op.Delete d && d.from().equals(PARTS))) {
        held.add(send);
      } else if (ops.stream().anyMatch(op -> op instanceof Op.Put p && p.key().equals(SNAPSHOT))) {
        held.forEach(Runnable::run);
        held.clear();
        site.world.timeline.after(10 * Stage.MILLI, send);
      } else {
        send.run();
      }
    }

    @Override
    public void watch(long ticket, String from, String to, long revision) {
      real.watch(ticket, from, to, revision);
    }

    @Override
    public void cancelWatch(long ticket) {
      real.cancelWatch(ticket);
    }
  }
}
