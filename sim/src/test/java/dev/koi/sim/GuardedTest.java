package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import dev.koi.node.port.Ports;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real daemons beside simulated guards: what becomes of a master whose daemon cannot look after it. */
class GuardedTest {

  private static final Timing LEASE = Profile.FAST.lease();
  private static final Duration MILLI = Duration.ofMillis(1);

  @Test
  void theNextMasterIsThereAtOnceWhenADaemonIsKilledAndTheGuardsHaveDemoted() {
    for (long seed : SeedRange.of(0, 5)) {
      Distance far = new Distance(seed, true, true);
      SimNode master = master(far);
      master.killDaemon();
      Duration took = passUntilAnotherIsMaster(far, master);
      assertThat(took).isLessThan(LEASE.hard());
      assertThat(master.scripts().isMaster()).isFalse();
    }
  }

  @Test
  void guardsCutWhatADaemonThatStandsStillKeepsPromoted() {
    Distance far = new Distance(1, true, true);
    SimNode master = master(far);
    master.pause();
    far.pass(LEASE.hard().plus(LEASE.budget().dividedBy(4)));
    assertThat(master.scripts().isMaster()).isFalse();
    passUntilAnotherIsMaster(far, master);
  }

  @Test
  void aMasterThatHearsNobodySaysThatItHasDemotedAndNobodyWaitsForIt() {
    Distance far = new Distance(1, true, true);
    SimNode master = master(far);
    far.nodes.forEach(node -> far.network.cut(node.index(), master.index(), 0, true));
    passUntilAnotherIsMaster(far, master);
    assertThat(far.said).anyMatch(line -> line.contains("released by " + master.name()));
  }

  /** SAFETY R7. The overlap until then is outside the promise, and the oracle must not report it. */
  @Test
  void anEpochThatLostDaemonAndGuardsIsEndedByTheFirstDaemonThatLivesLongEnough() {
    Distance far = new Distance(1, true, true);
    SimNode master = master(far);
    far.cut(master, true);
    master.strikeGuard(0, true);
    master.strikeGuard(1, true);
    master.killDaemon();
    far.pass(Duration.ofMillis(200));
    master.startDaemon();
    far.pass(Duration.ofMillis(50));
    master.killDaemon();
    far.pass(Duration.ofSeconds(8));
    assertThat(master.scripts().isMaster()).isTrue();

    master.startDaemon();
    far.pass(Duration.ofSeconds(3));
    assertThat(master.scripts().isMaster()).isFalse();
    far.end();
  }

  @Test
  void oneGuardIsEnough() {
    Distance far = new Distance(2, false, true);
    SimNode master = master(far);
    master.strikeGuard(0, false);
    master.killDaemon();
    far.pass(LEASE.hard().plus(LEASE.budget()));
    assertThat(master.scripts().isMaster()).isFalse();
  }

  @Test
  void whatARunHasLeftWhoseGuardsDiedWithItIsKilledByTheNextOne() {
    for (long seed : SeedRange.of(0, 20)) {
      Distance far = new Distance(seed, true, true);
      SimNode master = master(far);
      master.killDaemon();
      master.strikeGuard(0, true);
      master.strikeGuard(1, true);
      passUntilAnotherIsMaster(far, master);
      master.startDaemon();
      far.pass(Duration.ofSeconds(3));
      assertThat(masters(far)).as("seed " + seed).hasSize(1);
    }
  }

  /** That the group has no master takes less time than between two looks of who dates its phases. */
  @Test
  void statusDatesTheNewMasterNotTheOneBefore() throws MalformedResponse {
    for (long seed : SeedRange.of(0, 10)) {
      Distance far = new Distance(seed, true, true);
      SimNode master = master(far);
      far.pass(Duration.ofSeconds(5));
      SimNode observer = far.nodes.stream().filter(node -> node != master).findFirst().orElseThrow();
      Instant before = masterSince(far, observer);
      master.killDaemon();
      passUntilAnotherIsMaster(far, master);
      far.pass(Duration.ofSeconds(1));
      assertThat(masterSince(far, observer)).as("seed " + seed).isNotEqualTo(before);
    }
  }

  /** By the observer's wall clock, which is set to anything now and then. */
  private static Instant masterSince(Distance far, SimNode observer) throws MalformedResponse {
    String line = Distance.line(far.ask(Request.of(Command.STATUS), List.of(far.address(observer.index()))));
    return requireNonNull(requireNonNull(ApiJson.response(line).status()).groups().getFirst().since());
  }

  /** G6. One delay moves nothing. */
  @Test
  @Tag("long")
  void aMasterWhoseGuardStoodStillGoesToANodeWhoseGuardsDidNot() {
    Distance far = new Distance(5, true, true);
    SimNode before = master(far);
    far.pass(Duration.ofMinutes(5));
    assertThat(before.hadLateGuards()).isFalse();
    delayAGuard(far, before);
    far.pass(Duration.ofMinutes(5));
    for (int delay = 0; delay < 5; delay++) {
      assertThat(masters(far)).containsExactly(before);
      delayAGuard(far, before);
      far.pass(Duration.ofSeconds(55));
    }
    assertThat(masters(far)).hasSize(1).doesNotContain(before);
    assertThat(before.hadLateGuards()).isTrue();
    assertThat(far.master().hadLateGuards()).isFalse();
  }

