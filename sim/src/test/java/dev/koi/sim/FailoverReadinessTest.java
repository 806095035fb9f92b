package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Action;
import dev.koi.core.name.GroupName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.raft.RaftOutput.Persist;
import dev.koi.node.port.Datagrams;
import dev.koi.node.port.Event;
import dev.koi.node.port.Handovers;
import dev.koi.node.port.Journal;
import dev.koi.node.port.Measurements;
import dev.koi.node.port.Ports;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The verdict is OK only if a failover would work, whichever node is asked. */
@Tag("long")
class FailoverReadinessTest {

  private static final Duration A_WHILE = Duration.ofSeconds(5);

  private final Set<SimNode> broken = new HashSet<>();
  private final List<Runnable> heldWrites = new ArrayList<>();
  private final List<String> log = new ArrayList<>();
  private int largestDatagram = Integer.MAX_VALUE;

  @Test
  void aStoreWhoseEntriesDoNotArriveIsDegradedUntilTheyDo() {
    Distance far = new Distance(1, true);
    far.restart((_, ports) ->
        with(
            ports,
            (to, datagram) -> {
              if (datagram.length <= largestDatagram || !far.addresses().contains(to)) {
                ports.datagrams().send(to, datagram);
              }
            }));
    assertEverywhere(far, Verdict.OK);
    largestDatagram = 1_000;
    write(far, "x".repeat(2_000));
    far.pass(A_WHILE);
    assertEverywhere(far, Verdict.DEGRADED, "The store cannot commit", "has stored no new entry");
    assertThat(log).anyMatch(line -> line.startsWith("ERROR The store cannot commit"));
    largestDatagram = Integer.MAX_VALUE;
    far.pass(A_WHILE);
    assertEverywhere(far, Verdict.OK);
  }

  @Test
  void hangingDisksAtAMajorityAreNamed() {
    Distance far = withStoreDisks();
    far.nodes.stream().filter(node -> !Members.leads(node)).forEach(broken::add);
    write(far, "1");
    far.pass(A_WHILE);
    assertEverywhere(
        far, Verdict.DEGRADED, "The store cannot commit", "The disk of the store has not");
    broken.clear();
    heldWrites.forEach(Runnable::run);
    far.pass(A_WHILE);
    assertEverywhere(far, Verdict.OK);
  }

  /** The store still commits, but would not after the loss of any other node. */
  @Test
  void oneHangingDiskIsDegradedToo() {
    Distance far = withStoreDisks();
    broken.add(far.nodes.stream().filter(node -> !Members.leads(node)).findFirst().orElseThrow());
    write(far, "1");
    far.pass(A_WHILE);
    assertEverywhere(far, Verdict.DEGRADED, "The disk of the store has not");
    assertThat(problems(status(far, far.master()))).doesNotContain("cannot commit");
  }

  @Test
  void itIsDegradedWhileNoStandbyIsReady() {
    Distance far = new Distance(1);
    Duration slow = Duration.ofMillis(4_800); // within the start timeout
    far.gives =
        (_, p) ->
            Exchanged.scripts(p, new SlowAction(p.scripts(), far.timeline, Action.START, slow));
    for (SimNode standby : standbys(far)) {
      assertEverywhere(far, Verdict.OK); // also with one standby that is still starting
      standby.tell(new Event.Stop("SIGTERM"));
      far.pass(Duration.ofMillis(500));
      standby.startDaemon();
      far.pass(Duration.ofMillis(1_500));
    }
    assertEverywhere(far, Verdict.DEGRADED, "No standby can take over default", "returned 93");
    far.pass(slow);
    assertEverywhere(far, Verdict.OK);
  }

  @Test
  void oneNodeAloneIsOkAndAMasterWhoseStandbysWereStoppedIsNot() {
    assertEverywhere(Distance.alone(1, Distance.ALL), Verdict.OK);
    Distance far = new Distance(1);
    for (SimNode standby : standbys(far)) {
      assertThat(Members.answer(far, Request.about(Command.STOP, standby.name())).code()).isZero();
    }
    assertEverywhere(far, Verdict.DEGRADED);
  }

  @Test
  void standbysThatLackAServiceAreDegraded() {
    Distance far = new Distance(1);
    standbys(far)
        .forEach(
            node -> node.tell(new Event.Found(GroupName.DEFAULT, List.of(), List.of(), List.of())));
    far.pass(A_WHILE);
    assertEverywhere(far, Verdict.DEGRADED, "it lacks s");
  }

