package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Changed;
import dev.koi.config.PeersFile;
import dev.koi.config.keys.KeyFile;
import dev.koi.config.keys.KeyRotation;
import dev.koi.core.lease.Profile;
import dev.koi.node.base.Settings;
import dev.koi.node.base.Transport;
import dev.koi.node.port.ConfigFiles;
import dev.koi.node.port.Event;
import dev.koi.node.port.Job;
import dev.koi.node.port.KeyFiles;
import dev.koi.node.port.Ports;
import dev.koi.node.port.Reread;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import dev.koi.wire.seal.KeyRing;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Administration with the electors a, b and c, and the runners d and e, which do not hear each
 * other.
 */
@Tag("slow")
class PollingRunnerTest {

  private static final Duration SECOND = Duration.ofSeconds(1);

  private final List<InetSocketAddress> sentByD = new ArrayList<>();

  @Test
  void localListsTheOtherRunnersAndIsAnsweredWithoutALeader() {
    GroupCluster cluster = cluster();
    assertThat(localNodes(cluster)).containsExactly("a", "b", "c", "d", "e");

    long check = cluster.send("d", Request.of(Command.LOCAL).summarized());
    cluster.world.cut(cluster.node("d"), true);
    long waiting = cluster.send("d", Request.of(Command.LOCAL));
    cluster.world.pass(Duration.ofMillis(10));
    assertThat(cluster.isAnswered(check)).as("a health check does not wait").isTrue();
    cluster.world.pass(Duration.ofMillis(300));
    assertThat(cluster.isAnswered(waiting)).isTrue();
    assertThat(requireNonNull(cluster.await(waiting).local()).nodes()).contains("e");

    cluster.world.cut(cluster.node("d"), false);
    cluster.node("e").tell(new Event.Stop("for good"));
    cluster.settle();
    assertThat(localNodes(cluster)).containsExactly("a", "b", "c", "d");
  }

  /** The file of a runner that has joined lacks the voters that joined after it. */
  @Test
  void aRestartedRunnerIsFoundByElectorsThatItsFileDoesNotList() {
    GroupCluster cluster = cluster();
    SimNode listed = cluster.node("c");
    listOnly(cluster, listed);
    listed.crash();
    for (int round = 0; round < 4; round++) {
      cluster.world.pass(Duration.ofSeconds(11)); // until the paths are probed rarely
      cluster.node("d").tell(new Event.Stop("restart"));
      cluster.world.pass(SECOND);
      cluster.node("d").startDaemon();
      cluster.world.pass(Duration.ofMillis(2_500));

      assertThat(requireNonNull(order(cluster, Request.of(Command.LOCAL)).local()).seen())
          .as("electors heard in round %d", round)
          .isEqualTo(2);
    }
    cluster.move("default", "d");
    assertPolling(cluster);
  }

  @Test
  void aHolderHandsOverEvenIfItsFileListsOnlyAFollower() {
    GroupCluster cluster = cluster();
    cluster.move("default", "d");
    Long epoch = cluster.group("default").epoch();
    String leader = requireNonNull(cluster.status().leader());

    assertThat(handOver(cluster, "d")).contains("d stays master");
    assertThat(handOver(cluster, "e")).contains("kept running");
    assertThat(handOver(cluster, leader)).contains("kept running");
    listOnly(cluster, cluster.node(leader));
    assertThat(cluster.status().leader()).isNotEqualTo(leader);
    assertThat(handOver(cluster, "d")).contains("d stays master");

    assertThat(cluster.group("default").epoch()).isEqualTo(epoch);
    cluster.move("default", "e");
    assertPolling(cluster);
  }

  @Test
  void runnersBeginToPollWhenTheUpgradeIsFinalized() {
    GroupCluster cluster = cluster(settings -> settings.supporting(1));
    cluster.world.configures = UnaryOperator.identity();
    List.of("a", "b", "c", "d").forEach(cluster::restart);
    assertThat(cluster.await(cluster.send("d", Request.of(Command.UPGRADE_FINALIZE))).message())
        .contains("Node e", "only level 1");
    cluster.restart("e");
    cluster.move("default", "e");
    Long epoch = cluster.group("default").epoch();
    assertThat(datagramsBetweenRunners(cluster)).isPositive();

    assertThat(order(cluster, Request.of(Command.UPGRADE_FINALIZE)).message()).contains("level 7");
    cluster.settle();

    assertPolling(cluster);
    assertThat(cluster.group("default").epoch()).isEqualTo(epoch);
    assertThat(cluster.status().verdict()).isEqualTo(Verdict.OK);
    assertThat(localNodes(cluster)).contains("e");
  }

  @Test
  void oneRunnerDrainsAnotherAndPutsItIntoMaintenance() {
    GroupCluster cluster = cluster();
    cluster.move("default", "e");
    order(cluster, Request.about(Command.DRAIN, "e"));
    assertThat(cluster.masters("default")).hasSize(1).doesNotContain("e");
    order(cluster, Request.about(Command.UNDRAIN, "e"));
    cluster.move("default", "e");

    order(cluster, Request.maintenance(true, null, "e", Duration.ZERO));
    cluster.world.cut(cluster.node("e"), true);
    cluster.settle();
    assertThat(cluster.masters("default")).containsExactly("e");
    cluster.world.cut(cluster.node("e"), false);
    cluster.settle();
    order(cluster, Request.maintenance(false, null, "e", Duration.ZERO));

    cluster.node("e").crash();
    cluster.settle();
    assertThat(cluster.masters("default")).hasSize(1).doesNotContain("e");
  }

