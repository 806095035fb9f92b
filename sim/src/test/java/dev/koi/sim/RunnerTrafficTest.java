package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Profile;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message;
import dev.koi.core.message.StateSync;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.node.daemon.Inspection;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three electors with a store, profile normal, and runners that poll them. */
class RunnerTrafficTest {

  private static final int ELECTORS = 3;

  private final MessageTap tap = new MessageTap();

  /** What a whole cluster sends in a second. */
  private record Rate(double datagrams, double bytes, int largestMessage) {}

  @Test
  @Tag("slow")
  void idleTrafficIsLinear() {
    Rate electors = idle(ELECTORS);
    Rate few = idle(6);
    for (int nodes : List.of(6, 12, 24)) {
      Rate rate = nodes == 6 ? few : idle(nodes);
      int runners = nodes - ELECTORS;
      assertThat((rate.datagrams() - electors.datagrams()) / runners)
          .as("%d nodes", nodes)
          .isBetween(6.0, 12.0);
      assertThat((rate.bytes() - electors.bytes()) / runners)
          .as("%d nodes", nodes)
          .isLessThan(2_500);
      assertThat(rate.largestMessage()).as("%d nodes", nodes).isLessThan(few.largestMessage() + 16);
    }
  }

  @Test
  void checksThatPassAreNotReported() {
    GroupCluster cluster = cluster(4);
    cluster.world.pass(Duration.ofSeconds(11));
    tap.clear();
    cluster.world.pass(Duration.ofSeconds(11));
    assertThat(tap.sent).isNotEmpty();
    assertThat(tap.of(Message.ReportSeen.class)).isEmpty();
  }

  @Test
  void idleRunnersTalkToElectorsOnlyAndStillAnswerForTheWholeCluster() {
    GroupCluster cluster = cluster(5);
    Distance world = cluster.world;
    tap.clear();
    world.pass(Duration.ofSeconds(2));

    for (SimNode runner : runners(world)) {
      assertThat(tap.datagrams)
          .filteredOn(sent -> sent.from().equals(runner.name()))
          .hasSizeBetween(6, 14)
          .allMatch(sent -> world.addresses().indexOf(sent.to()) < ELECTORS);
      assertThat(tap.datagrams)
          .filteredOn(sent -> sent.to().equals(world.address(runner.index())))
          .hasSizeBetween(6, 14);
    }

    assertThat(status(cluster, "d").nodes()).hasSize(5);
    Response relayed =
        cluster.await(cluster.send("d", Request.of(Command.HANDOVER_STATUS).aboutNode("e")));
    assertThat(relayed)
        .isEqualTo(cluster.await(cluster.send("e", Request.of(Command.HANDOVER_STATUS))));
    Response unknown =
        cluster.await(cluster.send("d", Request.of(Command.HANDOVER_STATUS).aboutNode("x")));
    assertThat(unknown.refusal()).isEqualTo(Refusal.UNKNOWN_NODE);

    world.cut(world.nodes.subList(0, ELECTORS), true);
    world.pass(Duration.ofSeconds(1));
    assertThat(status(cluster, "d").problems())
        .noneMatch(problem -> "e".equals(problem.node()))
        .anyMatch(problem -> problem.text().contains("other runners are not shown"));
  }

  @Test
  @Tag("slow")
  void aRunnerKeepsItsGroupWhenTheLeaderIsLostAndIdleOnesAreCandidatesAtOnce() {
    GroupCluster cluster = cluster(6);
    Distance world = cluster.world;
    cluster.move("default", "d");
    var epoch = cluster.node("d").inspect().agreed().group(GroupName.DEFAULT).epoch();
    for (int round = 0; round < 10; round++) {
      SimNode old = requireNonNull(leader(world));
      old.crash();
      tap.clear();
      await(world, () -> leader(world) != null);
      SimNode next = requireNonNull(leader(world));
      world.pass(Duration.ofMillis(20));
      List<Long> pushes =
          tap.of(Message.Heartbeat.class).stream()
              .filter(sent -> sent.from().equals(next.name()))
              .map(sent -> ((Message.Heartbeat) sent.message()).pulse())
              .toList();
      for (SimNode runner : runners(world)) {
        assertThat(tap.sent)
            .as("%s echoes the new leader", runner.name())
            .filteredOn(sent -> sent.from().equals(runner.name()))
            .filteredOn(sent -> sent.to().equals(world.address(next.index())))
            .anyMatch(sent -> echoes(sent.message(), pushes));
      }
      old.powerOn();
      old.startDaemon();
      world.pass(Duration.ofMillis(2_000 + 53L * round));
      assertThat(world.master().name()).isEqualTo("d");
      assertThat(world.master().inspect().agreed().group(GroupName.DEFAULT).epoch())
          .isEqualTo(epoch);
    }
  }

  @Test
  @Tag("slow")
  void aGrantIsPushedToItsHolderOnlyAndOthersFollowWithTheirPolls() {
    GroupCluster cluster = cluster(12);
    Distance world = cluster.world;
    SimNode target = cluster.node("k");
    SimNode leader = requireNonNull(leader(world));
    long moving = cluster.send("a", Request.ofGroup(Command.MOVE, "default", "k"));
    await(world, () -> holds(leader, target));
    tap.clear();
    world.pass(Duration.ofMillis(5));

    assertThat(holds(target, target)).isTrue();
    assertThat(runners(world)).filteredOn(runner -> holds(runner, target)).hasSizeLessThan(4);

    assertThat(cluster.await(moving).code()).isZero();
    world.pass(Duration.ofMillis(600));
    assertThat(runners(world))
        .allMatch(runner -> runner.inspect().agreed().equals(leader.inspect().agreed()));
    assertThat(tap.of(StateSync.Page.class)).isEmpty();
  }