  private static void delayAGuard(Distance far, SimNode node) {
    node.strikeGuard(0, false);
    far.pass(LEASE.budget().multipliedBy(3).dividedBy(4)); // after K it would be ended, and another one begun
    node.resumeGuards();
  }

  /** Else a busy machine would keep its group, and be answered each time that it asks to keep it. */
  @Test
  void aLauncherThatAnswersSlowlyStillLetsAMasterGo() throws MalformedResponse {
    Distance far = new Distance(3, true, true);
    far.restart((_, ports) -> slowLook(ports, far, Duration.ofMillis(50)));
    SimNode before = master(far);
    SimNode next = far.nodes.stream().filter(node -> node != before).findFirst().orElseThrow();
    Request move = Request.about(Command.PROMOTE, next.name());
    Response response = ApiJson.response(Distance.line(far.ask(move, far.addresses())));
    assertThat(response.message()).contains(next.name() + " is master");
  }

  @Test
  void aNodeWhoseGuardsDoNotTakeTheEpochKeepsTheGroupFromNobody() throws MalformedResponse {
    Distance far = new Distance(4, true, true);
    SimNode before = master(far);
    SimNode next = far.nodes.stream().filter(node -> node != before).findFirst().orElseThrow();
    far.gives = (node, ports) -> node == next ? fullFolder(ports, node) : ports;
    next.killDaemon();
    next.startDaemon();
    far.pass(Duration.ofSeconds(5));
    far.ask(Request.about(Command.PROMOTE, next.name()), far.addresses());
    far.pass(Duration.ofSeconds(5));
    assertThat(far.said).anyMatch(line -> line.contains("a guard does not take epoch"));
    assertThat(masters(far)).hasSize(1).doesNotContain(next);
  }

  /** A process that waits for a disk that hangs outlives every SIGKILL. */
  @Test
  void aDemotionThatIsNeverOverIsTheGuardsToEnd() throws MalformedResponse {
    Distance far = new Distance(5, true, true);
    SimNode before = master(far);
    far.gives = (node, ports) -> slowLook(ports, far, Duration.ofDays(1));
    before.killDaemon();
    before.startDaemon();
    far.pass(Duration.ofSeconds(5));
    far.ask(Request.about(Command.PROMOTE, before.name()), far.addresses());
    far.pass(Duration.ofSeconds(5));
    assertThat(masters(far)).containsExactly(before);
    SimNode next = far.nodes.stream().filter(node -> node != before).findFirst().orElseThrow();
    far.ask(Request.about(Command.PROMOTE, next.name()), far.addresses());
    far.pass(Duration.ofSeconds(12));
    assertThat(masters(far)).containsExactly(next);
  }

  /** SAFETY R3: it holds its lease, and can never promote anything. */
  @Test
  void whoseGuardsNeverAnswerGivesTheGroupToAnother() {
    Distance far = new Distance(52, true, true);
    SimNode before = master(far);
    SimNode mute = far.nodes.stream().filter(node -> node != before).findFirst().orElseThrow();
    far.gives =
        (node, ports) ->
            node == mute
                ? Exchanged.guards(ports, new FullFolder(requireNonNull(ports.guards()), node, false))
                : ports;
    mute.killDaemon();
    mute.startDaemon();
    far.pass(Duration.ofSeconds(6));
    far.ask(Request.about(Command.PROMOTE, mute.name()), far.addresses());
    far.pass(Duration.ofSeconds(3));
    assertThat(far.said).anyMatch(line -> line.contains("it has not started to promote"));
    assertThat(masters(far)).hasSize(1).doesNotContain(mute);
  }

  private static Ports slowLook(Ports ports, Distance far, Duration takes) {
    return Exchanged.scripts(ports, new SlowLook(ports.scripts(), far.timeline, takes));
  }

  private static Ports fullFolder(Ports ports, SimNode node) {
    return Exchanged.guards(ports, new FullFolder(requireNonNull(ports.guards()), node, true));
  }

  private static SimNode master(Distance far) {
    return requireNonNull(masters(far).getFirst());
  }

  private static List<SimNode> masters(Distance far) {
    return far.nodes.stream().filter(node -> node.scripts().isMaster()).toList();
  }

  private static Duration passUntilAnotherIsMaster(Distance far, SimNode last) {
    long began = far.timeline.now();
    while (masters(far).stream().allMatch(node -> node.name().equals(last.name()))) {
      far.pass(MILLI);
      assertThat(far.timeline.now() - began).isLessThan(Duration.ofSeconds(3).toNanos());
    }
    return Duration.ofNanos(far.timeline.now() - began);
  }
}
