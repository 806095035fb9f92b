package dev.koi.sim;

import static dev.koi.sim.GroupCluster.section;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.NodeState;
import dev.koi.core.name.GroupName;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Phase;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The orders about groups, on whole daemons. {@link Distance#pass} fails on two masters. */
class GroupOrdersTest {

  private static final String TWO = section("web", "prefer b") + section("db", "prefer c");

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMoveTouchesOneGroupAndLeavesNoRule(boolean store) {
    GroupCluster cluster = new GroupCluster(3, store, _ -> TWO, UnaryOperator.identity());
    cluster.move("web", "b");
    Long epochOfDb = cluster.group("db").epoch();

    assertThat(cluster.move("web", "c")).startsWith("web: c is master (epoch ");
    assertThat(cluster.masters("web")).containsExactly("c");
    cluster.settle();
    assertThat(cluster.masters("web")).as("failback is never").containsExactly("c");
    assertThat(cluster.group("db").epoch()).isEqualTo(epochOfDb);

    cluster.order(Request.ofGroup(Command.DEMOTE, "web", null));
    assertThat(cluster.masters("web")).isEmpty();
    assertThat(cluster.group("web").phase()).isEqualTo(Phase.MANUAL);
    assertThat(cluster.masters("default")).hasSize(1);
    assertThat(cluster.order(Request.ofGroup(Command.ELECT, "web", null)))
        .startsWith("web: b is master");
  }

  @Test
  void aMoveSaysWhenFailbackWillUndoIt() {
    GroupCluster cluster = new GroupCluster(section("web", "prefer b", "failback \"after 1m\""));
    assertThat(cluster.move("web", "c")).contains("prefers b", "it will move back");
  }

  @Test
  void aStartReplacesAnUnfinishedStopAndARecoverDoesNot() {
    GroupCluster cluster = new GroupCluster(section("web"));
    long stop = cluster.send("a", Request.about(Command.STOP, "b"));
    cluster.send("a", Request.about(Command.RECOVER, "b"));
    assertThat(cluster.await(stop).refusal()).isNull();

    long start = cluster.send("a", Request.about(Command.START, "b"));
    long again = cluster.send("a", Request.about(Command.STOP, "b"));
    assertThat(Stream.of(start, again).map(sent -> cluster.await(sent).refusal()))
        .contains(Refusal.SUPERSEDED);
  }

  @Test
  void whatCannotBeDoneIsRefusedInOneSentence() {
    GroupCluster cluster = new GroupCluster(section("web", "runners \"a, b\""));
    for (Command command :
        List.of(Command.MOVE, Command.STOP, Command.STATUS, Command.GROUP_SHOW)) {
      assertRefused(
          cluster.ask(Request.ofGroup(command, "wbe", "b")), Refusal.UNKNOWN_GROUP, "No group wbe");
    }
    assertRefused(
        cluster.ask(Request.ofGroup(Command.MOVE, "b", "web")),
        Refusal.UNKNOWN_GROUP,
        "b is a node");
    assertRefused(
        cluster.ask(Request.ofGroup(Command.MOVE, "web", "x")), Refusal.UNKNOWN_NODE, "no node x");
    assertRefused(
        cluster.ask(Request.about(Command.DRAIN, "x")), Refusal.UNKNOWN_NODE, "no node x");
    assertRefused(cluster.ask(maintenanceOfNode(true, "x")), Refusal.UNKNOWN_NODE, "no node x");
    assertRefused(
        cluster.ask(Request.ofGroup(Command.MOVE, "web", "c")), Refusal.NOT_ELIGIBLE, "runners");
    assertRefused(
        cluster.ask(Request.ofGroup(Command.START, "web", "c")),
        Refusal.NOT_ELIGIBLE,
        "runners are a, b");
  }

  @Test
  void level1RefusesWhatItCannotWriteAndStillMovesDefault() {
    GroupCluster cluster = new GroupCluster(3, true, _ -> TWO, settings -> settings.supporting(1));
    for (Request request :
        List.of(
            Request.about(Command.DRAIN, "b"),
            Request.ofGroup(Command.STOP, "web", "b"),
            maintenanceOfNode(true, "b"),
            Request.maintenance(true, "default", null, Duration.ZERO))) {
      assertRefused(cluster.ask(request), Refusal.FAILED, "koi upgrade finalize");
    }
    assertThat(cluster.move("default", "c")).startsWith("default: c is master");
    cluster.order(Request.ofGroup(Command.STOP, "default", "c"));
    assertThat(cluster.status().nodes().getLast().state()).isEqualTo(NodeState.STOPPED);
    assertThat(cluster.status().groups())
        .extracting(StatusView.Group::name)
        .containsExactly("default");
    assertThat(cluster.problems())
        .contains("b: Configured but not run at feature level 1: db, web");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void drainAnswersWhenTheGroupsArePromotedElsewhere(boolean store) {
    GroupCluster cluster = new GroupCluster(3, store, _ -> TWO, UnaryOperator.identity());
    cluster.move("web", "b");
    cluster.move("db", "b");

    assertThat(cluster.order(Request.about(Command.DRAIN, "b")))
        .contains("b is drained", "moved to", "web");
    for (String group : List.of("web", "db", "default")) {
      assertThat(cluster.masters(group)).as(group).hasSize(1).doesNotContain("b");
    }
    assertRefused(
        cluster.ask(Request.ofGroup(Command.MOVE, "web", "b")), Refusal.NOT_ELIGIBLE, "drained");
    assertThat(cluster.status().nodes())
        .extracting(StatusView.Node::drained)
        .containsExactly(false, true, false);
    assertThat(cluster.status().verdict()).isEqualTo(Verdict.OK);

    assertThat(cluster.order(Request.about(Command.UNDRAIN, "a"))).isEqualTo("a was not drained");
    cluster.order(Request.about(Command.UNDRAIN, "b"));
    cluster.move("web", "b");
  }

  @Test
  void drainNamesTheGroupThatCannotMoveAndKeepsItsMaster() {
    GroupCluster cluster = new GroupCluster(TWO + section("solo", "runners b"));
    cluster.move("web", "b");

    Response answer = cluster.ask(Request.about(Command.DRAIN, "b"));

    assertThat(answer.refusal()).isEqualTo(Refusal.FAILED);
    assertThat(answer.message())
        .contains("cannot move solo: no other node has the group", "moved to");
    assertThat(cluster.masters("solo")).containsExactly("b");
    assertThat(cluster.masters("web")).hasSize(1).doesNotContain("b");
    assertThat(cluster.problems()).contains("b: Drained: it takes no group, and still holds solo");
  }

  @Test
  void stopAndStartActOnOneGroupOrOnAll() {
    GroupCluster cluster = new GroupCluster(TWO);
    cluster.move("web", "b");
    cluster.move("db", "b");

    cluster.order(Request.ofGroup(Command.STOP, "web", "b"));
    cluster.settle();
    assertThat(cluster.masters("web")).hasSize(1).doesNotContain("b");
    assertThat(cluster.masters("db")).containsExactly("b");
    cluster.order(Request.ofGroup(Command.START, "web", "b"));
    cluster.settle();
    cluster.move("web", "b");

    cluster.order(Request.ofGroup(Command.STOP, "web", "b"));
    cluster.order(Request.about(Command.STOP, "b"));
    assertThat(cluster.masters("db")).doesNotContain("b");
    assertRefused(
        cluster.ask(Request.ofGroup(Command.START, "db", "b")),
        Refusal.NOT_ELIGIBLE,
        "koi start b");
    cluster.order(Request.about(Command.START, "b"));
    cluster.settle();
    cluster.move("web", "b");
  }

  @Test
  void aFailureIsCountedAndRecoveredInItsOwnGroup() {
    GroupCluster cluster = new GroupCluster(TWO);
    cluster.move("web", "b");
    ScriptFaults faults = ScriptFaults.on(cluster, "c");
    faults.failing = "/web/s/promote";

    Response move = cluster.ask(Request.ofGroup(Command.MOVE, "web", "c"));
    assertRefused(move, Refusal.FAILED, "web: c did not become master: ");
    assertRefused(move, Refusal.FAILED, "promote");
    assertThat(cluster.group("web").failures()).isEqualTo(1);
    assertThat(cluster.group("db").failures()).isZero();
    assertThat(
            requireNonNull(cluster.ask(Request.ofGroup(Command.FAILURES, "web", null)).failures())
                .failures())
        .isNotEmpty()
        .allMatch(entry -> entry.group().equals("web"));
    assertThat(cluster.order(Request.ofGroup(Command.RECOVER, "db", null)))
        .contains("no node has failed");

    faults.failing = null;
    assertThat(cluster.order(Request.ofGroup(Command.RECOVER, "web", null)))
        .isEqualTo("c: web has recovered");
  }

  @Test
  void anOrderDoesNotWaitForThatOfAnotherGroup() {
    GroupCluster cluster = new GroupCluster(TWO);
    ScriptFaults faults = ScriptFaults.on(cluster, "c");
    cluster.move("web", "b");
    cluster.move("db", "b");
    faults.hanging = "/web/s/promote";

    long slow = cluster.send("a", Request.ofGroup(Command.MOVE, "web", "c"));
    cluster.move("db", "c");

    assertThat(cluster.isAnswered(slow)).isFalse();
    assertThat(cluster.await(slow).refusal()).as("not superseded").isEqualTo(Refusal.FAILED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void maintenanceOfAGroupHoldsOnlyThatGroup(boolean store) {
    GroupCluster cluster = new GroupCluster(4, store, _ -> TWO, UnaryOperator.identity());
    cluster.move("web", "d");
    cluster.move("db", "d");

    cluster.order(Request.maintenance(true, "web", null, Duration.ZERO));
    // Without a store this cluster's quorum is all three electors, and one is master of default.
    assertThat(cluster.status().verdict())
        .isEqualTo(store ? Verdict.MAINTENANCE : Verdict.DEGRADED);
    assertThat(cluster.status().maintenance()).isFalse();
    assertRefused(
        cluster.ask(Request.ofGroup(Command.MOVE, "web", "a")), Refusal.MAINTENANCE, "--group web");

    cluster.node("d").crash();
    cluster.settle();
    assertThat(cluster.masters("db")).hasSize(1);
    assertThat(cluster.masters("web")).isEmpty();
    assertRefused(cluster.ask(confirmDead("d", "web")), Refusal.MAINTENANCE, "--group web");

    cluster.order(Request.maintenance(false, "web", null, Duration.ZERO));
    cluster.settle();
    assertThat(cluster.masters("web")).as("silence does not end a hold").isEmpty();
    assertThat(cluster.order(confirmDead("d", "db"))).contains("does not hold db");
    assertThat(cluster.order(confirmDead("d", "web"))).isEqualTo("d is down for good: web is free");
    cluster.settle();
    assertThat(cluster.masters("web")).hasSize(1);
  }

  @Test
  void maintenanceOfANodeShowsItsEndAndEndsByItself() {
    GroupCluster cluster = new GroupCluster(TWO);
    cluster.move("web", "b");
    cluster.move("db", "c");

    String said = cluster.order(Request.maintenance(true, null, "b", Duration.ofSeconds(6)));

    var until =
        requireNonNull(requireNonNull(cluster.status().nodes().get(1).maintenance()).until());
    assertThat(said).endsWith("until " + until);
    assertThat(cluster.group("web").maintenance()).isEqualTo(new StatusView.Maintenance(until));
    assertThat(cluster.group("db").maintenance()).isNull();
    assertRefused(cluster.ask(Request.about(Command.STOP, "b")), Refusal.MAINTENANCE, "--node b");
    assertRefused(
        cluster.ask(Request.ofGroup(Command.MOVE, "db", "b")), Refusal.NOT_ELIGIBLE, "maintenance");
    cluster.move("db", "a");
    assertThat(cluster.order(Request.maintenance(false)))
        .endsWith("still in maintenance: node b\nnext: koi maintenance off --node b");

    cluster.world.pass(Duration.ofSeconds(8));
    assertThat(cluster.status().verdict()).isEqualTo(Verdict.OK);
    assertThat(cluster.node("b").scripts().isMaster(new GroupName("web"))).isTrue();
  }

  private static Request maintenanceOfNode(boolean on, String node) {
    return Request.maintenance(on, null, node, Duration.ZERO);
  }

  private static Request confirmDead(String node, String group) {
    return new Request(
        Request.VERSION,
        Command.CONFIRM_DEAD,
        node,
        group,
        "burnt",
        false,
        false,
        0,
        null,
        null,
        null,
        null);
  }

  private static void assertRefused(Response response, Refusal refusal, String words) {
    assertThat(response.refusal()).as(response.message()).isEqualTo(refusal);
    assertThat(response.message()).contains(words).hasLineCount(1);
  }
}
