package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.delay.Delay;
import dev.koi.core.delay.ProfileFit;
import dev.koi.core.lease.Profile;
import dev.koi.node.port.Event;
import dev.koi.node.port.HistoryFile;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Verdict;
import dev.koi.wire.state.DelayCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a pause of a whole machine does under each profile, and what the nodes record of it. */
class PausedMachineTest {

  private final Map<String, HistoryFile> files = new TreeMap<>();

  @Test
  @Tag("long")
  void profilePatientKeepsAMasterThroughThirtySecondsAlsoIfItLed() throws IOException {
    GroupCluster cluster = cluster(Profile.PATIENT);
    Long epoch = cluster.group("default").epoch();
    // The master, the leader, and then both in one.
    pause(cluster, "b", Profile.LONG_PAUSE);
    pause(cluster, "a", Profile.LONG_PAUSE);
    cluster.order(Request.about(Command.MEMBER_TRANSFER, "b"));
    pause(cluster, "b", Profile.LONG_PAUSE);
    cluster.world.pass(Duration.ofMinutes(2)); // late guards hand over after that
    assertThat(cluster.group("default").epoch()).as("%s", cluster.world.said).isEqualTo(epoch);
    assertThat(cluster.status().verdict()).isEqualTo(Verdict.OK);
    assertThat(ProfileFit.shortest(recorded(cluster))).isEqualTo(Profile.PATIENT);
  }

  @Test
  @Tag("long")
  void aLeaseThatWasNearlyLostAndOneThatWasAreRecorded() throws IOException {
    GroupCluster cluster = cluster(Profile.NORMAL);
    Long epoch = cluster.group("default").epoch();
    cluster.world.cut(cluster.node("b"), true);
    cluster.world.pass(Duration.ofMillis(400));
    cluster.world.cut(cluster.node("b"), false);
    cluster.settle();
    assertThat(cluster.group("default").epoch()).isEqualTo(epoch);
    List<Delay> survived = recorded(cluster);
    assertThat(ProfileFit.shortest(survived)).as("%s", survived).isEqualTo(Profile.NORMAL);
    assertThat(oldestLease(survived)).isBetween(Duration.ofMillis(400), Duration.ofMillis(799));

    cluster.move("default", "b");
    pause(cluster, "b", Duration.ofSeconds(2));
    assertThat(cluster.masters("default")).hasSize(1);
    List<Delay> lost = recorded(cluster);
    assertThat(ProfileFit.shortest(lost)).as("%s", lost).isEqualTo(Profile.RELAXED);
    assertThat(oldestLease(lost)).isGreaterThanOrEqualTo(Duration.ofSeconds(2));
  }

  /** With a as the leader and b as the master. */
  private GroupCluster cluster(Profile profile) {
    List<Shape.Service> services = List.of(Distance.service("s", null, Distance.ALL));
    GroupCluster cluster =
        new GroupCluster(
            new Site(3, 3, services, true, true, true, false, 0, null, profile),
            (node, ports) -> {
              files.put(node.name(), ports.disk().delays());
              return ports;
            },
            _ -> {});
    cluster.world.pass(profile.lease().electorWait());
    cluster.order(Request.about(Command.MEMBER_TRANSFER, "a"));
    cluster.move("default", "b");
    cluster.settle();
    return cluster;
  }

  private static void pause(GroupCluster cluster, String name, Duration time) {
    SimNode node = cluster.node(name);
    node.pause();
    node.strikeGuard(0, false);
    node.strikeGuard(1, false);
    cluster.world.pass(time);
    node.resume();
    cluster.world.pass(Duration.ofSeconds(10));
  }

  /** Restarts each daemon in good order, which saves its file and counts as no delay. */
  private List<Delay> recorded(GroupCluster cluster) throws IOException {
    List<Delay> all = new ArrayList<>();
    for (Map.Entry<String, HistoryFile> file : new TreeMap<>(files).entrySet()) {
      SimNode node = cluster.node(file.getKey());
      node.tell(new Event.Stop("SIGTERM"));
      cluster.settle();
      node.startDaemon();
      cluster.settle();
      all.addAll(DelayCodec.decode(requireNonNull(file.getValue().read())).longest());
    }
    return all;
  }

  private static Duration oldestLease(List<Delay> delays) {
    return delays.stream()
        .filter(delay -> delay.kind() == Delay.Kind.LEASE)
        .map(Delay::took)
        .max(Duration::compareTo)
        .orElseThrow();
  }
}