  @Test
  void whatAnyNodeHasLostIsShownOnceOnEveryNode() {
    Distance far = Distance.withStore(1, 4, 3, true);
    for (SimNode node : far.nodes) {
      node.tell(
          new Event.ResourcesChecked(
              List.of(
                  ProblemKind.DAEMON_FILE_UNUSABLE
                      .of("The key file was removed", "copy")
                      .asNotice())));
      far.pass(Duration.ofSeconds(1));
      assertEverywhere(far, Verdict.OK, node.name() + ": The key file");
      assertThat(problems(status(far, node))).containsOnlyOnce("The key file");
      node.tell(
          new Event.ResourcesChecked(
              List.of(ProblemKind.DAEMON_FILE_UNUSABLE.of("The state was removed", "restart"))));
      far.pass(Duration.ofSeconds(1));
      assertEverywhere(far, Verdict.DEGRADED, node.name() + ": The state was removed");
      node.tell(new Event.ResourcesChecked(List.of()));
    }
    far.pass(Duration.ofSeconds(1));
    assertEverywhere(far, Verdict.OK);
  }

  @Test
  void anUnreadableServicesFolderOfAStandbyIsDegraded() {
    Distance far = new Distance(1);
    standbys(far)
        .getFirst()
        .tell(new Event.Unread(GroupName.DEFAULT, "a stale file handle", false));
    far.pass(Duration.ofSeconds(1));
    assertEverywhere(far, Verdict.DEGRADED, "a stale file handle");
  }

  @Test
  void aLostLeaseIsAWarningAndAPlannedMoveIsNot() {
    Distance far = new Distance(1);
    far.restart((_, ports) -> with(ports, ports.datagrams()));
    log.clear();
    Members.answer(far, Request.about(Command.PROMOTE, standbys(far).getFirst().name()));
    assertThat(log)
        .isNotEmpty()
        .noneMatch(line -> line.startsWith("WARN") || line.startsWith("ERROR"));
    far.cut(far.master(), true);
    far.pass(A_WHILE);
    assertThat(log).anyMatch(line -> line.startsWith("WARN") && line.contains("lease"));
  }

  private Distance withStoreDisks() {
    Distance far = new Distance(1, true);
    far.restart((node, ports) ->
        Exchanged.ledger(
            ports,
            new ForwardingLedger(requireNonNull(ports.ledger())) {
              @Override
              public void persist(Persist persist) {
                if (broken.contains(node)) {
                  heldWrites.add(() -> super.persist(persist));
                } else {
                  super.persist(persist);
                }
              }
            }));
    return far;
  }

  /** With these datagrams, and a log that the test can read. */
  private Ports with(Ports p, Datagrams datagrams) {
    Journal journal = (level, text) -> log.add(level + " " + text);
    return new Ports(
        p.clock(),
        p.entropy(),
        datagrams,
        p.names(),
        p.disk(),
        p.ledger(),
        p.scripts(),
        p.folders(),
        p.guards(),
        p.replies(),
        p.files(),
        journal,
        Measurements.NONE,
        Handovers.NONE);
  }

  private static void write(Distance far, String value) {
    SimNode leader = far.nodes.stream().filter(Members::leads).findFirst().orElseThrow();
    leader.tell(new Event.Asked(1, Request.ofStore(Command.KV_SET, KvRequest.set("k", value))));
  }

  private static List<SimNode> standbys(Distance far) {
    SimNode master = far.master();
    return far.nodes.stream().filter(node -> !node.equals(master)).toList();
  }

  private static void assertEverywhere(Distance far, Verdict verdict, String... causes) {
    for (SimNode node : far.nodes) {
      StatusView view = status(far, node);
      assertThat(view.verdict()).as("asked %s: %s", node.name(), problems(view)).isEqualTo(verdict);
      for (String cause : causes) {
        assertThat(problems(view)).as("asked %s", node.name()).contains(cause);
      }
    }
  }

  private static StatusView status(Distance far, SimNode node) {
    return requireNonNull(
        Members.answer(far, Request.of(Command.STATUS), List.of(far.address(node.index())))
            .status());
  }

  private static String problems(StatusView view) {
    return String.join(
        "\n", view.problems().stream().map(p -> p.node() + ": " + p.text()).toList());
  }
}