  @Test
  @Tag("slow")
  void aHolderThatOnlyAFollowerHearsCannotBeConfirmedDead() {
    GroupCluster cluster = cluster(4);
    Distance world = cluster.world;
    cluster.move("default", "d");
    world.network.cut(cluster.node("d").index(), requireNonNull(leader(world)).index(), 0, true);
    world.pass(Duration.ofSeconds(3));

    assertThat(world.master().name()).isEqualTo("d");
    Request dead =
        new Request(
            1,
            Command.CONFIRM_DEAD,
            "d",
            null,
            "it burnt",
            false,
            false,
            0,
            null,
            null,
            null,
            null);
    assertThat(cluster.ask(dead).message()).contains("is heard by");
  }

  @Test
  @Tag("slow")
  void leaseRoundsShareTheDatagramsOfHeartbeats() {
    GroupCluster cluster = cluster(4);
    for (SimNode holder :
        List.of(
            requireNonNull(leader(cluster.world)), follower(cluster.world), cluster.node("d"))) {
      cluster.move("default", holder.name());
      cluster.world.pass(Duration.ofSeconds(1));
      tap.clear();
      cluster.world.pass(Duration.ofMillis(1_500));

      // Ten rounds of four letters. Those that leave with a whole heartbeat need a datagram of
      // their own.
      assertThat(tap.of(Message.Pulse.class))
          .as(holder.name())
          .filteredOn(sent -> !((Message.Pulse) sent.message()).letters().isEmpty())
          .hasSizeGreaterThan(20);
      assertThat(tap.of(Message.Letter.class)).as(holder.name()).hasSizeLessThan(20);
    }
  }

  @Test
  @Tag("slow")
  void aRunnerAsksAControlScriptForThePrioritiesOfRunnersThatItDoesNotHear() {
    GroupCluster cluster = cluster(5);
    cluster.await(cluster.send("d", Request.ofGroup(Command.PACKAGE_INIT, "web", null)));

    assertThat(cluster.node("d").askedForPriorities)
        .extracting(NodeName::text)
        .containsExactlyInAnyOrder("a", "b", "c", "d", "e");
  }

  @Test
  @Tag("slow")
  void aRunnerBroadcastsWhileItHearsANodeOfLevelOne() {
    GroupCluster cluster = cluster(5);
    cluster.world.configures = settings -> settings.supporting(1);
    cluster.restart("e");
    tap.clear();
    cluster.world.pass(Duration.ofSeconds(1));
    assertThat(datagramsFromTo(cluster, "d", "e")).isGreaterThan(8);

    cluster.world.configures = settings -> settings;
    cluster.restart("e");
    tap.clear();
    cluster.world.pass(Duration.ofSeconds(1));
    assertThat(datagramsFromTo(cluster, "d", "e")).isZero();
  }

  private long datagramsFromTo(GroupCluster cluster, String from, String to) {
    var address = cluster.world.address(cluster.node(to).index());
    return tap.datagrams.stream()
        .filter(sent -> sent.from().equals(from) && sent.to().equals(address))
        .count();
  }

  private Rate idle(int nodes) {
    Distance world = cluster(nodes).world;
    world.pass(Duration.ofSeconds(8)); // the first probes of a path are quicker
    tap.clear();
    int seconds = 16;
    world.pass(Duration.ofSeconds(seconds));
    return new Rate(
        (double) tap.datagrams.size() / seconds,
        (double) tap.datagrams.stream().mapToInt(MessageTap.Datagram::bytes).sum() / seconds,
        tap.sent.stream().mapToInt(MessageTap.Sent::bytes).max().orElseThrow());
  }

  /** The master is on the leader, so that all runners are idle. */
  private GroupCluster cluster(int nodes) {
    var services = List.of(Distance.service("s", null, Distance.ALL));
    Site site =
        new Site(nodes, ELECTORS, services, true, false, true, false, 0, null, Profile.NORMAL);
    GroupCluster cluster = new GroupCluster(site, tap::attach, _ -> {});
    cluster.move("default", requireNonNull(leader(cluster.world)).name());
    cluster.world.pass(Duration.ofMillis(500));
    return cluster;
  }

  private static boolean echoes(Message message, List<Long> pulses) {
    return (message instanceof Message.Heartbeat whole && pulses.contains(whole.echo()))
        || (message instanceof Message.Pulse pulse && pulses.contains(pulse.echo()));
  }

  private static StatusView status(GroupCluster cluster, String node) {
    return requireNonNull(cluster.await(cluster.send(node, Request.of(Command.STATUS))).status());
  }

  private static boolean holds(SimNode observer, SimNode node) {
    var holder = observer.inspect().agreed().group(GroupName.DEFAULT).holder();
    return holder != null && holder.name() != null && holder.name().text().equals(node.name());
  }

  private static List<SimNode> runners(Distance world) {
    return world.nodes.subList(ELECTORS, world.nodes.size());
  }

  private static @Nullable SimNode leader(Distance world) {
    return world.nodes.stream()
        .filter(node -> claim(node) instanceof Claim.Leading)
        .findFirst()
        .orElse(null);
  }

  private static SimNode follower(Distance world) {
    return world.nodes.stream()
        .filter(node -> claim(node) instanceof Claim.Following)
        .findFirst()
        .orElseThrow();
  }

  private static @Nullable Claim claim(SimNode node) {
    Inspection inspection = node.inspect();
    return inspection == null ? null : inspection.claim();
  }

  private static void await(Distance world, BooleanSupplier condition) {
    for (int i = 0; i < 5_000 && !condition.getAsBoolean(); i++) {
      world.pass(Duration.ofMillis(1));
    }
    assertThat(condition.getAsBoolean()).isTrue();
  }
}