  /** The source of the metrics and of the notifications of a runner. */
  @Test
  void statusAndFollowedEventsOnARunnerCoverTheOtherRunners() {
    GroupCluster cluster = cluster();
    cluster.move("default", "e");
    cluster.settle();

    StatusView status =
        requireNonNull(order(cluster, Request.of(Command.STATUS).summarized()).status());
    assertThat(status.nodes()).hasSize(5);
    assertThat(status.groups().getFirst().master()).isEqualTo("e");
    assertThat(requireNonNull(order(cluster, Request.of(Command.EVENTS)).events()).events())
        .anyMatch(event -> event.node().equals("e") && event.what().equals("promoted"));
  }

  @Test
  void aRunnerRotatesTheKeyOfAllNodes() {
    KeyFile old = keyFile("old");
    KeyFile next = keyFile("new");
    GroupCluster cluster = cluster(s -> s.with(s.configuration(), old.ring()));
    cluster.move("default", "e");
    Long epoch = cluster.group("default").epoch();

    List<String> plan =
        requireNonNull(order(cluster, Request.of(Command.KEY_PLAN)).message()).lines().toList();
    assertThat(plan).hasSize(5);
    for (String step :
        List.of("accept " + KeyRotation.line(next.sealing()), "seal new", "drop new")) {
      for (String line : plan) {
        String id = line.substring(0, line.indexOf(' '));
        order(cluster, Request.about(Command.KEY_UPDATE, id).with(step, Duration.ofSeconds(15)));
      }
      cluster.world.pass(SECOND);
    }
    cluster.settle();

    assertThat(cluster.world.said)
        .filteredOn(line -> line.contains("dropped all keys but new"))
        .hasSize(5);
    assertThat(cluster.problems()).isEmpty();
    assertThat(cluster.group("default").epoch()).isEqualTo(epoch);
    assertPolling(cluster);

    cluster
        .node("e")
        .killDaemon(); // its release ticket must have the new key, or the grant waits for W
    cluster.world.pass(SECOND);
    assertThat(cluster.group("default").epoch()).isGreaterThan(epoch);
  }

  private GroupCluster cluster() {
    return cluster(UnaryOperator.identity());
  }

  private GroupCluster cluster(UnaryOperator<Settings> settings) {
    var services = List.of(Distance.service("s", null, Distance.ALL));
    Site site = new Site(5, 3, services, true, true, true, false, 0, null, Profile.NORMAL);
    GroupCluster cluster =
        new GroupCluster(site, this::ports, world -> world.configures = settings);
    cluster.settle();
    return cluster;
  }

  /** Asks on d, and expects success. */
  private static Response order(GroupCluster cluster, Request request) {
    Response response = cluster.await(cluster.send("d", request));
    assertThat(response.code()).as(response.message()).isZero();
    return response;
  }

  private static List<String> localNodes(GroupCluster cluster) {
    return requireNonNull(order(cluster, Request.of(Command.LOCAL)).local()).nodes();
  }

  private static String handOver(GroupCluster cluster, String node) {
    Response begun = cluster.await(cluster.send(node, Request.of(Command.HANDOVER)));
    assertThat(begun.code()).as(begun.message()).isZero();
    cluster.settle();
    return requireNonNull(
        cluster.await(cluster.send(node, Request.of(Command.HANDOVER_STATUS))).message());
  }

  /** For the daemons that start from now on. */
  private static void listOnly(GroupCluster cluster, SimNode elector) {
    var addresses = List.of(cluster.world.address(elector.index()));
    cluster.world.configures =
        s ->
            new Settings(
                s.configuration(),
                s.name(),
                s.keys(),
                new Transport(s.transport().port(), addresses, List.of()),
                s.boot(),
                s.machine(),
                s.version());
  }

  private void assertPolling(GroupCluster cluster) {
    assertThat(datagramsBetweenRunners(cluster)).isZero();
  }

  private long datagramsBetweenRunners(GroupCluster cluster) {
    sentByD.clear();
    cluster.world.pass(Duration.ofMillis(500));
    assertThat(sentByD).isNotEmpty();
    return sentByD.stream()
        .filter(cluster.world.address(cluster.node("e").index())::equals)
        .count();
  }

  private static KeyFile keyFile(String id) {
    byte[] random = new byte[32];
    Arrays.fill(random, (byte) id.charAt(0));
    return KeyFile.generate(random, id);
  }

  private Ports ports(SimNode node, Ports p) {
    return new Ports(
        p.clock(),
        p.entropy(),
        (to, datagram) -> {
          if (node.name().equals("d")) {
            sentByD.add(to);
          }
          p.datagrams().send(to, datagram);
        },
        p.names(),
        p.disk(),
        p.ledger(),
        p.scripts(),
        p.folders(),
        p.guards(),
        p.replies(),
        new WritableKeys(p.files()),
        p.journal(),
        p.measurements(),
        p.handovers());
  }

  /** Files whose key file can be saved, and is never read again. */
  private record WritableKeys(ConfigFiles rest) implements ConfigFiles, KeyFiles {

    @Override
    public void read(long ticket) {
      rest.read(ticket);
    }

    @Override
    public List<Changed> changes(Reread.Fresh fresh) {
      return rest.changes(fresh);
    }

    @Override
    public void taken(Reread.Fresh fresh) {
      rest.taken(fresh);
    }

    @Override
    public void taken(KeyRing keys) {}

    @Override
    public void savePeers(PeersFile peers, Job<Optional<String>> job) {
      rest.savePeers(peers, job);
    }

    @Override
    public KeyFiles keyFiles() {
      return this;
    }

    @Override
    public void save(KeyFile expected, KeyFile next, Job<Optional<String>> job) {
      rest.savePeers(new PeersFile(List.of(), List.of()), job); // only for its result
    }
  }
}
