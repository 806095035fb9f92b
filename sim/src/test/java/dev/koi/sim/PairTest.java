package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Profile;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Tiebreak;
import dev.koi.node.port.Event;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whole daemons under the rules P1 to P8. The oracle fails each test on two masters. */
class PairTest {
  @Test
  void withManualTheMasterOutlivesItsStandbyButWaitsAfterItsOwnRestart() {
    PairCluster pair = new PairCluster(Tiebreak.MANUAL);
    SimNode master = pair.master();
    SimNode standby = pair.standby();
    long scripts = master.scripts().changes();
    standby.crash();
    pair.pass(3);
    assertThat(master.scripts().changes()).isEqualTo(scripts);
    assertThat(pair.status(master).verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(pair.problems(master)).contains("continues without " + standby.name());

    master.crash();
    pair.start(master);
    pair.pass(4);
    assertThat(pair.master()).isNull();
    assertThat(pair.problems(master)).contains("while this node was down", "koi confirm-dead");
    pair.start(standby);
    pair.awaitOk();
    assertThat(pair.agent.asked).isEmpty();
  }

  @Test
  void withManualTheStandbyTakesOverOnlyWhenTheMasterIsConfirmedDead() {
    PairCluster pair = new PairCluster(Tiebreak.MANUAL);
    for (int round = 0; round < 2; round++) {
      SimNode master = pair.master();
      SimNode standby = pair.standby();
      assertThat(pair.confirmDead(standby, master).message()).contains("it is not down");
      master.crash();
      pair.pass(3);
      assertThat(pair.master()).isNull();
      assertThat(pair.status(standby).verdict()).isEqualTo(Verdict.NO_QUORUM);
      assertThat(pair.confirmDead(standby, standby).message())
          .contains("waits for " + master.name());
      assertThat(pair.confirmDead(standby, master).message()).contains("in a new store");
      pair.await("the takeover", () -> pair.master() == standby);
      Epoch epoch = standby.inspect().agreed().group(GroupName.DEFAULT).epoch();
      assertThat(epoch.generation() % 2).isEqualTo(standby.index());
      pair.start(master);
      pair.awaitOk();
      assertThat(pair.master()).isSameAs(standby);
    }
  }

  @Test
  void twoNewStoresWaitForTheOperatorsChoice() {
    PairCluster pair = new PairCluster(Tiebreak.MANUAL);
    List<SimNode> nodes = pair.world.nodes;
    nodes.forEach(SimNode::crash);
    for (SimNode node : nodes) {
      pair.start(node);
      pair.pass(2);
      assertThat(pair.confirmDead(node, nodes.get(1 - node.index())).code()).isZero();
      node.crash();
    }
    nodes.forEach(pair::start);
    pair.pass(4);
    assertThat(pair.master()).isNull();
    assertThat(pair.problems(nodes.getFirst())).contains("koi rejoin");
  }

  @Test
  void withFenceEitherNodeMayBeLostAndTheAgentRunsOnce() {
    for (boolean classFence : List.of(false, true)) {
      PairCluster pair = new PairCluster(Tiebreak.FENCE, 2, Profile.FAST, classFence);
      SimNode master = pair.master();
      SimNode standby = pair.standby();
      master.crash();
      pair.await("the takeover", () -> pair.master() == standby);
      assertThat(pair.agent.asked).containsExactly(master.name());
      pair.start(master);
      pair.awaitOk();

      long scripts = standby.scripts().changes();
      pair.world.cut(master, true);
      pair.await("the fence", () -> master.inspect() == null);
      pair.start(master);
      pair.pass(4);
      assertThat(pair.agent.asked).containsExactly(master.name(), master.name());
      pair.world.cut(master, false);
      pair.awaitOk();
      assertThat(standby.scripts().changes()).isEqualTo(scripts);
    }
  }

  @Test
  void aFailedAgentLeavesTheTakeoverToTheOperatorWhoKeepsTheStore() {
    PairCluster pair = new PairCluster(Tiebreak.FENCE, 2, Profile.FAST, true);
    SimNode master = pair.master();
    SimNode standby = pair.standby();
    Epoch before = master.inspect().agreed().group(GroupName.DEFAULT).epoch();
    pair.agent.works = false;
    master.crash();
    pair.pass(4);
    assertThat(pair.master()).isNull();
    assertThat(pair.problems(standby)).contains("its fence agent failed", "koi confirm-dead");
    assertThat(pair.confirmDead(standby, master).message()).contains("default is free");
    pair.await("the takeover", () -> pair.master() == standby);
    assertThat(standby.inspect().agreed().group(GroupName.DEFAULT).epoch())
        .isEqualTo(before.next());
  }

  @Test
  void stopsAndMovesFenceNobody() {
    PairCluster pair = new PairCluster(Tiebreak.FENCE);
    SimNode first = pair.master();
    SimNode second = pair.standby();
    pair.stop(first);
    pair.pass(2);
    assertThat(pair.master()).isSameAs(second);
    pair.start(first);
    pair.awaitOk();
    pair.order(second, Request.about(Command.PROMOTE, first.name()));
    pair.awaitOk();
    assertThat(Members.leads(first)).isTrue();

    second.tell(new Event.Stop("SIGTERM"));
    pair.stop(first);
    pair.stop(second);
    pair.world.nodes.forEach(pair::start);
    pair.awaitOk();
    assertThat(pair.agent.asked).isEmpty();
  }

  @Test
  void aConfirmationJustAfterTheLossSaysWhenToTryAgain() {
    PairCluster pair = new PairCluster(Tiebreak.MANUAL);
    SimNode master = pair.master();
    SimNode standby = pair.standby();
    master.crash();
    pair.await(
        "the refusal names a time",
        () ->
            String.valueOf(pair.confirmDead(standby, master).message())
                .contains("If it has failed since, try again in"));
    assertThat(pair.master()).isNull();
  }

  @Test
  void aStandbyThatRunsCannotBeConfirmedDead() {
    PairCluster pair = new PairCluster(Tiebreak.MANUAL);
    var answer = pair.confirmDead(pair.master(), pair.standby());
    assertThat(answer.code()).isNotZero();
    assertThat(answer.message()).contains("it is not down");
  }

  @Test
  void aStandbyInMaintenanceCanBeUnpluggedAtOnce() {
    PairCluster pair = new PairCluster(Tiebreak.FENCE);
    SimNode master = pair.master();
    SimNode standby = pair.standby();
    pair.order(master, Request.maintenance(true, null, standby.name(), Duration.ZERO));
    pair.world.cut(standby, true);
    pair.pass(4);
    assertThat(pair.problems(master)).contains("has given up its vote");
    pair.order(master, Request.maintenance(true, null, standby.name(), Duration.ofHours(1)));
    pair.world.cut(standby, false);
    pair.pass(1);
    pair.order(master, Request.maintenance(false, null, standby.name(), Duration.ZERO));
    pair.awaitOk();
    assertThat(pair.master()).isSameAs(master);
    assertThat(pair.agent.asked).isEmpty();
  }

  @Test
  void nobodyIsFencedInMaintenanceOfTheMaster() {
    PairCluster pair = new PairCluster(Tiebreak.FENCE);
    SimNode master = pair.master();
    pair.order(master, Request.maintenance(true, null, master.name(), Duration.ZERO));
    pair.pass(1);
    pair.world.cut(master, true);
    pair.pass(4);
    assertThat(pair.agent.asked).isEmpty();
    assertThat(pair.problems(master)).contains("does not fence in maintenance");
    assertThat(pair.master()).isSameAs(master);
  }

  @Test
  void aHandoverMovesNoMasterWithOrWithoutThePeer() {
    PairCluster pair = new PairCluster(Tiebreak.FENCE, 2, Profile.NORMAL, false);
    SimNode master = pair.master();
    long scripts = master.scripts().changes();
    for (SimNode node : pair.world.nodes) {
      pair.order(node, Request.of(Command.HANDOVER));
      pair.pass(1);
      pair.awaitOk();
    }
    pair.stop(pair.standby());
    pair.order(master, Request.of(Command.HANDOVER));
    pair.pass(4);
    assertThat(master.handedOver).isEqualTo(2);
    assertThat(master.scripts().changes()).isEqualTo(scripts);
    assertThat(pair.agent.asked).isEmpty();
  }

  @Test
  void aNodeThatGivesUpItsVoteIgnoresATransferOfTheLead() {
    PairCluster pair = new PairCluster(Tiebreak.FENCE, 2, Profile.RELAXED, false);
    pair.awaitOk();
    SimNode master = pair.master();
    SimNode standby = pair.standby();
    pair.world.said.clear();
    master.pause();
    master.tell(new Event.Asked(1, Request.about(Command.MEMBER_TRANSFER, standby.name())));
    standby.tell(new Event.Stop("SIGTERM"));
    pair.world.pass(Duration.ofMillis(400));
    master.resume();
    pair.pass(3);
    assertThat(pair.world.said)
        .contains("hands over to " + standby.name())
        .noneMatch(line -> line.startsWith("candidate"));
    assertThat(Members.leads(master)).isTrue();
  }

  @Test
  void aPeerThatLostItsStoreReturnsButDoesNotLetARestartedNodeLead() {
    PairCluster pair = new PairCluster(Tiebreak.MANUAL);
    SimNode master = pair.master();
    SimNode standby = pair.standby();
    standby.crash();
    standby.loseJournal();
    pair.start(standby);
    pair.pass(1);
    pair.awaitOk();

    pair.stop(standby);
    standby.loseJournal();
    master.crash();
    pair.world.nodes.forEach(pair::start);
    pair.pass(4);
    assertThat(pair.master()).isNull();
    assertThat(pair.problems(master)).contains("has lost its store", "stop koinode on");
    pair.stop(standby);
    assertThat(pair.confirmDead(master, standby).code()).isZero();
    pair.start(standby);
    pair.awaitOk();
  }

  @Test
  void theTiebreakIsInForceOnlyWithTwoMembersThatAgreeOnIt() {
    PairCluster pair = new PairCluster(Tiebreak.MANUAL, 3, Profile.FAST, false);
    SimNode a = pair.world.nodes.getFirst();
    SimNode b = pair.world.nodes.get(1);
    assertThat(pair.problems(a)).contains("manual here, but none is in force");
    pair.order(a, Request.about(Command.PROMOTE, "a"));
    pair.order(a, Request.about(Command.MEMBER_REMOVE, "c"));
    pair.await("the tiebreak", () -> pair.problems(a).contains("The tiebreak is manual"));
    Request add = Request.about(Command.MEMBER_ADD, "c");
    assertThat(pair.ask(a, add).message()).contains("`tiebreak none`");

    pair.tiebreak = Tiebreak.NONE;
    for (SimNode node : List.of(b, a)) {
      assertThat(pair.ask(a, add).code()).isNotZero();
      pair.stop(node);
      pair.start(node);
      pair.pass(3);
    }
    pair.order(a, add);
  }
}
